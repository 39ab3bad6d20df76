package sweep

import (
	"fmt"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/shrink"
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
	cause := w.Failures[0].Key()
	f := r.found[cause]
	if f == nil {
		if r.found == nil {
			r.found = map[event.Key]*found{}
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
