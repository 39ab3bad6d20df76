package sweep

import (
	"io"
	"os"
)

// A queue hands out the places of a list of seeds, each to the first worker that is free. So the seeds that
// have begun have no gaps, and a sweep that ends early wastes none of them.
type queue struct {
	counter *os.File // whose offset is the next place; all processes share it, and seeks are atomic
}

// noPlace is beyond all seeds that one set of workers runs.
const noPlace = 1 << 60

// take returns the next place, or noPlace if the queue has ended.
func (q queue) take() uint64 {
	next, err := q.counter.Seek(1, io.SeekCurrent)
	if err != nil { // the test process then runs the seeds
		return noPlace
	}
	return uint64(min(next-1, noPlace)) //nolint:gosec // it is positive
}

// end makes all further places noPlace.
func (q queue) end() { _, _ = q.counter.Seek(noPlace, io.SeekStart) }
