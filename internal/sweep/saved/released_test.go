package saved

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
)

// A replay may fail although a line was ignored, so this test encodes what was parsed, and looks for
// each line of the released file in the result.
func TestReleasedFailuresAreReadWhole(t *testing.T) {
	for _, dir := range []string{
		"sweeps/testdata/v7-v8", "sweeps/testdata/v9", "servers/testdata/v9", "sweeps/testdata/tidy-00a2c0d4", "clusters/testdata/v11",
		"sweeps/testdata/v12", "clusters/testdata/v12", "sweeps/testdata/v13", "generated/testdata/74d43e0e/v14",
	} {
		paths, err := filepath.Glob("../../tests/" + dir + "/testdata/dst/*/*")
		if err != nil || len(paths) == 0 {
			t.Fatalf("%s: got %q, %v; want saved failures", dir, paths, err)
		}
		for _, path := range paths {
			f := read(path, 1)
			if f.Err != nil {
				t.Fatalf("%s: %v", path, f.Err)
			}
			f.Path = filepath.Join(t.TempDir(), "1")
			if err := f.Replace(f.Plan, f.Scenario, f.Mode, &event.Failure{Kind: event.FailedCheck, Message: "message"}); err != nil {
				t.Fatal(err)
			}
			written := contentLines(t, f.Path)
			for _, line := range contentLines(t, path) {
				if !slices.Contains(written, line) {
					t.Errorf("%s: the line %q is lost; got\n%s", path, line, strings.Join(written, "\n"))
				}
			}
		}
	}
}

// contentLines returns the lines of a saved failure, without its version and its comments.
func contentLines(t *testing.T, path string) []string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, line := range strings.Split(string(data), "\n")[1:] {
		content, _ := point.CutComment(line)
		if content != "" {
			lines = append(lines, content)
		}
	}
	return lines
}
