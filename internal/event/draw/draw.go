// Package draw records and replaces the random numbers that a test draws from World.Rand and
// World.Stream. They are the inputs of a run.
//
// The seed keys a number by the goroutine that draws it and by the count of its earlier draws. A fault
// can change both, so a rerun may hold the numbers of a [Site] fixed through a [Dealer].
package draw

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
)

// A Draw is a number that a test has drawn.
type Draw struct {
	hook.Input
	*Origin
	Seeded    uint64 // the value that the seed gives to it
	Owner     uint64 // identifies the goroutine by its ancestry, and the operation of World.Repeat
	Goroutine uint32 // by its number in the run
	Host      string
	At        time.Duration
}

// A Dealer returns the value that a draw gets. It is called in kernel context.
type Dealer func(Draw) uint64

// Changes returns the inputs that a plan needs in order to repeat some draws.
func Changes(list []Draw) []hook.Input {
	var inputs []hook.Input
	for _, d := range list {
		if d.Value != d.Seeded {
			inputs = append(inputs, d.Input)
		}
	}
	return inputs
}

// Call returns the call that has made the draw with its result, such as "IntN(20) = 13".
func (d Draw) Call() string {
	r := rand.New(constant(d.Value)) //nolint:gosec // it only converts the value
	switch d.Method {
	case "Perm", "Shuffle":
		return fmt.Sprintf("%d of %d in %s", d.Value, d.Bound, d.Method)
	case "Float64":
		return fmt.Sprintf("Float64() = %.3g", r.Float64())
	case "Float32":
		return fmt.Sprintf("Float32() = %.3g", r.Float32())
	case "Int", "Int64":
		return fmt.Sprintf("%s() = %d", d.Method, r.Int64())
	case "Int32":
		return fmt.Sprintf("Int32() = %d", r.Int32())
	case "Uint32":
		return fmt.Sprintf("Uint32() = %d", r.Uint32())
	case "Uint", "Uint64":
		return fmt.Sprintf("%s() = %d", d.Method, d.Value)
	}
	if d.Bound == 0 {
		return "a particular " + d.Method + "()"
	}
	return fmt.Sprintf("%s(%d) = %d", d.Method, d.Bound, d.Value)
}

// A constant is a source with only one number.
type constant uint64

func (c constant) Uint64() uint64 { return uint64(c) }
