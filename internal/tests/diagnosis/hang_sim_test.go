//go:build dst

package diagnosis

import (
	"errors"
	"net"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
)

func init() {
	add("lock order", scenario{want: []string{"of a is deadlocked on sync.Mutex.Lock in …(@inner)…acquired the lock at @outer"}, body: func(w *dst.World) {
		var left, right sync.Mutex
		both := func(first, second *sync.Mutex) {
			first.Lock() // @outer
			defer first.Unlock()
			time.Sleep(time.Millisecond)
			second.Lock() // @inner
			defer second.Unlock()
		}
		w.Host("a").Go(func() { both(&left, &right) })
		w.Host("a").Go(func() { both(&right, &left) })
		w.Eventually("done", time.Second, func() error { return errors.New("not yet") })
	}})
	add("killed with a lock", scenario{want: []string{"a crashed …A goroutine is left blocked in ", "of the test is deadlocked …acquired the lock at @victim and was killed with its process"}, body: func(w *dst.World) {
		var mu sync.Mutex
		h := w.Host("a", func() error {
			mu.Lock() // @victim
			defer mu.Unlock()
			time.Sleep(time.Minute)
			return nil
		})
		time.Sleep(time.Second)
		h.Crash()
		mu.Lock()
	}})
	add("returned with a lock", scenario{want: []string{"acquired the lock at @leak and exited"}, body: func(w *dst.World) {
		var mu sync.RWMutex
		w.Host("a").Do(func() { mu.RLock() }) // @leak
		mu.Lock()
	}})
	add("a lock is handed over", scenario{not: []string{"deadlocked", "It fails while"}, body: func(w *dst.World) {
		var mu sync.Mutex
		w.Host("a").Do(func() { mu.Lock() })
		w.Host("a").Go(func() { mu.Lock() })
		time.AfterFunc(time.Second, mu.Unlock)
		time.Sleep(time.Millisecond)
		w.Failf("unrelated")
	}})
	add("no sender", scenario{want: []string{"blocked on chan receive in …(@receive); the other goroutines that used the channel have exited"}, body: func(w *dst.World) {
		results := make(chan int)
		w.Host("a").Go(func() { results <- 1 })
		<-results
		<-results // @receive
	}})
	add("WaitGroup", scenario{want: []string{"blocked on sync.WaitGroup.Wait in …(@wait); the counter is 1"}, body: func(w *dst.World) {
		var wg sync.WaitGroup
		wg.Add(2)
		w.Host("a").Go(wg.Done)
		wg.Wait() // @wait
	}})
	add("read without a deadline", scenario{not: []string{"of server is"}, want: []string{"It fails while goroutine … of client is blocked on read…(@read) for 1m0s"}, body: func(w *dst.World) {
		w.Host("server", func() error {
			for l := must(net.Listen("tcp", ":80")); ; {
				must(l.Accept())
			}
		})
		time.Sleep(time.Second)
		w.Host("client").Go(func() {
			must(must(net.Dial("tcp", "server:80")).Read(make([]byte, 1))) // @read
		})
		time.Sleep(time.Minute)
		childTest.Fatal("no result")
	}})
}

// A queue hands out work through a condition variable, a channel and a select.
type queue struct {
	cond           *sync.Cond
	jobs, requests chan int
}

func (q *queue) onCond() {
	for q.cond.L.Lock(); ; {
		q.cond.Wait() // @cond
	}
}

func (q *queue) onChannel() {
	for range q.jobs {
	}
}

func (q *queue) onSelect() {
	for stop := make(chan int); ; {
		select {
		case <-q.requests:
		case <-stop:
		}
	}
}

// serve gives a host workers, which get work after each pause until there are no more pauses.
func serve(w *dst.World, pauses ...time.Duration) {
	w.Host("server", func() error {
		q := &queue{sync.NewCond(new(sync.Mutex)), make(chan int), make(chan int)}
		for range 12 {
			go q.onCond()
		}
		go q.onChannel()
		go q.onSelect()
		for _, pause := range pauses {
			time.Sleep(pause)
			q.cond.Signal()
			q.jobs <- 1
			q.requests <- 1
		}
		select {}
	})
}

func init() {
	const stuck = "It fails while goroutine … of server is blocked on sync.Cond.Wait in …(@cond)"
	every := func(d time.Duration, n int) []time.Duration { return slices.Repeat([]time.Duration{d}, n) }
	never := func(w *dst.World) {
		w.Eventually("it has a result", time.Minute, func() error { return errors.New("none") })
	}
	add("idle workers", scenario{want: []string{"No other cause was found"}, not: []string{"is blocked"}, body: func(w *dst.World) {
		serve(w, every(7*time.Second, 100)...)
		never(w)
	}})
	add("idle on a ticker", scenario{want: []string{"No other cause was found"}, not: []string{"is blocked"}, body: func(w *dst.World) {
		w.Host("server", func() error {
			for range time.Tick(25 * time.Second) {
			}
			return nil
		})
		time.Sleep(time.Minute)
		w.Failf("unrelated")
	}})
	add("a stuck goroutine beside idle ones", scenario{want: []string{"It fails while goroutine … of client is blocked on chan send in …(@send)"}, not: []string{"of server is"}, body: func(w *dst.World) {
		serve(w, every(7*time.Second, 100)...)
		w.Host("client", func() error {
			make(chan int) <- 1 // @send
			return nil
		})
		never(w)
	}})
	add("workers are never woken", scenario{want: []string{stuck}, body: func(w *dst.World) {
		serve(w)
		never(w)
	}})
	const rests = "observed: goroutine … of server is blocked on …; earlier waits there ended, so it may be idle"
	add("work ceases", scenario{want: []string{rests}, not: []string{"It fails while"}, body: func(w *dst.World) {
		serve(w, every(time.Second, 15)...)
		never(w)
	}})
	add("work ceases at once", scenario{want: []string{rests}, not: []string{"It fails while"}, body: func(w *dst.World) {
		serve(w, every(5*time.Millisecond, 5)...)
		never(w)
	}})
	add("never woken beside workers without work", scenario{want: []string{"observed: goroutine … of client is blocked on chan receive in …(@ack)"}, not: []string{"It fails while"}, body: func(w *dst.World) {
		serve(w, every(time.Second, 5)...)
		w.Host("client", func() error {
			go func() { <-make(chan int) }() // @ack
			select {}
		})
		never(w)
	}})
	add("lost wakeup", scenario{want: []string{"A goroutine is left blocked in …(@lost)"}, not: []string{"may be idle"}, body: func(w *dst.World) {
		var pending atomic.Int32
		cond := sync.NewCond(new(sync.Mutex))
		w.Host("server", func() error {
			go func() {
				for cond.L.Lock(); ; pending.Add(-1) {
					for pending.Load() == 0 {
						runtime.Gosched()
						cond.Wait() // @lost
					}
				}
			}()
			for range 3 {
				time.Sleep(time.Second)
				for range 2 {
					pending.Add(1) // without the lock
					cond.Signal()
					runtime.Gosched()
				}
			}
			select {}
		})
		time.Sleep(5 * time.Second)
		w.Eventually("all is done", time.Minute, func() error {
			if pending.Load() > 0 {
				return errors.New("a job is left")
			}
			return nil
		})
	}})
	add("work ceases after a long rest", scenario{want: []string{rests}, not: []string{"It fails while"}, body: func(w *dst.World) {
		serve(w, 5*time.Minute)
		time.Sleep(5 * time.Minute)
		never(w)
	}})
}
