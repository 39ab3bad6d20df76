package merge

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/rerun"
)

// A request is what the shards of one sweep have in common. A test may have results of several.
type request struct {
	selection string
	shards    uint64 // 0 if it is not divided
}

// A job is one shard of a request.
type job struct {
	request
	shard uint64
}

// gaps collects what the sweep of a test lacks.
type gaps struct {
	reasons  []string
	shards   map[string][]string // for each reason
	seeds    dialect.Seeds
	commands []string // for the shards that must run again as a whole
}

func (g *gaps) add(reason string, shard uint64) {
	if !slices.Contains(g.reasons, reason) {
		g.reasons = append(g.reasons, reason)
	}
	if shard > 0 {
		g.shards[reason] = append(g.shards[reason], strconv.FormatUint(shard, 10))
	}
}

// addGaps adds what is missing, with the commands that supply it.
func (s *sweep) addGaps(o *report.Overview) {
	remark := func(message string) report.Remark { return report.Remark{TestID: s.TestID, Message: message} }
	all := slices.Concat(s.attempts, s.strangers)
	if len(all) == 0 {
		o.Incomplete = append(o.Incomplete, remark("there is only a diagnosis; add the results of the shards"))
		return
	}
	for _, a := range s.strangers {
		found, expected := a.Code.String(), s.Code.String()
		if found == expected {
			found, expected = a.Code.Build, s.Code.Build
		}
		const advice = "remove them; shards need one binary, or else one commit without changes and one version of Go"
		message := fmt.Sprintf("%s: expected results of %s, like the others, found those of %s; %s", a.path, expected, found, advice)
		o.Incomplete = appendNew(o.Incomplete, report.Remark{TestID: report.TestID{Package: s.Package}, Message: message})
	}
	if s.isFormer() {
		s.addFormerGaps(o)
		return
	}
	if a := all[0]; len(all) == 1 && a.shard == 0 && !a.isComplete() {
		o.Notices = append(o.Notices, remark("any later tests of its package may not have run"))
	}
	g := s.findGaps(all)
	if len(g.reasons) == 0 {
		return
	}
	r := remark(g.message())
	if len(g.seeds) > 0 {
		a := all[0]
		command := fmt.Sprintf("%s -dst.seeds=%v -dst.part=1/1%s%s", a.Command, g.seeds, a.Options, a.appendFlag())
		r.Commands = []string{command}
	}
	r.Commands = append(r.Commands, g.commands...)
	o.Incomplete = append(o.Incomplete, r)
}

func (a *attempt) request() request { return request{a.Selection, a.Shards} }

func (a *attempt) job() job { return job{a.request(), a.shard} }

// commandFor returns a command that runs a shard of the attempt's request, and appends to its file.
func (a *attempt) commandFor(command string, shard uint64) string {
	return fmt.Sprintf("%s%s -dst.part=%d/%d%s%s", command, a.Selection, max(shard, 1), max(a.Shards, 1), a.Options, a.appendFlag())
}

// addPackageGaps adds what no test can show, given the attempts of each package's shards.
func (all *Results) addPackageGaps(o *report.Overview, shards map[string][]*attempt) {
	for _, pkg := range slices.Sorted(maps.Keys(shards)) {
		if a := shards[pkg][0]; !slices.ContainsFunc(shards[pkg], func(a *attempt) bool { return a.exited }) {
			const message = "no shard has run to its end, so there may be further tests; to find them, run"
			commands := []string{a.commandFor(a.PackageCommand, a.shard)}
			o.Incomplete = append(o.Incomplete, report.Remark{TestID: report.TestID{Package: pkg}, Message: message, Commands: commands})
		}
	}
	for _, packages := range slices.Sorted(maps.Keys(all.exited)) {
		if !all.exited[packages] {
			message := fmt.Sprintf("dst test %s has not run to its end, so there may be further packages; run it again, or one of its shards", packages)
			o.Incomplete = append(o.Incomplete, report.Remark{Message: message})
		}
	}
	lacksEntries := func(f *File) bool { return f.Entries == 0 }
	if len(o.Tests)+len(o.Errors) == 0 && !slices.ContainsFunc(all.Files, lacksEntries) {
		o.Incomplete = append(o.Incomplete, report.Remark{Message: "no simulation test has run"})
	}
	for _, f := range all.Files {
		if f.Entries > 0 || len(f.Hunts) > 0 {
			continue
		}
		r := report.Remark{Message: f.Path + ": expected the JSON lines of -dst.json, found none"}
		if len(shards) > 0 { // they know what is missing
			o.Notices = append(o.Notices, r)
		} else {
			o.Incomplete = append(o.Incomplete, r)
		}
	}
}

// findGaps checks each shard of each request among some attempts.
func (s *sweep) findGaps(all []*attempt) *gaps {
	best := map[job]*attempt{}
	for _, a := range slices.Backward(s.attempts) {
		j := a.job()
		if best[j] == nil || !best[j].isComplete() {
			best[j] = a
		}
	}
	g := &gaps{shards: map[string][]string{}}
	// Under -dst.from=new, each shard has its own idea of all seeds. The same one must always count.
	models := slices.DeleteFunc(slices.Clone(all), func(a *attempt) bool { return a.isFormer })
	slices.SortStableFunc(models, func(a, b *attempt) int { return cmp.Compare(a.All.String(), b.All.String()) })
	checked := map[request]bool{}
	for _, model := range models {
		if checked[model.request()] {
			continue
		}
		checked[model.request()] = true
		for shard := min(model.Shards, 1); shard <= model.Shards; shard++ {
			g.check(model, shard, best[job{model.request(), shard}], s.Seeds)
		}
	}
	return g
}

// check adds what one shard of a model's request lacks, given its best attempt or nil.
func (g *gaps) check(model *attempt, shard uint64, own *attempt, done dialect.Seeds) {
	reason := "no results"
	seeds := model.Seeds
	switch {
	case own != nil && own.isComplete():
		return
	case own != nil:
		reason = own.ending()
		seeds = own.Seeds
	case shard > 0:
		seeds = dialect.Shard{N: shard, Of: model.Shards}.Pick(model.All)
	}
	lacksOnlyItsEnd := own != nil && own.done.Len() == seeds.Len()
	if model.Open || lacksOnlyItsEnd {
		g.commands = append(g.commands, model.commandFor(model.Command, shard))
		g.add(reason, shard)
	} else if missing := seeds.Without(done); len(missing) > 0 {
		g.seeds = g.seeds.With(missing)
		g.add(reason, shard)
	}
}

// message returns a text such as "shard 3: no results; shards 5 and 6: stopped by -failfast".
func (g *gaps) message() string {
	const listed = 20
	var clauses []string
	for _, reason := range g.reasons {
		switch shards := g.shards[reason]; {
		case len(shards) > listed:
			reason = fmt.Sprintf("%d shards: %s", len(shards), reason)
		case len(shards) > 1:
			reason = fmt.Sprintf("shards %s: %s", text.List(shards), reason)
		case len(shards) == 1:
			reason = fmt.Sprintf("shard %s: %s", shards[0], reason)
		}
		clauses = append(clauses, reason)
	}
	if len(g.seeds) > 0 {
		clauses = append(clauses, text.Count(g.seeds.Len(), "seed")+" left")
	}
	return strings.Join(clauses, "; ") + "; to complete the sweep, run"
}

// addFormerGaps is addGaps for results without plans.
func (s *sweep) addFormerGaps(o *report.Overview) {
	var completed dialect.Seeds
	for _, a := range s.attempts {
		if a.isComplete() {
			completed = completed.With(a.done)
		}
	}
	for _, a := range s.attempts {
		isRepeated := len(a.done) > 0 && len(a.done.Without(completed)) == 0
		if !a.isComplete() && !isRepeated {
			o.Incomplete = append(o.Incomplete, report.Remark{TestID: s.TestID, Message: a.path + ": " + a.ending() + "; run that shard again"})
		}
	}
	const message = "results of an earlier release do not record their shards or their code, so some may be missing"
	o.Notices = appendNew(o.Notices, report.Remark{Message: message})
}

// appendFlag returns the flag that adds results to the attempt's file, so that the same command reads them.
func (a *attempt) appendFlag() string {
	path := a.path
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		path = "rest.json"
	}
	return " " + rerun.Word("-dst.json="+absolute(path))
}

// absolute returns a path for tests, which run in the directories of their packages.
func absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}
