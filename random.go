package dst

import (
	"fmt"
	"math/rand/v2"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simrand"
)

// randomness holds the test's own random numbers.
type randomness struct {
	shared  *rand.Rand            // from which each goroutine draws its own
	streams map[string]*rand.Rand // by name
	inputs  *inputs               // nil unless the run records or replaces draws
}

func (r *randomness) init(w *World) {
	r.inputs = newInputs(w)
	r.shared = r.inputs.watch(rand.New(w.sw.Workload("work"))) //nolint:gosec // it follows from the seed
}

// Rand returns the random numbers of the test's own workload. They follow from
// the seed, and each goroutine of the world draws its own: a client that makes one
// request less changes nothing for the others.
func (w *World) Rand() *rand.Rand {
	w.in()
	return w.random.shared
}

// Stream returns random numbers of the test's own, as [World.Rand] does, under a
// name: a draw from one stream moves no other, so that a decision added to the test's
// faults, say, leaves its workload as it was. The same name gives the same stream.
func (w *World) Stream(name string) *rand.Rand {
	w.in()
	sched.Enter()
	defer sched.Leave()
	r := w.random.streams[name]
	if r == nil {
		r = simrand.FromStream(w.sw.Stream("test " + name)) // none of the simulator's own
		r = w.random.inputs.watch(r)
		if w.random.streams == nil {
			w.random.streams = map[string]*rand.Rand{}
		}
		w.random.streams[name] = r
	}
	return r
}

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
