package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/text"
)

// A cause is what failures of a sweep have in common that were found by the same check, at the
// same place.
type cause struct {
	name  event.Key
	text  string // of the first
	first uint64 // seed
	seeds int
}

// count counts the failure of a run among those of its cause.
func (r *runner) count(w *Outcome) {
	name := w.Failures[0].Key()
	i := slices.IndexFunc(r.causes, func(c *cause) bool { return c.name == name })
	if i < 0 {
		i = len(r.causes)
		text, _, _ := strings.Cut(w.Failures[0].Message, "\n")
		r.causes = append(r.causes, &cause{name: name, text: text, first: w.Seed()})
	}
	r.causes[i].seeds++
}

// settled reports whether the run failed as one did whose smallest run is known: there is nothing
// more to learn from it.
func (r *runner) settled(w *Outcome) bool {
	f := r.found[w.Failures[0].Key()]
	return f != nil && f.left <= shrink.Few
}

// tellAgain tells of such a failure in a line.
func (r *runner) tellAgain(t *testing.T, w *Outcome) {
	t.Helper()
	r.found[w.Failures[0].Key()].seeds++
	r.say(fmt.Sprintf("seed %d failed at %s in the same way", w.Seed(), text.Seconds(w.Failures[0].At)), t.Log)
	t.Fail()
}

// listedCauses bounds how many causes a summary has.
const listedCauses = 10

// summarize ends a sweep with what went wrong, and how often: each failure was told when it
// came, which may be far above.
func (r *runner) summarize(t *testing.T) {
	t.Helper()
	ran := count(r.sweep.seeds) - count(r.sweep.left())
	if len(r.causes) == 0 || ran < 2 {
		return
	}
	slices.SortStableFunc(r.causes, func(a, b *cause) int { return cmp.Compare(b.seeds, a.seeds) })
	var b strings.Builder
	fmt.Fprintf(&b, "%d of %d seeds failed:", len(r.sweep.failed), ran)
	for i, c := range r.causes {
		if i == listedCauses {
			fmt.Fprintf(&b, "\n%d causes more", len(r.causes)-i)
			break
		}
		fmt.Fprintf(&b, "\n%6d, first seed %d: %s", c.seeds, c.first, c.text)
	}
	r.say(b.String(), t.Log)
}

// plural returns a count with its noun: "1 seed", "2 seeds".
func plural(n uint64, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
