package sched

// A Draw is a random value that a program is about to get. It is the runtime's dstDrawn.
type Draw struct {
	Value     uint64 // for random bytes, the key from which they follow
	Goroutine uint64 // derived from its ancestry
	Offset    uint32 // for random bytes, their position in the sequence of the key
	Source    DrawSource
}

// A DrawSource says what a draw is for.
type DrawSource uint32

// The sources of draws.
const (
	MapOrder  DrawSource = iota // of an iteration; with the value 0, a small map has the order of insertion
	Number                      // of math/rand, crypto/rand, hash/maphash or a temporary file's name
	Generator                   // the seed that a program gives to a generator of math/rand, which may be constant
)

// A DrawObserver is called in kernel context, on the goroutine that draws. It returns the draw that
// the program gets.
type DrawObserver func(Draw) Draw

// ObserveDraws sets the world's observer of draws. It is called before Run.
func (w *World) ObserveDraws(o DrawObserver) { w.rt.drew = o }
