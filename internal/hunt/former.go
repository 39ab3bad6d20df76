package hunt

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/internal/report/ci"
)

// formerEntries returns the baseline entries that earlier releases wrote for a tally of a kind.
// They judged a suite as a whole, placed some failures elsewhere, and found files by base name.
func (c *tally) formerEntries(kind string) []string {
	p, failure := c.test.pkg, *cmp.Or(c.samples[0].Former, c.samples[0].Failure)
	if namesPlace(&failure) {
		failure.Place.File = p.fileNamed(filepath.Base(failure.Place.File))
	}
	f := p.finding(c.Test, &failure)
	entries := []string{canonical(f.ID), entry(kind, &c.Occurrence, f)}
	if c.test.passed == 0 {
		entries = append(entries, entry("simulated", &c.Occurrence, f))
	}
	if c.always && c.test.ran < p.settings.Seeds { // more seeds might have shown it to be flaky
		entries = append(entries, entry("flaky", &c.Occurrence, f))
	}
	return entries
}

// fileNamed returns the package's file of a name, or else the first in the module.
func (p *pkg) fileNamed(name string) string {
	found := filepath.Join(p.Dir, name)
	if _, err := os.Stat(found); err == nil {
		return found
	}
	// The callback returns no errors: an unreadable directory was not part of the build.
	_ = filepath.WalkDir(p.Module.Dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Name() == name {
			found = path
			return fs.SkipAll
		}
		return nil
	})
	return found
}

// outdated returns the former entries of each occurrence. It leaves out those that are current for
// some finding, so that the entry of a subtest that always fails does not cover a flaky sibling.
func (r *Result) outdated() map[*ci.Occurrence][]string {
	current, kinds := map[string]bool{}, map[*ci.Occurrence]string{}
	for _, k := range r.kinds() {
		for _, f := range k.Findings {
			for _, o := range f.Tests {
				current[o.Entry], current[canonical(f.ID)], kinds[o] = true, true, k.ID
			}
		}
	}
	entries := map[*ci.Occurrence][]string{}
	for _, t := range r.tests {
		for _, c := range slices.Concat(t.failures, t.leaks, t.inGroup) {
			if kind, ok := kinds[&c.Occurrence]; ok {
				entries[&c.Occurrence] = slices.DeleteFunc(c.formerEntries(kind), func(e string) bool { return current[e] })
			}
		}
	}
	return entries
}
