package world

import (
	"math/rand/v2"

	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// maxInputs bounds the draws that a run records or deals, since each costs a stack trace.
const maxInputs = 1 << 16

// inputs records and replaces the test's draws, for a rerun or a saved failure. It is used in kernel
// context.
type inputs struct {
	w       *World
	planned map[uint64]draw.Input // by key
	dealer  draw.Dealer           // or nil
	origins draw.Origins
}

// newInputs returns nil for a run that has the numbers of its seed, and does not record them.
func newInputs(w *World) *inputs {
	planned := trial.InputsOf(w.request.Plan)
	if len(planned) == 0 && !w.request.Inputs {
		return nil
	}
	in := &inputs{w: w, planned: map[uint64]draw.Input{}, origins: draw.Origins{}}
	for _, input := range planned {
		in.planned[input.Key] = input
	}
	if w.request.Deal != nil {
		in.dealer = w.request.Deal()
	}
	return in
}

// watch returns a generator whose draws are those of another, unless the run replaces them.
func (in *inputs) watch(seeded *rand.Rand) *rand.Rand {
	if in == nil {
		return seeded
	}
	return rand.New(inputSource{inputs: in, seeded: seeded}) //nolint:gosec // it follows from the seed
}

// replace returns the value that a draw gets in place of the seed's.
func (in *inputs) replace(seeded draw.Input) uint64 {
	sched.EnterCall()
	defer sched.LeaveCall()
	w := in.w
	d := draw.Draw{Input: seeded, Seeded: seeded.Value}
	if planned, ok := in.planned[d.Key]; ok && planned.Bound == d.Bound {
		d.Input = planned
		w.out.HasPlannedInput = true
	}
	if !w.request.Inputs || len(w.out.Inputs) == maxInputs {
		return d.Value
	}
	d.Origin = in.origins.Caller()
	d.Owner = in.owner()
	d.Goroutine = sched.CurrentGoroutine()
	d.Host = hostOf(sched.CurrentProcess()).label()
	d.At = w.sw.Elapsed()
	if in.dealer != nil {
		d.Value = in.dealer(d)
	}
	w.out.Inputs = append(w.out.Inputs, d)
	return d.Value
}

// owner identifies the calling goroutine by its first number. An operation of Repeat counts its draws from
// a random position, whose upper half identifies it.
func (in *inputs) owner() uint64 {
	const work = sched.Workload(0)
	position := work.From(0)
	first := work.Uint64()
	work.From(position)
	return first ^ position>>32
}

// An inputSource passes the draws of a generator through [inputs].
type inputSource struct {
	inputs *inputs
	seeded *rand.Rand
}

func (s inputSource) Uint64() uint64 {
	bits := s.seeded.Uint64()
	return s.inputs.replace(draw.Input{Key: bits, Value: bits})
}

// DstChoose draws one of n choices. In a simulation build, package rand calls it for IntN and the like.
func (s inputSource) DstChoose(n uint64) uint64 {
	bits := &lastBits{source: s.seeded}
	choice := rand.New(bits).Uint64N(n) //nolint:gosec // it follows from the seed
	return s.inputs.replace(draw.Input{Key: bits.last, Bound: n, Value: choice})
}

// A lastBits source remembers its latest number.
type lastBits struct {
	source rand.Source
	last   uint64
}

func (b *lastBits) Uint64() uint64 {
	b.last = b.source.Uint64()
	return b.last
}
