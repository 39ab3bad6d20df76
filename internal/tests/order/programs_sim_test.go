//go:build dst

package order

import (
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
)

// Each program runs on a host and reports whether its result is correct. A comment such as "@send"
// labels a line for the expected diagnosis.

func together(fs ...func()) {
	var all sync.WaitGroup
	for _, f := range fs {
		all.Go(f)
	}
	all.Wait()
}

func closeTwice(*dst.World) bool {
	var closed atomic.Bool
	c := make(chan int)
	stop := func() {
		if !closed.Load() { // @check
			closed.Store(true) // @mark
			close(c)
		}
	}
	together(stop, stop)
	return true
}

func missedWakeUp(*dst.World) bool {
	var ready atomic.Bool
	wake := make(chan int)
	together(func() {
		if !ready.Load() {
			<-wake // @wait
		}
	}, func() {
		ready.Store(true)
		select {
		case wake <- 1: // @wake
		default:
		}
	})
	return true
}

type counter struct{ n atomic.Int64 }

func (c *counter) get() int64  { return c.n.Load() } // @get
func (c *counter) set(n int64) { c.n.Store(n) }      // @set

// lateCheck loses an update in the middle of unrelated work, beside a goroutine that spins.
func lateCheck(*dst.World) bool {
	var c counter
	var work, done atomic.Int64
	busy := func() {
		for range 5 {
			work.Add(1)
		}
	}
	add := func() {
		busy()
		n := c.get() // @read
		c.set(n + 1) // @write
		busy()
		done.Add(1)
	}
	for round := range 20 {
		if together(busy, busy, busy); round == 10 {
			together(add, add, func() {
				for done.Load() < 2 {
					runtime.Gosched()
				}
			})
		}
		time.Sleep(time.Second)
	}
	return c.get() == 2
}

func startOrder(*dst.World) bool {
	var config, other atomic.Int64
	ok := false
	together(func() {
		other.Add(1)
		config.Store(1) // @configure
	}, func() {
		other.Add(1)
		ok = config.Load() == 1 // @use
		other.Add(1)
	})
	return ok
}

func defaultOrder(w *dst.World) bool { return !startOrder(w) }

func wakeOrder(w *dst.World) bool {
	var winner atomic.Int64
	first, second := make(chan int), make(chan int)
	w.Host("b").Go(func() {
		<-first
		winner.CompareAndSwap(0, 1) // @first
	})
	w.Host("c").Go(func() {
		<-second
		winner.CompareAndSwap(0, 2) // @second
	})
	time.Sleep(time.Second)
	close(first)
	close(second)
	time.Sleep(time.Second)
	return winner.Load() == 1
}

func selectCase(*dst.World) bool {
	results, quit, never := make(chan int, 1), make(chan int), make(chan int)
	results <- 1
	close(quit)
	select { // @select
	case <-quit:
		return false
	case never <- 1:
	case <-never:
	case <-results:
	}
	return true
}

func defaultCase(w *dst.World) bool { return !selectCase(w) }

func twoPreemptions(*dst.World) bool {
	var state atomic.Int64
	var before, after int64
	together(func() {
		state.Store(1)
		state.Store(2) // @two
	}, func() {
		before = state.Load() // @before
		after = state.Load()  // @after
	})
	return before != 1 || after != 2
}

// after returns a program whose result is independent of the goroutines that it runs first. Their
// order changes how often it blocks, and with that its time and its random numbers.
func after(result func() bool) func(*dst.World) bool {
	return func(*dst.World) bool {
		c := make(chan int, 4)
		for range cap(c) {
			go func() { c <- 1 }()
			<-c
		}
		return result()
	}
}

func luckyNumber() bool { return rand.N(3) != 0 }

func luckyTime() bool { return time.Now().Nanosecond()%4 != 0 }

func luckyMap() bool {
	for k := range map[int]int{0: 0, 1: 1, 2: 2, 3: 3} {
		return k == 0
	}
	return true
}
