package sweep

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// defaultShrinking is for how long a test's failures are made smaller.
const defaultShrinking = 10 * time.Second

// shrinkingTime returns for how long that was asked for.
func shrinkingTime() (time.Duration, error) {
	text, source := shrinking.value()
	if text == "" {
		return defaultShrinking, nil
	}
	if text == "0" {
		return 0, nil
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return 0, fmt.Errorf("%s: expected a duration such as 30s, or 0 to leave failures as they are", source)
	}
	return d, nil
}

// places are what tells in a failure where it was found.
var places = regexp.MustCompile(`[\w.-]+\.go:\d+`)

// kinds are what a failure's text begins with, if that is words and a colon: "two leaders: n3 and …".
var kinds = regexp.MustCompile(`^[\w.-]+\.go:\d+: (\pL{4,}(?: \pL+)*)(?:: |$|\n)`)

// numbers differ between failures that are the same but for what they are about.
var numbers = regexp.MustCompile(`(0x)?[0-9a-f]*[0-9][0-9a-f]*`)

// cause is what two failures share if the same check failed at the same place.
func (f *Failure) cause() string {
	if name, _, ok := strings.Cut(f.Text, " does not hold: "); ok {
		return name // a check of Always, which has a name
	}
	text, _, _ := strings.Cut(f.Text, "\n")
	if place := places.FindString(f.Text); place != "" {
		if m := kinds.FindStringSubmatch(f.Text); m != nil {
			if m[1] == "panic" { // that the test caught: which one, only its text tells
				return place + numbers.ReplaceAllString(strings.TrimPrefix(text, place), "")
			}
			return place + " " + m[1] // a test may report all that it finds at one place
		}
		return place
	}
	var where []string
	for line := range strings.Lines(f.Stack) {
		if place := places.FindString(line); place != "" && !strings.Contains(line, "/src/runtime/") && len(where) < 3 { // what is there is the same for many
			where = append(where, place)
		}
	}
	return numbers.ReplaceAllString(text, "") + strings.Join(where, " ")
}

// A smaller run is what is left of a failing one.
type smaller struct {
	left  int // decisions
	plan  *sched.Plan
	world *Outcome // that followed it
	runs  int
	spent time.Duration
	whole bool // the search ended: without any one of the decisions the run does not fail

	kept    bool
	keepErr error // why it is not
}

// shrink looks for a smaller run that fails as w did, as long as there is time left for it.
// It returns nil if the failure does not come back, which the text says then.
func (r *runner) shrink(t *testing.T, w *Outcome) (*smaller, string) {
	began := time.Now() //dst:ignore wallclock outside of worlds
	more := r.share()
	if !more() {
		return nil, ""
	}
	cause := w.Failures[0].cause()
	var best *Outcome
	try := func(p *sched.Plan) shrink.Result {
		again := r.again(t, w.Seed(), Request{Decisions: true, Plan: p})
		fails := len(again.Failures) > 0 && again.Failures[0].cause() == cause && r.expects(again) == r.expects(w)
		if fails {
			best = again
		}
		return shrink.Result{Fails: fails, Made: again.Decisions(), Steps: again.Steps()}
	}
	first := try(nil)
	if !first.Fails || best.Fingerprint() != w.Fingerprint() {
		return nil, forgetful
	}
	s := shrink.Search{Try: try, More: more}
	plan, _ := s.Run(first)
	small := &smaller{plan: plan, left: s.Size(), world: best, runs: s.Runs + 1, whole: more()}
	r.spend(began)
	small.spent = time.Since(began) //dst:ignore wallclock outside of worlds
	return small, ""
}

// share returns a function that reports whether there is time left for a part of what makes
// failures smaller.
func (r *runner) share() (more func() bool) {
	share := r.spare
	if count(r.sweep.left()) > 1 {
		share /= 3 // other seeds may fail in a simpler way
	}
	end := time.Now().Add(share) //dst:ignore wallclock outside of worlds
	if deadline, ok := r.t.Deadline(); ok {
		if last := deadline.Add(-2*time.Second - 2*r.longest); last.Before(end) {
			end = last
		}
	}
	return func() bool { return time.Now().Before(end) } //dst:ignore wallclock outside of worlds
}

// spend takes what has passed since then from the time that is left.
func (r *runner) spend(since time.Time) {
	r.spare -= time.Since(since) //dst:ignore wallclock outside of worlds
}

// again runs a seed that has run, so that nobody sees it: the test says nothing of it.
func (r *runner) again(t *testing.T, seed uint64, how Request) *Outcome {
	defer r.flags.silence()()
	before := r.flags.Get()
	w, _, _ := r.once(t, seed, how)
	r.flags.forget(before)
	return w
}

// maxSmaller bounds how many failures of a test are made smaller.
const maxSmaller = 3

// found is what failures of one cause have in common.
type found struct {
	seeds   int    // that failed
	left    int    // decisions in the smallest run so far
	saved   *saved // the regression case, or nil
	created bool   // by this sweep
}

// foundAs returns what the failure of a run has in common with those before it, and counts it.
func (r *runner) foundAs(w *Outcome) *found {
	cause := w.Failures[0].cause()
	f := r.found[cause]
	if f == nil {
		if r.found == nil {
			r.found = map[string]*found{}
		}
		f = &found{left: 1 << 30}
		r.found[cause] = f
	}
	f.seeds++
	return f
}

// large reports whether it is worth to look for a smaller run of a failure: some can be made
// much smaller than others that fail in the same way.
func (r *runner) large(f *found) bool { return f.left > shrink.Few && len(r.found) <= maxSmaller }

// smaller looks for a smaller run that fails as w did, and keeps it, unless there is one that is
// as small.
func (r *runner) smaller(t *testing.T, w *Outcome, f *found) (s *smaller, why string) {
	if !r.large(f) && r.failed > fullSeeds {
		return nil, ""
	}
	s, why = r.shrink(t, w)
	if s == nil || s.left >= f.left {
		return s, why // what fails in the same way need not have the same reason
	}
	if f.left = s.left; r.bytes == nil && r.c.Expect == nil { // go saves fuzz inputs itself
		s.keepErr = r.save(t, f, s)
		s.kept = s.keepErr == nil
	}
	return s, ""
}

// drawn returns in which part of the steps the schedule is not calm.
func (s *smaller) drawn() float64 {
	calm, steps := uint64(0), s.world.Steps()
	for _, c := range s.plan.Calm {
		if c[0] < steps {
			calm += min(c[1], steps) - c[0]
		}
	}
	return 1 - float64(calm)/float64(max(steps, 1))
}
