package transcript

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"
)

// A section holds the results of one test or subtest. In a file, it is a heading and its lines:
//
//	== TestName/subtest on Linux 6.1
//	bind: 0
//
// Blank lines and spaces around a line are ignored. Lines that would not survive that, or that
// are not printable, are written as Go strings.
type section struct {
	kernel Version
	lines  []string
}

const (
	beforeName   = "== "
	beforeKernel = " on Linux "
)

func topLevel(test string) string {
	name, _, _ := strings.Cut(test, "/")
	return name
}

// packageDir is where the test binary started: tests may change the working directory. If it is
// unknown, paths stay relative.
var packageDir, _ = os.Getwd()

func pathOf(test string) string {
	return filepath.Join(packageDir, "testdata", "linux", topLevel(test)+".txt")
}

func load(test string) (section, error) {
	sections, err := read(pathOf(test))
	if err != nil {
		return section{}, err
	}
	s, ok := sections[test]
	if !ok {
		return s, fmt.Errorf("%s: expected a transcript of %s, found none", pathOf(test), test)
	}
	return s, nil
}

// read returns the sections of a file by test name. A missing file has none.
func read(path string) (map[string]section, error) {
	b, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	sections := map[string]section{}
	var test string
	for i, line := range strings.Split(strings.TrimPrefix(string(b), "\ufeff"), "\n") {
		line = strings.TrimSpace(line)
		var err error
		s := sections[test]
		switch heading, ok := strings.CutPrefix(line, beforeName); {
		case line == "":
			continue
		case ok:
			name, kernel, _ := strings.Cut(heading, beforeKernel)
			test, s = name, sections[name]
			s.kernel, err = parseVersion(kernel)
		case test == "":
			err = fmt.Errorf(`expected a heading such as "== TestName on Linux 6.1", found %.40q`, line)
		default:
			line, err = decode(line)
			s.lines = append(s.lines, line)
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, i+1, err)
		}
		sections[test] = s
	}
	return sections, nil
}

var (
	mu       sync.Mutex
	recorded = map[string]map[string]section{} // by this process: by path, then by test name
)

// store writes a test's section. The file keeps only what this process has recorded, so that
// removed subtests leave nothing behind.
func store(test string, s section) error {
	mu.Lock()
	defer mu.Unlock()
	path := pathOf(test)
	if recorded[path] == nil {
		recorded[path] = map[string]section{}
	}
	sections := recorded[path]
	if _, ok := sections[test]; ok {
		return fmt.Errorf("expected one transcript of %s, found two: use a subtest for each", test)
	}
	sections[test] = s
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(sections)) {
		b.WriteString(beforeName + name + beforeKernel + sections[name].kernel.String() + "\n")
		for _, line := range sections[name].lines {
			b.WriteString(encode(line) + "\n")
		}
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(b.String()), 0o644)
}

func encode(line string) string {
	if line == "" || line != strings.TrimSpace(line) || line[0] == '"' || strings.HasPrefix(line, beforeName) ||
		!utf8.ValidString(line) || strings.ContainsFunc(line, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return strconv.Quote(line)
	}
	return line
}

func decode(line string) (string, error) {
	if line[0] != '"' {
		return line, nil
	}
	s, err := strconv.Unquote(line)
	if err != nil {
		return "", fmt.Errorf("expected a Go string, found %s", line)
	}
	return s, nil
}
