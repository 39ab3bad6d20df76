package manual

import (
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/dstkit/dst/passes"
)

const root = "../../.."

// files returns the repository's files that have one of the extensions.
func files(t *testing.T, extensions ...string) (names []string) {
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case d.IsDir() && d.Name() == ".git":
			return fs.SkipDir
		case !d.IsDir() && slices.Contains(extensions, path.Ext(name)):
			names = append(names, name)
		}
		return err
	})
	if err != nil || len(names) == 0 {
		t.Fatalf("found %d files with the extensions %q, error %v", len(names), extensions, err)
	}
	return names
}

func read(t *testing.T, name string) string {
	data, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(data), "\r\n", "\n")
}

// resolve returns the file that a link on the given page leads to, or "" for an external link.
func resolve(page, link string) (string, error) {
	u, err := url.Parse(link)
	if err != nil || u.IsAbs() {
		return "", err
	}
	target := page
	if u.Path != "" {
		target = path.Join(path.Dir(page), u.Path)
	}
	if _, err := fs.Stat(os.DirFS(root), target); err != nil || u.Fragment == "" {
		return target, err
	}
	p, err := Read(filepath.Join(root, target))
	if err == nil && !slices.Contains(p.Anchors, u.Fragment) {
		err = fmt.Errorf("expected the anchor %q in %s, found %q", u.Fragment, target, p.Anchors)
	}
	return target, err
}

func TestResolve(t *testing.T) {
	for link, want := range map[string]bool{
		"../README.md#dst": true, "../go.mod": true, "#limits": true, "https://example.com/a.md": true,
		"../README.md#absent": false, "absent.md": false, "#absent": false, "../../outside": false,
	} {
		if _, err := resolve("docs/limits.md", link); (err == nil) != want {
			t.Errorf("%s: got %v, want it to resolve: %v", link, err, want)
		}
	}
}

// Links within the repository resolve, and each page, finding and example is listed in its index.
// External links are not requested, so that the test works offline.
func TestLinks(t *testing.T) {
	targets := map[string][]string{}
	for _, page := range files(t, ".md") {
		for _, link := range parse([]byte(read(t, page))).Links {
			target, err := resolve(page, link)
			if err != nil {
				t.Errorf("%s: link %s: %v", page, link, err)
			}
			targets[page] = append(targets[page], target)
		}
	}
	for pattern, index := range map[string]string{
		"docs/*.md":            "docs/README.md",
		"docs/findings/*.md":   "docs/findings/README.md",
		"examples/*/README.md": "examples/README.md",
	} {
		pages, _ := fs.Glob(os.DirFS(root), pattern) // the patterns are valid
		for _, page := range pages {
			if page != index && !slices.Contains(targets[index], page) {
				t.Errorf("%s has no link to %s", index, page)
			}
		}
	}
}

// The pages that comments, messages and reports refer to exist.
func TestReferencesFromCode(t *testing.T) {
	reference := regexp.MustCompile(`\bdocs/[\w/-]+\.md(#[\w-]+)?`)
	for _, file := range files(t, ".go", ".txt", ".tmpl", ".sh", ".json", "") {
		if strings.HasPrefix(file, "internal/tests/manual/") || file == ".ci/examples" { // that reads the last release's pages
			continue
		}
		for _, link := range reference.FindAllString(read(t, file), -1) {
			if _, err := resolve(".", link); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
	}
	for _, a := range passes.All() {
		_, link, _ := strings.Cut(a.URL, "/blob/main/")
		if _, err := resolve(".", link); err != nil || link == "" {
			t.Errorf("analyzer %s has the URL %q: %v", a.Name, a.URL, err)
		}
	}
}

// The Go code on these pages is taken from the examples. The scripts in
// cmd/dst run the commands, and the blocks that are whole files.
func TestExcerpts(t *testing.T) {
	var sources []string
	for _, file := range files(t, ".go") {
		if strings.HasPrefix(file, "examples/") {
			sources = append(sources, unindent(read(t, file)))
		}
	}
	for _, page := range []string{"README.md", "examples/recipes/README.md", "examples/udpservice/README.md"} {
		blocks := slices.DeleteFunc(parse([]byte(read(t, page))).Blocks, func(b Block) bool { return b.Language != Go })
		if len(blocks) == 0 {
			t.Errorf("%s has no Go code", page)
		}
		for _, b := range blocks {
			if b.File() != "" {
				continue
			}
			if !slices.ContainsFunc(sources, func(s string) bool { return strings.Contains(s, unindent(b.Text)) }) {
				t.Errorf("%s has code that is in no example:\n%s", page, b.Text)
			}
		}
	}
}

func unindent(code string) string { return strings.ReplaceAll(code, "\t", "") }

// Each message in the first column of the page is a part of a string in the product's source.
func TestTroubleshootingQuotesMessages(t *testing.T) {
	var sources []string
	for _, file := range files(t, ".go") {
		if !strings.HasSuffix(file, "_test.go") && !strings.HasPrefix(file, "examples/") {
			sources = append(sources, read(t, file))
		}
	}
	rows := regexp.MustCompile("(?m)^\\| `([^`]+)` \\|").FindAllStringSubmatch(read(t, "docs/troubleshooting.md"), -1)
	if len(rows) == 0 {
		t.Fatal("the page has no messages")
	}
	for _, row := range rows {
		literal := regexp.MustCompile("[\"`].*" + regexp.QuoteMeta(row[1]))
		if !slices.ContainsFunc(sources, func(s string) bool { return strings.Contains(s, row[1]) && literal.MatchString(s) }) {
			t.Errorf("no string in the source contains %q", row[1])
		}
	}
}

// Coding agents find the skill by its front matter, which a reflowed paragraph would destroy.
func TestSkillHasFrontMatter(t *testing.T) {
	rest, starts := strings.CutPrefix(read(t, "skills/dst/SKILL.md"), "---\n")
	head, _, ends := strings.Cut(rest, "\n---\n")
	if !starts || !ends {
		t.Fatal("expected YAML between two lines of --- at the start of the skill")
	}
	var skill struct{ Name, Description string }
	if err := yaml.Unmarshal([]byte(head), &skill); err != nil || skill.Name != "dst" || skill.Description == "" {
		t.Errorf("got %+v and the error %v, want the name dst and a description", skill, err)
	}
}
