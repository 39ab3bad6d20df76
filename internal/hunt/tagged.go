package hunt

import (
	"bytes"
	"go/build"
	"go/build/constraint"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
)

// taggedFiles are test files that a hunt leaves out because they need more build tags.
type taggedFiles struct {
	tags  string // separated by commas
	value string // of -tags, with the user's own
	files []string
}

var (
	testFunction = regexp.MustCompile(`(?m)^func (Test|Fuzz|Example)`)
	buildLine    = regexp.MustCompile(`(?m)^// ?(go:build|\+build) [^\r\n]*`)

	// reservedTag matches the tags that the toolchain sets, and those that by convention nobody does.
	reservedTag = regexp.MustCompile(`\.|^(unix|gc|gccgo|cgo|race|msan|asan|boringcrypto|dst|dstsim|ignored?|never|none|tools|exclude|skip|disabled?)$`)
)

// findTagged returns the test files in the patterns' directories that other tags would select, the
// largest group first. It reads the directories itself, since go list omits a package whose files
// all need a tag.
func (b *builder) findTagged() (groups []taggedFiles) {
	base, _ := filepath.Abs(b.work) // without a working directory, the hunt has failed already
	given, _ := gocmd.SplitTags(b.settings.Flags.Value("tags"))
	seen := map[string]bool{}
	for _, pattern := range b.settings.Patterns {
		root, recursive := patternDir(base, pattern)
		_ = filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error { // it skips what it cannot read
			switch {
			case err != nil || path == root || seen[path]:
			case e.IsDir():
				if name := e.Name(); !recursive || name[0] == '.' || name[0] == '_' || name == "testdata" || name == "vendor" ||
					gocmd.Exists(filepath.Join(path, "go.mod")) {
					return fs.SkipDir
				}
			case strings.HasSuffix(path, "_test.go") && e.Type().IsRegular():
				source, _ := os.ReadFile(path)
				seen[path] = true
				tags := strings.Join(missingTags(e.Name(), source, given), ",")
				if tags == "" {
					break
				}
				i := slices.IndexFunc(groups, func(g taggedFiles) bool { return g.tags == tags })
				if i < 0 {
					i, groups = len(groups), append(groups, taggedFiles{tags: tags, value: strings.Join(append(slices.Clip(given), tags), ",")})
				}
				groups[i].files = append(groups[i].files, relativeTo(base, path))
			}
			return nil
		})
	}
	slices.SortStableFunc(groups, func(a, b taggedFiles) int { return len(b.files) - len(a.files) })
	return groups
}

// patternDir returns the directory that a pattern names in the module around base, or "", and whether
// the pattern includes the directories below.
func patternDir(base, pattern string) (dir string, recursive bool) {
	pattern, _, _ = strings.Cut(pattern, "@")
	pattern, recursive = strings.CutSuffix(pattern, "/...")
	if filepath.IsAbs(pattern) {
		return pattern, recursive
	} else if build.IsLocalImport(pattern) {
		return filepath.Join(base, pattern), recursive
	}
	root := gocmd.Enclosing(base, "go.mod")
	if module := modulePath(root); module != "" && gocmd.Within(pattern, module) {
		return filepath.Join(root, strings.TrimPrefix(pattern, module)), recursive
	}
	return "", false
}

// relativeTo returns a path as it is written in a command that runs in dir.
func relativeTo(dir, path string) string {
	if rel, err := filepath.Rel(dir, path); err == nil {
		return rel
	}
	return path
}

// missingTags returns the tags that would add a file with tests to a build, one if that is enough.
func missingTags(name string, source []byte, given []string) []string {
	line := buildLine.Find(source)
	expr, err := constraint.Parse(string(line))
	if err != nil || !testFunction.Match(source) || builds(name, source, given) {
		return nil
	}
	var tags []string
	for _, tag := range positiveTags(expr) {
		// A file is left out by its name if that ends in another operating system or architecture.
		if !reservedTag.MatchString(tag) && !slices.Contains(given, tag) && builds("x_"+tag+".go", []byte("package x"), nil) &&
			tag != build.Default.GOOS && tag != build.Default.GOARCH {
			tags = append(tags, tag)
		}
	}
	for _, tag := range tags {
		if builds(name, source, append([]string{tag}, given...)) {
			return []string{tag}
		}
	}
	if !builds(name, source, slices.Concat(tags, given)) {
		return nil
	}
	return tags
}

// builds reports whether a simulation build with some more tags has a file.
func builds(name string, source []byte, tags []string) bool {
	c := build.Default
	c.BuildTags = gocmd.WithSimTags(tags)
	c.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(source)), nil }
	ok, _ := c.MatchFile("", name) // a file with an error is not built
	return ok
}

// positiveTags returns the tags of a constraint that are not negated.
func positiveTags(expr constraint.Expr) []string {
	switch e := expr.(type) {
	case *constraint.TagExpr:
		return []string{e.Tag}
	case *constraint.AndExpr:
		return extend(positiveTags(e.X), positiveTags(e.Y))
	case *constraint.OrExpr:
		return extend(positiveTags(e.X), positiveTags(e.Y))
	}
	return nil
}
