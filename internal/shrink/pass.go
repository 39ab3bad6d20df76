package shrink

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// A pass is one way to make a failing run smaller.
type pass struct {
	name    string // one word, for -dst.v
	applies func(*Search) bool
	run     func(*Search)
}

// passes lists the passes in their order. Those that can remove most come first.
var passes = slices.Concat(heldPasses, coarsePasses, finePasses, scriptPasses)

// A failure that needs only the test's draws or generated calls loses all its faults at once.
var heldPasses = []pass{
	{"calls", generatesCalls, (*Search).listCalls},
	{"hold", hasChaos, func(s *Search) { s.removeFaults(nil, held) }},
	{"calls", listsCallsWithoutFaults, func(s *Search) { s.ReduceCalls() }},
}

// A slow run gets few reruns, so it first loses faults of Chaos, and then whole groups of decisions.
var coarsePasses = []pass{
	{"list", isSlow, (*Search).listFaults},
	{"quirks", isSlow, (*Search).removeQuirks},
	{"chaos", isSlowWithoutDraws, func(s *Search) { s.tryScenario(Only(s.plan, sched.ChooseFault, nil), nil) }},
	{"refocus", isSlow, func(s *Search) { s.refocus(briefly) }},
	{"weaken", isSlowAndScripted, (*Search).weakenScenario},
	{"settle", hasFewFaults, (*Search).settle},
	{"fault", hasFewDrawnFaults, func(s *Search) { s.reduce(sched.ChooseFault) }},
	{"load", hasFewFaults, (*Search).shortenLoad},
	{"kinds", hasFewFaults, (*Search).removeKinds},
	{"names", affordsNames, (*Search).removeOperationNames},
	{"script", hasFewFaults, (*Search).script},
	{"noise", isWorthSaving, (*Search).secure},
	{"halve", hasFewFaults, (*Search).halveOperations},
}

// These passes remove single decisions, and are worth repeating once the schedule has changed.
var finePasses = []pass{
	{"list", always, (*Search).listFaults},
	{"quirks", always, (*Search).removeQuirks},
	{"stalls", always, (*Search).removeStalls},
	{"exact", isCheapWithFaults, (*Search).reduceExactly},
	{"refocus", isCheapAndTangled, func(s *Search) { s.refocus(briefly) }},
	{"rounds", always, (*Search).reduceUntilStuck},
	{"merge", always, (*Search).mergeStalls},
}

// A scenario outlasts edits, which drawn faults do not.
var scriptPasses = []pass{
	{"script", always, (*Search).script},
	{"workload", isCheapAndScripted, (*Search).reduceFewOperations},
	{"refocus", isStuck, (*Search).refocusThoroughly},
}

// A wrong answer has its own faults among its operations. It outlasts edits only once the plan lists those.
var answerPasses = []pass{
	{"list", always, (*Search).listFaults},
	{"operation", always, func(s *Search) { s.reduce(sched.ChooseOperation) }},
	{"quirks", always, (*Search).removeQuirks},
	{"stalls", always, (*Search).removeStalls},
	{"noise", always, (*Search).secure},
}

func always(*Search) bool { return true }

func hasChaos(s *Search) bool { return s.ChaosFaults() > 0 }

func isSlowWithoutDraws(s *Search) bool { return s.opts.Slow && len(s.opts.Draws) == 0 }

func isSlow(s *Search) bool { return s.opts.Slow }

func isSlowAndScripted(s *Search) bool { return s.opts.Slow && s.isScripted() }

func isCheapAndScripted(s *Search) bool { return !s.opts.Slow && s.isScripted() }

func hasFewFaults(s *Search) bool { return s.opts.Slow && s.ChaosFaults() < Few }

func affordsNames(s *Search) bool { return hasFewFaults(s) && !s.isOverdrawn() }

func isWorthSaving(s *Search) bool {
	return s.limit.Saving > 0 && hasFewFaults(s) && drawnFaults(s.made) == 0
}

func hasFewDrawnFaults(s *Search) bool { return hasFewFaults(s) && !s.isScripted() }

func isCheapWithFaults(s *Search) bool { return !s.opts.Slow && s.Faults() > 0 }

func isCheapAndTangled(s *Search) bool { return !s.opts.Slow && drawnFaults(s.made) > exactFaults }

func isStuck(s *Search) bool { return !s.expired && (s.ChaosFaults() > 1 || drawnFaults(s.made) > 0) }

// A Reduction is the result of [Search.Minimize].
type Reduction struct {
	Minimized bool // the rest would only shorten the run
	Settled   bool // the run is slow, and has few faults left
}

// Reopen begins an attempt at minimization, even if the time for an earlier one has run out.
func (s *Search) Reopen() { s.expired = false }

// Minimize replaces the plan by smaller plans that fail in the same way, until it finds no more or
// reaches the limit. Where it can, it replaces the faults of Chaos by the steps of a scenario.
func (s *Search) Minimize() Reduction {
	switch {
	case s.opts.Minimal:
		s.listFaults()
	case s.opts.Target.Kind == event.WrongAnswer:
		s.apply(answerPasses...)
	default:
		s.apply(passes...)
	}
	s.settled = s.settled || s.opts.Slow && s.ChaosFaults() < Few
	s.minimized = !s.expired || s.settled || s.isolated()
	return Reduction{Minimized: s.minimized, Settled: s.settled}
}

// Conclude ends that attempt. The search counts as expired only if the run is not minimized.
func (s *Search) Conclude() { s.expired = !s.minimized }

// Refine removes the decisions that have become needless since Minimize.
func (s *Search) Refine() { s.apply(finePasses...) }

func (s *Search) apply(list ...pass) {
	for _, p := range list {
		if p.applies(s) {
			s.countAs(p.name, func() { p.run(s) })
		}
	}
}

// A tally counts the work of the passes with one name.
type tally struct {
	name      string
	reruns    int
	successes int // the reruns that the search has adopted
}

// countAs calls f, and counts its work under a name. Where calls nest, the innermost name counts.
func (s *Search) countAs(name string, f func()) {
	i := slices.IndexFunc(s.tallies, func(t tally) bool { return t.name == name })
	if i < 0 {
		i = len(s.tallies)
		s.tallies = append(s.tallies, tally{name: name})
	}
	outer := s.current
	s.current = tally{}
	f()
	s.tallies[i].reruns += s.current.reruns
	s.tallies[i].successes += s.current.successes
	s.current = outer
}

// Statistics returns a line with the size of the run before and after minimization, and the
// successes and reruns of each pass.
func (s *Search) Statistics() string {
	total := 0
	each := ""
	for _, t := range s.tallies {
		total += t.reruns
		if t.reruns+t.successes > 0 {
			each += fmt.Sprintf(" %s=%d/%d", t.name, t.successes, t.reruns)
		}
	}
	faults := len(Of(sched.ChooseFault, s.opts.Target.Decisions))
	return fmt.Sprintf("faults=%d->%d others=%d->%d reruns=%d%s",
		faults, s.ChaosFaults(), Size(s.opts.Target.Decisions)-faults, Size(s.made)-s.ChaosFaults(), total, each)
}
