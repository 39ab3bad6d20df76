package programs

import (
	gobuild "go/build"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// cover adds the coverage flags to c and returns the packages that they instrument. It names each
// package, because the test's patterns would match others in another module and directory.
func (b *builder) cover(c *goCommand, s source, paths []string) (covered []string, err error) {
	var patterns []string
	if list := b.parent.Flags.Value("coverpkg"); list != "" {
		patterns = strings.Split(list, ",")
	}
	if !b.parent.Covers() || s.version != "" && patterns == nil {
		return nil, nil
	}
	g, err := c.list(paths, "-deps", "-cover") // -cover adds dependencies
	if err != nil {
		return nil, err
	}
	var matchers []func(*listedPackage) bool
	for _, pattern := range patterns {
		matchers = append(matchers, matcher(pattern, b.parent.Dir))
	}
	if patterns == nil {
		matchers = append(matchers, func(p *listedPackage) bool {
			return !p.shared() && (p.inMainModule() || slices.Contains(paths, p.ImportPath))
		})
	}
	for _, path := range slices.Sorted(maps.Keys(g)) {
		// The lines of another version would be attributed to the files in the working tree.
		if p := g[path]; (s.version == "" || p.shared()) && slices.ContainsFunc(matchers, func(match func(*listedPackage) bool) bool { return match(p) }) {
			covered = append(covered, path)
		}
	}
	if covered != nil {
		c.flags = append(c.flags, "-coverpkg="+strings.Join(covered, ","))
		if mode := b.parent.Flags.Value("covermode"); mode != "" {
			c.flags = append(c.flags, "-covermode="+mode)
		}
	}
	return covered, nil
}

func (p *listedPackage) inMainModule() bool { return p.Module != nil && p.Module.Main }

// matcher returns a test for a pattern (go help packages) that was given in the directory dir.
func matcher(pattern, dir string) func(*listedPackage) bool {
	switch {
	case pattern == "all":
		return func(*listedPackage) bool { return true }
	case pattern == "std":
		return func(p *listedPackage) bool { return p.Standard }
	case pattern == "work":
		return (*listedPackage).inMainModule
	case gobuild.IsLocalImport(pattern):
		match := wildcard(filepath.Join(dir, pattern))
		return func(p *listedPackage) bool { return match(p.Dir) }
	}
	match := wildcard(pattern)
	return func(p *listedPackage) bool { return match(p.ImportPath) }
}

// wildcard returns a test for a path in which "..." stands for any text outside vendor directories.
func wildcard(pattern string) func(path string) bool {
	prefix, subtree := strings.CutSuffix(strings.ToValidUTF8(pattern, "\uFFFD"), "/...")
	expr := strings.ReplaceAll(regexp.QuoteMeta(prefix), regexp.QuoteMeta("..."), ".*")
	if subtree {
		expr += "(/.*)?"
	}
	re := regexp.MustCompile("^" + expr + "$")
	return func(path string) bool {
		return re.MatchString(path) && strings.Count("/"+path, "/vendor/") == strings.Count("/"+pattern, "/vendor/")
	}
}
