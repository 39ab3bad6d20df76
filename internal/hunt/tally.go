package hunt

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/sched"
)

// A sample is the failure of a case under one seed.
type sample struct {
	*seed
	wire.Case
}

// byStalls orders samples by their stalls, with those of the default bound first. Of two equal ones,
// that with a random start time comes first.
func byStalls(a, b sample) int {
	return cmp.Or(falseFirst(a.long(), b.long()), cmp.Compare(a.stall, b.stall), falseFirst(a.Crossing, b.Crossing))
}

func falseFirst(a, b bool) int {
	if a == b {
		return 0
	} else if a {
		return 1
	}
	return -1
}

// A tally collects the seeds under which a test or subtest fails for one cause.
type tally struct {
	ci.Occurrence
	test       *Test
	site       string   // see siteOf
	samples    []sample // one for each seed; the first has the shortest stalls
	always     bool     // no seed avoids a failure
	reproduced bool
	diverged   bool // two runs of a seed differed
	doubtful   bool // it failed only in a group, but too rarely to blame the order
}

// count adds a sample to the tally of the named case and the sample's cause in a list.
func (t *Test) count(list *[]*tally, name string, s sample) *tally {
	key, subtest := siteOf(s.Failure), strings.TrimPrefix(strings.TrimPrefix(name, t.name), "/")
	i := slices.IndexFunc(*list, func(c *tally) bool {
		isOtherHang := s.Failure.Kind == event.Hang && s.Failure.Identity() != c.Failures[0].Identity() // all have one message
		return c.Subtest == subtest && c.site == key && !isOtherHang
	})
	if i < 0 {
		c := &tally{test: t, site: key}
		c.Package, c.Test, c.Subtest = t.pkg.ImportPath, t.name, subtest
		i, *list = len(*list), append(*list, c)
	}
	c := (*list)[i]
	if c.Failed > 0 && c.Seeds[c.Failed-1] == s.number { // several goroutines may leak on one line
		return c
	}
	if c.Failed == 0 || byStalls(s, c.samples[0]) < 0 {
		c.samples = slices.Insert(c.samples, 0, s)
		c.show(s)
	} else {
		c.samples = append(c.samples, s)
	}
	c.Seeds, c.Failed, c.Gaps = append(c.Seeds, s.number), c.Failed+1, merge(c.Gaps, s.gaps)
	return c
}

// show makes a sample the one that the report describes.
func (c *tally) show(s sample) {
	c.Seed, c.Schedule, c.Failures = s.number, cmp.Or(c.test.pkg.settings.Schedule, sched.New(s.number).Strategy()), []event.Failure{*s.Failure}
	c.Rerun = c.test.pkg.rerun(c.request(s), s.number)
}

// otherMessages returns the messages of the samples that the report does not describe.
func (c *tally) otherMessages() []cause.Example {
	var messages cause.Messages
	for _, s := range c.samples {
		if s.number != c.Seed {
			messages.Add(cause.ExampleOf(s.Failure))
		}
	}
	return messages.Examples
}

// request returns the request under which a sample's failure is that of its seed. Selecting the
// subtest with -run would not do: without its siblings the seed has another schedule.
func (c *tally) request(s sample) wire.Request {
	req := c.test.request()
	if s.Name != req.Test || s.failedCases > 1 {
		req.Focus = s.Name
	}
	return req
}

// needsLongStall reports whether the failure is known only under stalls beyond the default bound.
func (c *tally) needsLongStall() bool {
	return c.samples[0].long() && (c.Stall == nil || *c.Stall > sched.DefaultMaxStall)
}

// setAsideSensitive moves the tallies that need long stalls, a rare moment or a past date to a list
// of their own.
func (t *Test) setAsideSensitive() {
	move := func(c *tally) bool {
		sensitive := c.needsLongStall() || needsRareMoment(c.Diagnosis) || c.needsPast()
		if sensitive {
			t.sensitive = append(t.sensitive, c)
		}
		return sensitive
	}
	t.failures, t.races = slices.DeleteFunc(t.failures, move), slices.DeleteFunc(t.races, move)
}

// best returns a few samples to run again, starting with the shortest stalls.
func (c *tally) best() []sample {
	const most = 3
	list := slices.SortedStableFunc(slices.Values(c.samples), byStalls)
	return list[:min(len(list), most)]
}

// classify sorts the failures and races of all seeds so far into tallies.
func (t *Test) classify() {
	t.failures, t.races = nil, nil
	fatal := map[string]uint64{} // seeds by cause; which subtest a crash interrupts may vary
	for _, s := range t.failed {
		if t.count(&t.failures, t.stableName(s.Name), s); s.Fatal {
			fatal[siteOf(s.Failure)]++
		}
	}
	for _, s := range t.raced {
		t.count(&t.races, t.stableName(s.Name), s)
	}
	for _, c := range t.failures {
		n := t.cases[c.Name()]
		c.always = t.passed+n.passed+n.skipped == 0 || uint64(c.Failed) == t.ran+t.extra || fatal[c.site] == t.ran+t.extra
		c.always = c.always && !c.samples[0].Crossing // that seed has passed with its own start time
	}
	for _, c := range slices.Concat(t.suspects(), t.races) {
		if c.samples[0].stall == 0 {
			c.Stall = new(time.Duration)
		}
	}
}

// stableName returns the name of a case, or of its nearest ancestor if only one seed has it: a name
// may contain a port or a random number.
func (t *Test) stableName(name string) string {
	for t.ran > 1 && t.cases[name].ran < 2 && strings.Contains(name, "/") {
		name = name[:strings.LastIndexByte(name, '/')]
	}
	return name
}

// suspects returns the tallies of failures that only some seeds have.
func (t *Test) suspects() []*tally {
	return slices.DeleteFunc(slices.Clone(t.failures), func(c *tally) bool { return c.always })
}

// constants returns the tallies of failures that no seed avoids.
func (t *Test) constants() []*tally {
	return slices.DeleteFunc(slices.Clone(t.failures), func(c *tally) bool { return !c.always })
}

// keep reduces a tally to some of its samples, and forgets its diagnosis.
func (c *tally) keep(samples []sample) {
	c.Seeds, c.Failed, c.Diagnosis, c.Stall, c.Page = nil, len(samples), nil, nil, ""
	for _, s := range samples {
		c.Seeds = append(c.Seeds, s.number)
	}
	slices.Sort(c.Seeds)
	c.samples = slices.SortedStableFunc(slices.Values(samples), byStalls)
	if c.show(c.samples[0]); c.samples[0].stall == 0 {
		c.Stall = new(time.Duration)
	}
}
