package sweep

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/story"
	"github.com/dstkit/dst/sched"
)

// Why did it fail? The run is made smaller if that can be done, and run once more with its
// events recorded. What it needs is left out of it, one by one: only what makes the test pass then
// is called a cause.

// explain tells why a run failed, in so many lines, and writes a page about it.
func (r *runner) explain(t *testing.T, w *Outcome, f *found, seeds string, plan *sched.Plan, lines int) {
	t.Helper()
	state, seed := r.sweep.state, r.sweep.seed
	if state != replays {
		sweeps.set(r.sweep, runs, w.Seed()) // another run may end the process as well
	}
	defer func() { sweeps.set(r.sweep, state, seed) }()
	var s *smaller
	if f != nil {
		var why string
		if s, why = r.smaller(t, w, f); why != "" {
			r.say(fmt.Sprintf("seed %d: %s", w.Seed(), why)+"\nthe end of the log:"+indented(w.Journal.Tail(max(lines-2, 3))), t.Log)
			return
		}
	}
	switch {
	case s != nil:
		plan = s.plan
	case r.failed > fullSeeds:
		return
	}
	again := r.replay(t, w.Seed(), plan)
	if len(again.Failures) == 0 || again.Failures[0].cause() != w.Failures[0].cause() {
		r.say(fmt.Sprintf("seed %d: %s", w.Seed(), forgetful)+"\nthe end of the log:"+indented(w.Journal.Tail(max(lines-2, 3))), t.Log)
		return
	}
	var needs []story.Need
	var passing *Outcome
	if plan != nil {
		needs, passing = r.needs(t, again, plan)
	}
	found := ""
	if s != nil {
		found = fmt.Sprintf("%d runs, %.1f s", s.runs, s.spent.Seconds())
	}
	why := story.Explain(again.Events, needs, found, s != nil && s.whole)
	why.Head = r.head(again, seeds)
	if other := r.without(t, again, plan, why); other != nil {
		passing = other
	}
	if passing != nil {
		why.Differs(passing.Events)
	}
	switch { // the times of events are those of the run that is shown
	case s != nil && s.kept:
		why.Head.Debug = r.debug(keptSeeds)
	case s != nil:
		why.Head.Debug = ""
	}
	if s != nil {
		if s.left <= shrink.Few {
			why.Certain = story.FirstLine(r.sayCertain(t, w, s.plan.Keep, r.share()))
		}
	}
	var end []string
	if s != nil && s.kept {
		why.Kept = r.rerun(keptSeeds)
		end = append(end, "the smaller run: "+why.Kept)
	} else if s != nil && s.keepErr != nil {
		end = append(end, fmt.Sprintf("it cannot be kept: %v", s.keepErr))
	}
	path, err := r.writeReport(t, w, seeds, ".html", func(f *os.File) error { return why.WritePage(f) })
	switch {
	case err != nil:
		end = append(end, fmt.Sprintf("page: cannot be written: %v", err))
	case path != "":
		end = append(end, "page: "+path)
	}
	r.say(fmt.Sprintf("seed %d: %s", w.Seed(), strings.Join(slices.Concat(why.Lines(lines-len(end)), end), "\n")), t.Log)
}

const forgetful = "the same seed, run again in this process, did another thing: something that the test or the program uses is not part of the simulation; look for it with -dst.check"

// replay runs a seed again with its events recorded.
func (r *runner) replay(t *testing.T, seed uint64, plan *sched.Plan) *Outcome {
	return r.again(t, seed, Request{Plan: plan, Decisions: true, Events: true})
}

// maxSuspects bounds how many decisions are left out at once to see whether the test passes.
const maxSuspects = 20

// without runs the test without the decisions that a rule suspects. It returns that run if it passed,
// and nil if it did not, or if no rule applies.
func (r *runner) without(t *testing.T, w *Outcome, plan *sched.Plan, why *story.Story) *Outcome {
	if len(why.Suspects) == 0 {
		return nil
	}
	if plan == nil {
		plan = sched.Whole()
	}
	p := *plan
	for _, d := range w.Decisions() {
		if why.Suspected(needOf(d)) {
			p.Drop = append(p.Drop, d)
		}
	}
	if len(p.Drop) == 0 || len(p.Drop) > maxSuspects {
		return nil
	}
	other := r.replay(t, w.Seed(), &p)
	if len(other.Failures) > 0 {
		return nil
	}
	why.Passes(len(p.Drop))
	return other
}

// telling says how much it tells about a failure that it needs a decision of a kind.
func telling(c sched.Choice) int {
	switch c {
	case sched.ChoosePower:
		return 5
	case sched.ChooseFault:
		return 3
	case sched.ChooseOperation, sched.ChooseLatency, sched.ChooseTime, sched.ChooseOther:
		return 2
	}
	return 4
}

func needOf(d sched.Decision) story.Need {
	return story.Need{Choice: d.Choice.String(), About: d.About, Nth: d.Nth, At: d.At - sched.Epoch, Text: d.String()}
}

// maxNeeds bounds how many of the decisions that a run needs are looked at one by one.
const maxNeeds = 8

// needs lists what a run that followed a plan needs to fail, and tries whether the test passes
// without each. It returns a run that has passed, too: without a fault, if there is such a one.
func (r *runner) needs(t *testing.T, w *Outcome, plan *sched.Plan) (list []story.Need, passing *Outcome) {
	made := map[sched.Choice][]sched.Decision{}
	for _, d := range w.Decisions() {
		made[d.Choice] = append(made[d.Choice], d)
	}
	best := 0 // how telling passing is
	add := func(c sched.Choice, n story.Need, without func(p *sched.Plan)) {
		if len(list) < maxNeeds {
			p := *plan
			without(&p)
			other := r.replay(t, w.Seed(), &p)
			n.Passes = len(other.Failures) == 0
			rank := telling(c)
			if n.Many > 0 {
				rank = 1 // it differs from its beginning on
			}
			if n.Passes && rank > best {
				passing, best = other, rank
			}
		}
		list = append(list, n)
	}
	for i, all := range plan.Kinds {
		c := sched.Choice(i)
		if ds := made[c]; all && len(ds) > 0 {
			n := story.Need{Choice: c.String(), Text: c.All(len(ds)), Many: len(ds)}
			if len(ds) == 1 {
				n = needOf(ds[0])
			}
			add(c, n, func(p *sched.Plan) { p.Kinds[c] = false })
		}
	}
	// The most telling ones first, as there may be more than can be tried.
	p := *plan
	plan = &p
	plan.Keep = slices.Clone(plan.Keep)
	slices.SortStableFunc(plan.Keep, func(a, b sched.Decision) int { return telling(b.Choice) - telling(a.Choice) })
	for i, d := range plan.Keep {
		for _, m := range made[d.Choice] { // a file of a plan has no times
			if m.Key == d.Key && (m.Nth == d.Nth || d.Mark != 0 && m.Mark == d.Mark && m.Again == d.Again) {
				d = m
			}
		}
		add(d.Choice, needOf(d), func(p *sched.Plan) { p.Keep = slices.Delete(slices.Clone(p.Keep), i, i+1) })
	}
	if s := (&smaller{plan: plan, world: w}); s.drawn() > 0 {
		n := story.Need{Choice: "order", Text: "the order in which goroutines run"}
		add(sched.ChooseOther, n, func(p *sched.Plan) { p.Calm = [][2]uint64{{0, 1 << 63}} })
	}
	return list, passing
}
