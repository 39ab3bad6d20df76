package hunt

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/internal/report/ci"
)

// formerFinding returns the finding that earlier releases made of a tally. They placed some
// failures elsewhere, and found files by base name.
func (c *tally) formerFinding() *ci.Finding {
	p, failure := c.test.pkg, *cmp.Or(c.samples[0].Former, c.samples[0].Failure)
	if failure.NamesPlace() {
		failure.Place.File = p.fileNamed(filepath.Base(failure.Place.File))
	}
	return p.finding(c.Test, &failure)
}

// formerEntries returns the entries of version 2 that earlier releases wrote for a tally of a kind,
// given its former finding. They judged a suite as a whole.
func (c *tally) formerEntries(kind string, f *ci.Finding) []string {
	entries := []string{entry(kind, &c.Occurrence, f)}
	if former := c.samples[0].Former; former != nil { // later ones found its file by path
		entries = append(entries, entry(kind, &c.Occurrence, c.test.pkg.finding(c.Test, former)))
	}
	if c.test.passed == 0 {
		entries = append(entries, entry("simulated", &c.Occurrence, f))
	}
	if s := c.test.pkg.settings; c.always && c.Needs == nil && (c.test.ran < s.Seeds.Len() || s.Shard.Divided()) { // more seeds might have shown it to be flaky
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

// hasUniqueID reports whether no finding at another site has the same entry of version 1 as f.
func hasUniqueID(f *ci.Finding, all []*ci.Finding) bool {
	return !slices.ContainsFunc(all, func(g *ci.Finding) bool { return g.ID == f.ID && g.Site != f.Site })
}

// outdated returns the former entries of each occurrence. It leaves out those that are current for
// some finding, so that the entry of a subtest that always fails does not cover a flaky sibling.
func (r *Result) outdated() map[*ci.Occurrence][]string {
	current, all := map[string]bool{}, r.findings()
	for _, f := range all {
		for _, o := range f.Tests {
			current[o.Entry] = true
		}
	}
	entries := map[*ci.Occurrence][]string{}
	for _, k := range r.kinds() {
		if slices.Contains([]string{raceRule, timingRule, clockRule, faultRule}, k.ID) { // these have no former entries
			continue
		}
		for _, now := range k.Findings {
			for _, o := range now.Tests {
				if o.Trial != nil {
					entries[o] = o.Former
					continue
				}
				f := r.origins[o].formerFinding()
				entries[o] = slices.DeleteFunc(r.origins[o].formerEntries(k.ID, f), func(e string) bool { return current[e] })
				if f.ID != now.ID && hasUniqueID(f, all) { // an entry of version 1 may cover other findings too
					entries[o] = slices.Insert(entries[o], 0, canonical(f.ID))
				}
			}
		}
	}
	return entries
}
