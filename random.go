package dst

import (
	"math/rand/v2"
)

// Rand returns the random numbers of the test's own workload. They follow from
// the seed, and each goroutine of the world draws its own: a client that makes one
// request less changes nothing for the others.
func (w *World) Rand() *rand.Rand { return w.impl().Rand() }

// Stream returns random numbers of the test's own, as [World.Rand] does, under a
// name: a draw from one stream moves no other, so that a decision added to the test's
// faults, say, leaves its workload as it was. The same name gives the same stream.
func (w *World) Stream(name string) *rand.Rand { return w.impl().Stream(name) }

// Repeat calls op n times, with 0 to n-1: the operations of a client, say. It is a loop that
// the toolkit knows: when the test fails it looks for the operations that the failure needs,
// and leaves out the others. So what [World.Rand] gives within an operation follows from its
// number, and not from those before it.
func (w *World) Repeat(n int, op func(i int)) { w.impl().Repeat(n, op) }
