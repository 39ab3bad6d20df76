// Package draw records and replaces the random numbers that a test draws from World.Rand and
// World.Stream. They are the inputs of a run.
//
// The seed keys a number by the goroutine that draws it and by the count of its earlier draws. A fault
// can change both, so a rerun may hold the numbers of a [Site] fixed through a [Dealer].
package draw

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// An Input is a number that a test gets from World.Rand or World.Stream. A plan lists the inputs that
// differ from those of the seed.
type Input struct {
	Key   uint64 // the random bits that the seed gives to the draw, which identify it
	Bound uint64 // the number of choices, or 0 if Value is any 64 bits
	Value uint64
}

// A Draw is a number that a test has drawn.
type Draw struct {
	Input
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
func Changes(list []Draw) []Input {
	var inputs []Input
	for _, d := range list {
		if d.Value != d.Seeded {
			inputs = append(inputs, d.Input)
		}
	}
	return inputs
}

// Describe returns the call that has made some draws of one site with its results, such as "IntN(20) = 13".
func Describe(draws []Draw) string {
	first := draws[0]
	var results []string
	for _, d := range draws {
		results = append(results, d.result())
	}
	switch {
	case first.Method == "Perm" || first.Method == "Shuffle":
		return "a particular order from " + first.Method
	case results[0] == "":
		return "a particular " + first.Method + "()"
	case first.Bound == 0:
		return fmt.Sprintf("%s() = %s", first.Method, strings.Join(results, ", "))
	case slices.ContainsFunc(draws, func(d Draw) bool { return d.Bound != first.Bound }):
		return fmt.Sprintf("%s = %s", first.Method, strings.Join(results, ", "))
	}
	return fmt.Sprintf("%s(%d) = %s", first.Method, first.Bound, strings.Join(results, ", "))
}

// result returns what the method has returned for the draw, or "" if that takes more than its value.
func (d Draw) result() string {
	r := rand.New(constant(d.Value)) //nolint:gosec // it only converts the value
	switch d.Method {
	case "Float64":
		return fmt.Sprintf("%.3g", r.Float64())
	case "Float32":
		return fmt.Sprintf("%.3g", r.Float32())
	case "Int", "Int64":
		return fmt.Sprint(r.Int64())
	case "Int32":
		return fmt.Sprint(r.Int32())
	case "Uint32":
		return fmt.Sprint(r.Uint32())
	case "Uint", "Uint64":
		return fmt.Sprint(d.Value)
	}
	if d.Bound == 0 {
		return ""
	}
	return fmt.Sprint(d.Value)
}

// A constant is a source with only one number.
type constant uint64

func (c constant) Uint64() uint64 { return uint64(c) }
