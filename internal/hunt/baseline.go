package hunt

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/replace"
	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/textfile"
)

// A baseline is a file of known findings, one per line. Lines that start with # are comments.
//
// An entry of version 2 is "KIND PACKAGE TEST SITE"; see [ci.Occurrence.Entry]. Version 1 has no version
// line, and its entries are "PACKAGE: TEXT"; see [ci.Finding.ID]. Such an entry can be upgraded only
// when its failure occurs, so it is valid in version 2 as well.
type baseline struct {
	path  string
	lines []string // without the version line
}

const (
	baselineVersion = 4 // a file has the oldest version that knows the kinds of its entries
	versionPrefix   = "# dst hunt baseline, version "
)

var baselineLine = regexp.MustCompile(`^($|#|\S+: \S|(flaky|race|order|left|undecided|simulated|fault|request) \S+ \S+ \S)`)

// entry returns the line of version 2 for an occurrence of a finding.
func entry(kind string, o *ci.Occurrence, f *ci.Finding) string {
	return canonical(strings.Join([]string{kind, o.Package, o.Test, f.Site}, " "))
}

// otherEntry returns the entry that another hunt may have written for an occurrence. A rare failure
// may show only in a shuffled run, above all with few seeds, and is then hard to tell from an effect
// of the order.
func (r *Result) otherEntry(o *ci.Occurrence, f *ci.Finding) string {
	if o.Trial != nil { // another finding at its statement may have been fixed since
		return o.Entry + entrySuffix(o)
	}
	if slices.Contains(r.Ordered, f) {
		return entry("flaky", o, f)
	} else if c := r.origins[o]; slices.Contains(r.Flaky, f) && (c.doubtful || c.test.extra > 0) {
		return entry("order", o, f)
	}
	return o.Entry
}

// readBaseline reads a baseline. With create, the file need not exist. Without a path, it returns nil.
func readBaseline(path string, create bool) (*baseline, error) {
	if path == "" {
		return nil, nil
	}
	data, err := limit.Baseline.ReadFile(path)
	if create && errors.Is(err, os.ErrNotExist) {
		return &baseline{path, []string{"# Known findings. Remove a line when its cause is fixed."}}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the baseline, which -accept writes: %w", err)
	}
	if data, err = textfile.Normalize(data); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	b := &baseline{path: path}
	for i, line := range slices.Collect(strings.Lines(string(data))) {
		entry := canonical(line)
		if version, ok := strings.CutPrefix(entry, versionPrefix); ok {
			if n, err := strconv.Atoi(version); err != nil || n > baselineVersion {
				return nil, fmt.Errorf("%s:%d: expected a baseline of version %d or older, found version %s; upgrade dst", path, i+1, baselineVersion, version)
			}
			continue
		}
		if !baselineLine.MatchString(entry) {
			return nil, fmt.Errorf("%s:%d: expected a baseline entry as -accept writes it, found %.60q; remove the line, or start it with #", path, i+1, entry)
		}
		b.lines = append(b.lines, strings.TrimSuffix(line, "\n"))
	}
	return b, nil
}

// mark marks the findings that the baseline has, and returns a warning for each entry of version 1
// that matches. One that matches failures on several identical lines marks none, as any may be new.
func (b *baseline) mark(r *Result) (warnings []string) {
	listed := map[string]bool{}
	for _, line := range b.lines {
		listed[canonical(line)] = true
	}
	// Earlier releases wrote entries with their secrets.
	known := func(entry string) bool { return listed[entry] || listed[secret.Known().Text(entry)] }
	all, outdated := r.findings(), r.outdated()
	for _, f := range slices.Concat(all, r.ClockSensitive) {
		old, unique := known(canonical(f.ID)), hasUniqueID(f, all)
		f.Known = true
		for _, w := range f.Tests {
			hasEntry := known(w.Entry) || known(r.otherEntry(w, f))
			w.Known = hasEntry || old && unique
			if i := slices.IndexFunc(outdated[w], known); i >= 0 && !w.Known {
				w.Known = true
				warnings = merge(warnings, []string{"This old baseline entry may cover several findings. Run -accept to upgrade it:\n    " + outdated[w][i]})
			}
			f.Known = f.Known && w.Known
		}
		warning := "This old baseline entry covers any identical line in any test. Run -accept to upgrade it:"
		if !unique {
			warning = "This old baseline entry matches failures on several identical lines. Review them, then run -accept:"
		}
		if warning += "\n    " + f.ID; old && slices.Contains(all, f) && !slices.Contains(warnings, warning) {
			warnings = append(warnings, warning)
		}
	}
	if r.settings.Shard.Divided() { // it cannot upgrade entries
		return nil
	}
	return warnings
}

// accept adds the findings to the file. They take the place of their older entries, so that
// they stay next to the user's comments. A shard replaces nothing, since the older entries may also
// cover the findings of other shards.
func (b *baseline) accept(r *Result) error {
	lines := slices.Clone(b.lines)
	index := func(entry string) int {
		forms := []string{entry, secret.Known().Text(entry)}
		return slices.IndexFunc(lines, func(line string) bool { return slices.Contains(forms, canonical(line)) })
	}
	upgraded, outdated, shard := map[string]bool{}, r.outdated(), r.settings.Shard.Divided()
	for _, f := range r.findings() {
		old := canonical(f.ID)
		upgraded[old] = true
		for _, w := range f.Tests {
			at := index(old)
			for _, e := range outdated[w] {
				upgraded[e], at = true, max(at, index(e))
			}
			if index(w.Entry) >= 0 || index(r.otherEntry(w, f)) >= 0 || shard && slices.ContainsFunc(outdated[w], func(e string) bool { return index(e) >= 0 }) {
				continue
			}
			if at < 0 {
				at = len(lines)
			}
			lines = slices.Insert(lines, at, secret.Known().Text(w.Entry))
		}
	}
	for _, f := range r.findings() {
		for _, w := range f.Tests {
			delete(upgraded, w.Entry) // it may also be a former entry of another finding
		}
	}
	if !shard {
		lines = slices.DeleteFunc(lines, func(line string) bool { return upgraded[canonical(line)] })
	}
	version := 2
	for _, line := range lines {
		kind, _, _ := strings.Cut(canonical(line), " ")
		version = max(version, map[string]int{faultRule: 3, requestRule: 4}[kind])
	}
	data := fmt.Appendf(nil, "%s%d\n%s\n", versionPrefix, version, strings.Join(lines, "\n"))
	if err := replace.File(b.path, data); err != nil {
		return fmt.Errorf("cannot write the baseline: %w", err)
	}
	b.lines = lines
	return nil
}
