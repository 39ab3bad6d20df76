package hunt

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/sched"
)

// A Test holds the results of a top-level test.
type Test struct {
	pkg     *pkg
	name    string
	pattern string // of -run, for this test and its selected subtests

	ran, passed, leaksChecked uint64 // seeds
	failures, leaks, inGroup  []*tally

	lost     string // why it did not run under all seeds
	over     bool
	survived bool // some seed did not end its process
	stuck    int  // rounds in which no seed ended
}

// A tally collects the seeds under which a test fails for one cause.
type tally struct {
	ci.Occurrence
	cause       string
	fingerprint uint64 // of the first seed
	reproduced  bool
}

var number = regexp.MustCompile(`0x[0-9a-f]+|\d+`)

// cause returns the key by which failures are grouped: the place, or the message without numbers.
// Baselines depend on it, so it cannot be [event.Failure.Key].
func cause(f *event.Failure) string {
	if namesPlace(f) {
		return f.Place.String() + ": "
	}
	return number.ReplaceAllString(f.Message, "#")
}

// namesPlace reports whether a failure's message starts with its place. That of a hang does not.
func namesPlace(f *event.Failure) bool { return strings.HasPrefix(f.Message, f.Place.String()+": ") }

// count adds a seed to the tally of a failure's cause in one of the test's lists.
func (t *Test) count(list *[]*tally, s *seed, f *event.Failure) *tally {
	c := find(*list, f)
	if c == nil {
		c = &tally{cause: cause(f), fingerprint: s.fingerprint}
		c.Schedule = sched.New(s.number).Strategy()
		c.Report = report.Report{
			Package: t.pkg.ImportPath, Test: t.name, Seed: s.number, Failures: []event.Failure{*f},
			Rerun: t.pkg.rerun(t.request(), s.number),
		}
		*list = append(*list, c)
	}
	if c.Failed == 0 || c.Seeds[c.Failed-1] != s.number { // several goroutines may leak on one line
		c.Seeds, c.Failed, c.Gaps = append(c.Seeds, s.number), c.Failed+1, merge(c.Gaps, s.gaps)
	}
	return c
}

// find returns the tally of a failure's cause, or nil.
func find(list []*tally, f *event.Failure) *tally {
	key := cause(f)
	if i := slices.IndexFunc(list, func(c *tally) bool { return c.cause == key }); i >= 0 {
		return list[i]
	}
	return nil
}

// merge returns the sorted union of two lists.
func merge(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

func (t *Test) request() wire.Request { return wire.Request{Test: t.name, Pattern: t.pattern} }

// add records the result of the next seed.
func (t *Test) add(s *seed) {
	t.ran++
	if s.failure != nil {
		t.count(&t.failures, s, s.failure)
	} else if s.verdict == report.Passed {
		t.passed++
	}
	if s.LeaksChecked {
		t.leaksChecked++
	}
	for _, leak := range s.Leaks {
		t.count(&t.leaks, s, &leak)
	}
}

const (
	patience  = 2 // rounds that a test may have without finishing a seed
	replays   = 3 // seeds of each cause that are run again, at most
	outOfTime = "out of time (see -time)"
)

// round runs the test's next seeds up to to, for as long as limit. Its final seed is last.
func (t *Test) round(ctx context.Context, to, last uint64, limit time.Duration) {
	if ctx.Err() != nil || t.ran >= to {
		return
	}
	turn, cancel := context.WithTimeout(ctx, limit) //dst:ignore wallclock a command, outside of worlds
	defer cancel()
	seeds, err := t.pkg.run(turn, t.request(), t.ran+1, to)
	for _, s := range seeds {
		t.add(s)
		t.survived = t.survived || s.failure == nil || !s.final
	}
	switch {
	case err == nil:
		// A crash or an exhausted resource limit ends the process and may take gigabytes. If every
		// seed so far has done that, more of them would only load the machine.
		t.over = !t.survived || t.ran == last
	case !timedOut(err):
		t.lost, t.over = err.Error(), true
	case len(seeds) == 0 && ctx.Err() == nil:
		if t.stuck++; t.stuck > patience {
			t.lost, t.over = fmt.Sprintf("a seed takes more than %v", limit.Round(time.Second)), true
		}
	}
}

func timedOut(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}

// confirm runs failing seeds again, to check that the seed decides the failure.
func (t *Test) confirm(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, longest) //dst:ignore wallclock a command, outside of worlds
	defer cancel()
	for _, c := range t.failures {
		for i := 0; i < min(c.Failed, replays) && !c.reproduced; i++ {
			var err error
			if c.reproduced, err = t.pkg.reproduces(ctx, t.request(), c.Seeds[i], &c.Failures[0]); err != nil {
				t.lost = fmt.Sprintf("cannot run seed %d again: %v", c.Seeds[i], err)
				return
			}
		}
	}
}

// diagnose diagnoses the first seed of each cause. If it cannot, the finding stands without.
func (t *Test) diagnose(ctx context.Context, budget time.Duration) {
	env := fmt.Sprint("DST_SHRINK=", budget/time.Duration(len(t.failures)))
	for _, c := range t.failures {
		switch again, err := t.pkg.run(ctx, t.request(), c.Seed, c.Seed, env); {
		case err != nil:
		case again[0].fingerprint != c.fingerprint:
			c.Notes = []string{"Runs of this seed differ, so the rerun may pass. Look for iteration over a map with pointer keys (dstvet -sim)."}
		default:
			c.Diagnosis = again[0].diagnosis
		}
	}
}
