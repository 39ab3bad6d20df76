package harness

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/sched"
)

// freshRuns is the number of new processes in a comparison. Two often agree by chance.
const freshRuns = 3

// A tracedRun is a run whose steps are recorded. Its verdict counts as a last step, since runs with
// the same steps may still end differently.
type tracedRun struct{ *trial.Outcome }

// trace reruns an input, and records its steps.
func (rn *runner) trace(seed uint64, in trial.Input) tracedRun {
	return tracedRun{Outcome: rn.observe(seed, trial.Request{Input: in, Record: trial.Record{Trace: true}})}
}

// step returns the text of a step, and its stack if it has one.
func (r tracedRun) step(i int) (text string, stack []uintptr) {
	switch {
	case i < len(r.Trace().Steps):
		return r.Trace().Step(i)
	case r.Failed():
		return "the run ended, and failed: " + cause.Summary(r.Failures[0].Message), nil
	}
	return "the run ended, and passed", nil
}

// digests returns a checksum of each step. They are far cheaper to send to a worker than the steps.
func (r tracedRun) digests() []uint32 {
	digests := make([]uint32, len(r.Trace().Steps)+1)
	for i := range digests {
		text, _ := r.step(i)
		digests[i] = crc32.ChecksumIEEE([]byte(text))
	}
	return digests
}

// place returns the function and line of the program at a step, or "".
func (r tracedRun) place(i int) string {
	_, stack := r.step(i)
	frames := event.ProgramStack(stack)
	if len(frames) == 0 {
		return ""
	}
	return fmt.Sprintf("%s at %v", frames[0].Func(), frames[0])
}

// describe returns the text of a step, with its place if it has one.
func (r tracedRun) describe(i int) string {
	text, _ := r.step(i)
	text = strings.Join(strings.Fields(text), " ") // a trace aligns its columns
	if place := r.place(i); place != "" {
		return text + ", in " + place
	}
	return text
}

// lastTurn returns the index of the last step before i that a goroutine made, or -1.
func (r tracedRun) lastTurn(i int) int {
	for j, step := range slices.Backward(r.Trace().Steps[:i]) {
		if step.G != 0 {
			return j
		}
	}
	return -1
}

// departure says what the run did at its first step that differs. That step is often only a result
// of where the goroutine before it has stopped, which shows when that goroutine runs again.
func (r tracedRun) departure(i int) string {
	last := r.lastTurn(i)
	if last < 0 {
		return r.describe(i)
	}
	steps := r.Trace().Steps
	goroutine := steps[last].G
	later := slices.IndexFunc(steps[i:], func(s sched.Step) bool { return s.G == goroutine })
	if later <= 0 || r.place(i+later) == "" {
		return r.describe(i)
	}
	return fmt.Sprintf("goroutine %d stopped in %s; then %s", goroutine, r.place(i+later), r.describe(i))
}

// compareWith compares the run with the digests of another.
func (r tracedRun) compareWith(other []uint32) *sweep.Result {
	result := &sweep.Result{Run: report.SeedOf(r.Outcome, false)}
	own := r.digests()
	for i := range min(len(own), len(other)) { // the verdict of the shorter run differs from any step
		if own[i] != other[i] {
			result.Difference = sweep.Difference{Index: i, Step: r.departure(i)}
			break
		}
	}
	return result
}

// contrast says where another run, with the given name, departs from this one in the test process.
func (r tracedRun) contrast(name string, d sweep.Difference) string {
	lines := []string{fmt.Sprintf("two traced runs first differ at step %d", d.Index)}
	add := func(label, step string) { lines = append(lines, fmt.Sprintf("%-13s %s", label+":", step)) }
	if last := r.lastTurn(d.Index); last >= 0 {
		add("both, before", r.describe(last))
	}
	add("test process", r.departure(d.Index))
	add(name, d.Step)
	return strings.Join(lines, "\n    ")
}

// compareRuns traces further runs of an input that has not repeated, and says where they first differ.
//
//dst:ignore wallclock outside of worlds
func (rn *runner) compareRuns(seed uint64, in trial.Input) string {
	const noTime = "there was no time to compare traced runs; -dst.check does"
	const slowdown = 20 // for all runs together, which tracing makes slower
	in.Timeout = min(time.Minute+slowdown*rn.longest, rn.timeLeft()/4)
	if in.Timeout < rn.longest+time.Second {
		return noTime
	}
	deadline := time.Now().Add(in.Timeout)
	local := rn.trace(seed, in)
	if local.Abandoned {
		return noTime
	}
	digests := local.digests()
	var fresh []*sweep.Result
	for range freshRuns {
		result := rn.pool.CompareFresh(seed, in, digests, deadline)
		if result == nil {
			break
		}
		fresh = append(fresh, result)
	}
	if len(fresh) > 0 {
		return explainFresh(local, fresh)
	}
	second := rn.trace(seed, in)
	if second.Abandoned {
		return noTime
	}
	if result := second.compareWith(digests); differs(result) {
		return local.contrast("its next run", result.Difference)
	}
	return "2 traced runs did not differ; none of them was the first in a process, since no worker was available"
}

func differs(r *sweep.Result) bool { return r.Difference != sweep.Difference{} }

// explainFresh says how runs in new processes compare with one in this process, and with each other.
func explainFresh(local tracedRun, fresh []*sweep.Result) string {
	agree, failed := true, 0
	for _, r := range fresh {
		if r.Difference != fresh[0].Difference || r.Run.Fingerprint != fresh[0].Run.Fingerprint {
			agree = false
		}
		if r.Run.Verdict == report.Failed {
			failed++
		}
	}
	verdicts := fmt.Sprintf("%d of %d failed", failed, len(fresh))
	i := slices.IndexFunc(fresh, differs)
	if i < 0 {
		const format = "%d traced runs did not differ, so the place is unknown; all but one were in new processes (%s)"
		return fmt.Sprintf(format, 1+len(fresh), verdicts)
	}
	contrast := local.contrast("new process", fresh[i].Difference)
	switch {
	case len(fresh) == 1:
		return contrast
	case agree:
		return contrast + "\n    runs in new processes agree (" + verdicts + "), so the likely reason is " +
			"state that an earlier run left: a filled cache, or else other addresses"
	}
	return contrast + "\n    runs differ even between new processes (" + verdicts + "), so the likely reason is " +
		"an address used as a number (see dstvet -sim -test -tags dst), or the real environment"
}
