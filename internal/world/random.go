package world

import (
	"fmt"
	"math/rand/v2"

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

func (w *World) Rand() *rand.Rand {
	w.in()
	return w.random.shared
}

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

func (w *World) Repeat(n int, op func(i int)) {
	w.in()
	who := "the test's"
	if p := sched.CurrentProcess(); p.ID() != 0 {
		who = p.Name() + "'s"
	}
	work := w.sw.Workload("repeat")
	loop := operations{key: work.Uint64(), who: who}
	was := work.From(0)
	defer work.From(was)
	for i := range n {
		sched.Enter()
		draw := w.sw.Stream("operation").On(sched.ChooseOperation, loop, uint64(i)).Uint64()
		sched.Leave()
		if draw == 0 {
			continue // the calm choice: see trial.Plan
		}
		work.From(draw) // an operation's numbers begin where no other's do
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
