package oracle

import (
	"cmp"
	"errors"
	"iter"
	"maps"
	"runtime"
	"slices"

	"github.com/dstkit/dst/internal/witness"
	"github.com/dstkit/dst/sched"
)

// register has the calling goroutine's world, if any, look at an oracle when its run is over.
func register(o witness.Oracle) {
	w := witness.Current()
	if w == nil {
		return
	}
	sched.EnterCall()
	defer sched.LeaveCall()
	pcs := make([]uintptr, 6)
	o.Stack = pcs[:runtime.Callers(2, pcs)]
	log := w.Witnessed()
	log.Oracles = append(log.Oracles, o)
}

// newRecorder returns the recorder of a model of linearizability. No later operation can make up for
// a violation of that, since those in progress already count as unknown.
func newRecorder(ask func([]op) iter.Seq[question]) *recorder {
	r := new(recorder)
	register(witness.Oracle{Conclude: func() witness.Conclusion {
		c := witness.Conclusion{Checked: r.asked, Compared: len(r.ops), Informed: slices.ContainsFunc(r.ops, op.informs)}
		returned := r.verdict
		if r.asked && returned == nil {
			_ = r.check(ask) // it sets the verdict
		}
		_, c.Undecided = errors.AsType[*Undecided](r.verdict)
		switch {
		case c.Undecided:
		case returned != nil:
			c.Returned = returned
		default:
			c.Violation = r.verdict
		}
		return c
	}})
	return r
}

// informs reports whether the operation has a result that could contradict others.
func (o op) informs() bool {
	return o.outcome == done && o.kind != write && o.kind != add && o.kind != release
}

// mayRepeat reports whether a consumer has observed effects that it must not observe again.
func (e *Effects[K]) mayRepeat() bool {
	return e.r.asked && e.r.verdict == nil && e.promise&AtMostOnce != 0 && len(e.observed) > 0
}

func (e *Effects[K]) hosts() []string {
	if !e.r.asked { // the run may have ended before the test declared them
		return nil
	}
	return slices.Concat(slices.Sorted(maps.Keys(e.windows)), slices.Sorted(maps.Keys(e.crashWindows)))
}

// violations returns one violation of each kind in the last comparison, in the order of Compare.
func (e *Effects[K]) violations() []error {
	a := e.violated
	if a == nil {
		return nil
	}
	unwanted := a.unwanted()
	list := []error{unwanted}
	if e.promise&AtMostOnce != 0 {
		list = append(list, a.repeated())
	}
	if e.promise&InOrder != 0 && unwanted == nil { // an effect without a request has no order
		list = append(list, a.reordered())
	}
	// The rest of a partial effect is also missing, so these two count as one kind.
	list = append(list, a.incomplete(e.promise))
	return slices.DeleteFunc(list, func(err error) bool { return err == nil })
}

// conclude leaves out missing and partial effects, which the end of the run may have cut off.
func (e *Effects[K]) conclude(w witness.World) witness.Conclusion {
	c := witness.Conclusion{Checked: e.r.asked, Compared: len(e.r.ops), Informed: e.informed, Returned: cmp.Or(e.r.verdict, e.r.compared)}
	if e.r.asked && e.r.verdict == nil && len(e.observed) > 0 {
		c.Violation = e.audit(w, e.observed).lasting(e.promise)
	}
	return c
}
