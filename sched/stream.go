package sched

import (
	"math"
	"math/bits"
)

// A Stream is a named source of random decisions. Streams of one world are
// independent of each other: one more draw from a stream does not change what others draw.
//
// A Stream is a math/rand/v2 Source. Zero is always the harmless choice: a
// decision drawn as zero delivers now, injects no fault, takes the next in line.
// So a decision can be left out of a run by drawing zero for it.
type Stream struct {
	state uint64
	draws uint64
	base  uint64     // the state at the beginning, with which decisions are keyed: see On
	w     *World     // the world that it belongs to, or nil
	log   *decisions // where the current decision is recorded, or nil
	calm  bool       // the draws of the current decision are zero
	mark  uint64     // of the next decision: see Mark
}

// NewStream returns the stream that follows from a seed and some names, such as a kind of
// decision and a host.
func NewStream(seed uint64, names ...string) *Stream {
	h := hashNames(seed, names) // apart, so that this is inlined and a short-lived stream is not allocated
	return &Stream{state: h, base: h}
}

func hashNames(seed uint64, names []string) uint64 {
	h := mix(seed ^ 0x9e3779b97f4a7c15)
	for _, name := range names {
		h = mix(h ^ uint64(len(name))) // so that "ab", "c" and "a", "bc" differ
		for i := 0; i < len(name); i++ {
			h = mix(h ^ uint64(name[i]))
		}
	}
	return h
}

// mix is the wyrand step (W. Yi, "wyhash", public domain): a 64×64→128
// multiplication folded. Package runtime has the same generator: dstMix and dstDraw.
func mix(x uint64) uint64 {
	x += 0xa0761d6478bd642f
	hi, lo := bits.Mul64(x, x^0xe7037ed1a0b428db)
	return hi ^ lo
}

// Uint64 draws 64 random bits.
func (s *Stream) Uint64() uint64 {
	if s.log != nil { // whoever draws makes use of it; Chance does not call this, since it knows the outcome
		s.log.drawn = s.log.drawn || !s.calm
	}
	return s.next()
}

func (s *Stream) next() uint64 {
	s.draws++
	if s.calm {
		return 0
	}
	s.state += 0xa0761d6478bd642f
	hi, lo := bits.Mul64(s.state, s.state^0xe7037ed1a0b428db)
	return hi ^ lo
}

// Draws returns how many draws were made, for tests and reports.
func (s *Stream) Draws() uint64 { return s.draws }

// N draws one of 0 … n-1. It panics if n is not positive.
func (s *Stream) N(n int) int {
	if n <= 0 {
		panic("sched: Stream.N needs a positive n")
	}
	hi, _ := bits.Mul64(s.Uint64(), uint64(n))
	return int(hi)
}

// Int64N draws one of 0 … n-1. It panics if n is not positive.
func (s *Stream) Int64N(n int64) int64 { return int64(s.N(int(n))) }

// Float64 draws from [0, 1).
func (s *Stream) Float64() float64 {
	return float64(s.Uint64()>>11) / (1 << 53)
}

// Chance decides something that happens with probability p. It draws only if
// p lies strictly between 0 and 1: a disabled fault consumes no randomness.
func (s *Stream) Chance(p float64) bool {
	switch {
	case !(p > 0): // also NaN
		return false
	case p >= 1:
		return true
	}
	happens := float64(s.next()>>11)/(1<<53) >= 1-p // not < p: a draw of zero has to mean no
	if happens && s.log != nil {
		s.log.drawn = true
	}
	return happens
}

// Exp draws from the exponential distribution with mean 1.
func (s *Stream) Exp() float64 {
	return -math.Log1p(-s.Float64())
}

// A Workload is a source of random numbers for the test's clients. Each goroutine of the world
// draws numbers of its own: how much one of them draws changes nothing for the others.
type Workload uint64

// Workload returns the workload of that name.
func (w *World) Workload(name string) Workload { return Workload(NewStream(w.seed, name).state) }

// Uint64 makes it a math/rand/v2 Source.
func (l Workload) Uint64() uint64 { return rtWork(uint64(l)) }

// From sets the number of the calling goroutine's next draw, and returns what it was. So an
// operation can draw the same, whatever was drawn before it. It applies to all workloads.
func (Workload) From(n uint64) (was uint64) { return rtWorkFrom(n) }
