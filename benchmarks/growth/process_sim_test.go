//go:build dst

package main

import (
	"log"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// All goroutines become runnable at once, and contend for one lock.
func TestGoroutines(t *testing.T) {
	runOnHost(t, func() {
		var (
			wg    sync.WaitGroup
			mu    sync.Mutex
			count int
		)
		start := make(chan struct{})
		for range *size {
			wg.Go(func() {
				<-start
				mu.Lock()
				defer mu.Unlock()
				count++
			})
		}
		time.Sleep(time.Second)
		close(start)
		wg.Wait()
	})
}

func TestTimers(t *testing.T) {
	runOnHost(t, func() {
		var wg sync.WaitGroup
		wg.Add(*size)
		for range *size {
			time.AfterFunc(time.Second+rand.N(time.Minute), wg.Done)
		}
		wg.Wait()
	})
}

func TestLogLines(t *testing.T) {
	runOnHost(t, func() {
		for i := range *size {
			log.Printf("handled request %d", i)
			time.Sleep(time.Millisecond)
		}
	})
}

// Five clients write and read three keys, and an oracle checks the history for linearizability.
func TestHistory(t *testing.T) {
	const clients, keys = 5, 3
	pause := func() { time.Sleep(rand.N(10 * time.Millisecond)) }
	run(t, func(w *dst.World) {
		history := oracle.NewMap[int, int]()
		var store [keys]int
		client := func(id int) {
			for value := 1 + id; value <= *size/2; value += clients {
				key := rand.IntN(keys)
				check(history.Put(key, value, func() error {
					pause()
					store[key] = value
					return nil
				}))
				must(history.Get(key, func() (int, error) {
					pause()
					return store[key], nil
				}))
			}
		}
		w.Host("a").Do(func() {
			var wg sync.WaitGroup
			for id := range clients {
				wg.Go(func() { client(id) })
			}
			wg.Wait()
		})
		check(history.Check())
	})
}
