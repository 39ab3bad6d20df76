package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/replace"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/textfile"
)

// A baseline is a file of known findings, with an [entry] on each line. A comment starts with #, on a
// line of its own or after an entry and a space.
type baseline struct {
	path    string
	lines   []string // without the version line
	entries []entry
}

const (
	baselineVersion = 1
	versionPrefix   = "# dstvet baseline, version "
)

// An entry identifies a finding without its file or line, so that it survives when code moves.
type entry struct {
	analyzer, pkg string
	function      string // see [source.site]
	nth           int    // among the findings that agree in all else, from 1
	code          string
}

var entryLine = regexp.MustCompile(`^([a-z]+) (\S+) (\S+)#([1-9]\d{0,8}): (\S.*)$`)

func (e entry) String() string {
	return fmt.Sprintf("%s %s %s#%d: %s", e.analyzer, e.pkg, e.function, e.nth, e.code)
}

// key returns the entry without what gofmt or a rewrapped line may change in its code.
func (e entry) key() entry {
	e.code = strings.Map(func(c rune) rune {
		if unicode.IsSpace(c) || strings.ContainsRune("(),;", c) {
			return -1
		}
		return c
	}, e.code)
	return e
}

// readings returns the keys that an entry of a file may stand for. Any " #" may start its comment, or be
// part of a string, whose end may have been cut off.
func (e entry) readings() (keys []entry) {
	for {
		keys = append(keys, e.key())
		i := strings.LastIndex(e.code, " #")
		if i < 0 {
			return keys
		}
		e.code = e.code[:i]
	}
}

// readBaseline reads a baseline. With create, the file need not exist.
func readBaseline(path string, create bool) (*baseline, error) {
	data, err := limit.Baseline.ReadFile(path)
	if create && errors.Is(err, os.ErrNotExist) {
		return &baseline{path: path, lines: []string{"# Known findings. Remove a line when its cause is fixed."}}, nil
	} else if err != nil {
		return nil, fmt.Errorf("cannot read the baseline, which -accept writes: %w", err)
	}
	if data, err = textfile.Normalize(data); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	b := &baseline{path: path}
	for i, line := range slices.Collect(strings.Lines(string(data))) {
		if err := b.parse(strings.TrimSuffix(line, "\n")); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, i+1, err)
		}
	}
	return b, nil
}

func (b *baseline) parse(line string) error {
	plain := strings.Join(strings.Fields(line), " ")
	if version, ok := strings.CutPrefix(plain, versionPrefix); ok {
		if n, err := strconv.Atoi(version); err != nil || n > baselineVersion {
			return fmt.Errorf("expected a baseline of version %d, found version %.20s; upgrade dstvet", baselineVersion, version)
		}
		return nil
	} else if strings.HasPrefix(plain, "# dst hunt baseline") {
		return errors.New("expected a baseline of dstvet, found one of dst hunt; give each its own file")
	}
	if m := entryLine.FindStringSubmatch(plain); m != nil {
		if !isAnalyzer(m[1]) {
			return fmt.Errorf("expected an analyzer that \"dstvet help\" lists, found %.60q; correct the entry, or upgrade dstvet", m[1])
		}
		nth, _ := strconv.Atoi(m[4]) // the pattern allows only small numbers
		b.entries = append(b.entries, entry{m[1], m[2], m[3], nth, m[5]})
	} else if plain != "" && plain[0] != '#' {
		return fmt.Errorf("expected a baseline entry as -accept writes it, found %.60q; remove the line, or start it with #", plain)
	}
	b.lines = append(b.lines, line)
	return nil
}

// mark notes for each finding whether the baseline has it. It returns the entries of those that are
// new, and its own entries that match none.
func (b *baseline) mark(list []finding) (fresh, unmatched []entry) {
	known, found := map[entry]bool{}, map[entry]bool{}
	for _, e := range b.entries {
		for _, key := range e.readings() {
			known[key] = true
		}
	}
	for i, e := range entriesOf(list) {
		found[e.key()], list[i].Known = true, new(known[e.key()])
		if !known[e.key()] {
			fresh = append(fresh, e)
		}
	}
	return fresh, slices.DeleteFunc(slices.Clone(b.entries), func(e entry) bool {
		return slices.ContainsFunc(e.readings(), func(key entry) bool { return found[key] })
	})
}

// accept adds entries to the file. It removes none, since they may belong to other packages, flags or
// build tags.
func (b *baseline) accept(fresh []entry) error {
	for _, e := range fresh {
		b.lines, b.entries = append(b.lines, e.String()), append(b.entries, e)
	}
	data := fmt.Appendf(nil, "%s%d\n", versionPrefix, baselineVersion)
	for _, line := range b.lines {
		data = append(data, line+"\n"...)
	}
	if err := replace.File(b.path, data); err != nil {
		return fmt.Errorf("cannot write the baseline: %w", err)
	}
	return nil
}

// applyBaseline marks the known findings, after it has accepted the new ones if requested. Complete
// reports whether all packages were analyzed.
func (q request) applyBaseline(found *findings, selected selection, complete bool, stderr io.Writer) error {
	b, err := readBaseline(q.baseline, q.accept)
	if err != nil {
		return err
	}
	fresh, unmatched := b.mark(found.list)
	switch known := len(found.list) - len(fresh); {
	case q.accept && !complete:
		return fmt.Errorf("%s was not changed, since some packages could not be analyzed", b.path)
	case q.accept:
		if err := b.accept(fresh); err != nil {
			return err
		}
		b.mark(found.list)
		fmt.Fprintf(stderr, "dstvet: added %s to %s\n", text.Count(len(fresh), "finding"), b.path)
	case known > 0:
		fmt.Fprintf(stderr, "dstvet: %s in %s\n", text.Count(known, "known finding"), b.path)
	}
	if !complete || q.ci || slices.ContainsFunc(q.rest, omitsFindings) {
		return nil
	}
	for _, e := range unmatched {
		if slices.Contains(selected.paths, e.pkg) {
			fmt.Fprintf(stderr, "dstvet: no longer found; remove it from %s if it is fixed: %v\n", b.path, e)
		}
	}
	return nil
}

// omitsFindings reports whether an argument is -sim or selects analyzers.
func omitsFindings(arg string) bool {
	name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
	return vetFlag(arg) && name != "test" && name != "every" && name != "c"
}
