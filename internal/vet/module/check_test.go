package module

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

// TestCheck checks the packages in testdata/*.txtar, which form one module with stand-ins for its
// dependencies. Each line with a comment "// want PATTERN" needs a finding, and no other has one.
func TestCheck(t *testing.T) {
	if testing.Short() {
		t.Skip("type-checks packages of the standard library")
	}
	dir := t.TempDir()
	wanted := map[string]*regexp.Regexp{}
	var selected []string
	for _, file := range readCases(t) {
		path := filepath.Join(dir, file.Name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, file.Data, 0o666); err != nil {
			t.Fatal(err)
		}
		selected = append(selected, "example.com/m/"+filepath.Dir(file.Name))
		for i, line := range strings.Split(string(file.Data), "\n") {
			if _, pattern, ok := strings.Cut(line, "// want "); ok {
				wanted[fmt.Sprintf("%s:%d", file.Name, i+1)] = regexp.MustCompile(pattern)
			}
		}
	}
	t.Setenv("GOWORK", "off")
	t.Setenv("GOFLAGS", "")
	result, err := Check(Request{Dir: dir, Modules: []string{"./..."}, Selected: selected, Tests: true})
	if err != nil {
		t.Fatal(err)
	}
	if problems := slices.Concat(result.Errors, result.Skipped); len(problems) > 0 {
		t.Fatalf("the cases do not compile: %q", problems)
	}
	for _, finding := range result.Findings {
		place := fmt.Sprintf("%s:%d", strings.TrimPrefix(finding.Pos.Filename, dir+"/"), finding.Pos.Line)
		got := fmt.Sprintf("%s (%s)", finding.Message, finding.Analyzer)
		if pattern := wanted[place]; pattern == nil || !pattern.MatchString(got) {
			t.Errorf("%s: got %q, want %v", place, got, pattern)
		}
		delete(wanted, place)
	}
	for place, pattern := range wanted {
		t.Errorf("%s: got no finding, want %v", place, pattern)
	}
}

func readCases(t *testing.T) []txtar.File {
	names, err := filepath.Glob("testdata/*.txtar")
	if err != nil || len(names) == 0 {
		t.Fatalf("found no cases: %v", err)
	}
	var files []txtar.File
	for _, name := range names {
		archive, err := txtar.ParseFile(name)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, archive.Files...)
	}
	return files
}
