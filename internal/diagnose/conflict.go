package diagnose

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// instant bounds the virtual time that a goroutine takes without blocking.
const instant = time.Millisecond

// A delay is a time in which one goroutine did not run, although others of its host did.
type delay struct {
	host     string
	late     uint32
	stack    []event.Frame // of the late goroutine
	rivals   []uint32      // the goroutines that can matter; nil if all can
	decider  event.Frame   // the line of the rival that has to run first, if known
	from, to time.Duration
	accesses []event.SharedAccess // of the host, around the delay
}

// A conflict is an object that another goroutine used during a delay, and the late one next to it.
type conflict struct {
	own, rival *event.SharedAccess
	index      int  // of rival
	after      bool // own follows rival
	changed    bool // the earlier of the two has changed an atomic variable
	distance   int  // of own from the delay, in accesses of the late goroutine
}

func (c *conflict) String() string {
	verbs := map[sched.Access]string{
		sched.AccessAtomic: "used an atomic variable or a sync object", sched.AccessWait: "waited on a sync object", sched.AccessLock: "requested a lock",
		sched.AccessSend: "sent on or closed a channel", sched.AccessReceive: "waited on a channel",
	}
	verb, own := verbs[c.rival.Kind], "had used it"
	switch {
	case c.after && c.changed:
		verb = "changed an atomic variable"
		own = "then used it"
	case c.after:
		own = "then used it"
	case c.changed:
		own = "had changed it"
	}
	return fmt.Sprintf("goroutine %d %s in %s; the late one %s in %s", c.rival.Go, verb, placeOf(c.rival.Stack), own, placeOf(c.own.Stack))
}

// conflict returns the likeliest conflict of a delay, or nil.
func (d *delay) conflict() (best *conflict) {
	const nearby = 64
	changes := d.changes()
	var before, after []int
	rivals := map[uintptr][]int{}
	for i, a := range d.accesses {
		switch {
		case a.Read != nil || len(a.Stack) == 0:
		case a.Go == d.late && a.At <= d.from && len(rivals) == 0:
			before = append(before, i)
		case a.Go == d.late:
			after = append(after, i)
		case d.isRival(&a):
			rivals[a.Object] = append(rivals[a.Object], i)
		}
	}
	slices.Reverse(before)

	for _, side := range [][]int{after, before} {
		for distance, i := range side[:min(len(side), nearby)] {
			own := &d.accesses[i]
			for _, j := range rivals[own.Object] {
				c := &conflict{own: own, rival: &d.accesses[j], index: j, after: i > j, changed: changes[min(i, j)], distance: distance}
				onlyReads := c.mayOnlyRead() && !changes[i] && !changes[j]
				if (onlyReads || c.isSymmetric()) && c.rival.Stack[0] != d.decider {
					continue
				}
				if best == nil || slices.Compare(d.rank(c), d.rank(best)) < 0 {
					best = c
				}
			}
		}
	}
	return best
}

// isSymmetric reports whether both sides are at the same line, as in a counter or a getter. A function
// that only locks counts as a part of its caller.
func (c *conflict) isSymmetric() bool {
	site := func(stack []event.Frame) event.Frame {
		for len(stack) > 1 && strings.HasSuffix(strings.ToLower(stack[0].Function), "lock") {
			stack = stack[1:]
		}
		return stack[0]
	}
	return site(c.own.Stack) == site(c.rival.Stack)
}

// rank is lower for a likelier conflict. Metrics and logs are shared too, but they tend to be in another
// module than the goroutine's own loop.
func (d *delay) rank(c *conflict) []int {
	stack := c.own.Stack
	foreign := !stack[0].InMainModule() && moduleOf(stack[0]) != moduleOf(stack[len(stack)-1])
	decides := c.rival.Stack[0] == d.decider
	return []int{unless(!foreign), unless(!c.isSymmetric()), unless(decides), unless(c.changed), unless(c.after), c.distance}
}

func (d *delay) isRival(a *event.SharedAccess) bool {
	during := d.from <= a.At && a.At <= d.to
	return during && (d.rivals == nil || slices.Contains(d.rivals, a.Go))
}

// mayOnlyRead reports whether both sides may have only read a variable, or waited for the same signal.
func (c *conflict) mayOnlyRead() bool {
	kind := c.own.Kind
	return kind == c.rival.Kind && kind != sched.AccessLock && kind != sched.AccessSend
}

// changes reports for each access to an atomic variable whether the next one finds another value.
func (d *delay) changes() []bool {
	changes := make([]bool, len(d.accesses))
	latest := map[uintptr]int{}
	for i, a := range d.accesses {
		if a.Kind != sched.AccessAtomic || len(a.Stack) == 0 {
			continue
		}
		if previous, ok := latest[a.Object]; ok {
			changes[previous] = d.accesses[previous].Word != a.Word
		}
		latest[a.Object] = i
	}
	return changes
}

// moduleOf returns the directory of a frame's module without its version, or else that of its package.
func moduleOf(f event.Frame) string {
	module, _, _ := strings.Cut(path.Dir(f.File), "@v")
	return module
}
