package dst

import (
	"fmt"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/sched"
)

// Repeat calls op n times, with 0 to n-1: the operations of a client, say. It is a loop that
// the toolkit knows: when the test fails it looks for the operations that the failure needs,
// and leaves out the others. So what [World.Rand] gives within an operation follows from its
// number, and not from those before it.
func (w *World) Repeat(n int, op func(i int)) {
	w.in()
	who := "the test's"
	if p := sched.CurrentProcess(); p.ID() != 0 {
		who = p.Name() + "'s"
	}
	loop := operations{key: w.sw.Workload("repeat").Uint64(), who: who}
	workFrom := hook.Of(w.sw).WorkFrom
	was := workFrom(0)
	defer workFrom(was)
	for i := range n {
		sched.Enter()
		draw := w.sw.Stream("operation").On(sched.ChooseOperation, loop, uint64(i)).Uint64()
		sched.Leave()
		if draw == 0 {
			continue // the calm choice: see sched.Plan
		}
		workFrom(draw) // an operation's numbers begin where no other's do
		op(i)
	}
}

// operations are what a call of Repeat calls.
type operations struct {
	key uint64 // of the goroutine, and of the call
	who string
}

func (o operations) Key() uint64    { return o.key }
func (o operations) String() string { return fmt.Sprintf("%s operation", o.who) }
