package selftest

import (
	crand "crypto/rand"
	"fmt"
	"hash/maphash"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"

	"selftest/state"
)

func TestIsolation(t *testing.T) {
	shared := state.Errors()
	dst.Run(t, func(w *dst.World) {
		claim := func() {
			if err := state.Claim(); err != nil {
				w.Fatalf("%v", err)
			}
			if !slices.Equal(state.Errors(), shared) {
				w.Fatalf("a process has initialized the shared error values again")
			}
			if err := dst.Main("./program")(); err != nil {
				w.Fatalf("program: %v", err)
			}
		}
		a, b := w.Host("a"), w.Host("b")
		a.Do(claim)
		b.Do(claim)
		a.Crash()
		a.Boot(nil)
		a.Do(claim)
	})
}

// sources are what differs between real runs.
var sources = map[string]func() string{
	"time":        func() string { return time.Now().String() },
	"math/rand":   func() string { return fmt.Sprint(rand.Int()) },
	"crypto/rand": crand.Text,
	"maphash":     func() string { return fmt.Sprint(maphash.String(maphash.MakeSeed(), "text")) },
	"maps": func() string {
		numbers, pointers := map[int]int{}, map[*int]int{}
		for i := range 50 {
			numbers[i] = i
			pointers[&i] = i
		}
		return fmt.Sprint(slices.Collect(maps.Values(numbers)), slices.Collect(maps.Values(pointers)))
	},
	"select": func() (order string) {
		closed := make(chan int)
		close(closed)
		for range 20 {
			select {
			case <-closed:
				order += "a"
			case <-closed:
				order += "b"
			}
		}
		return order
	},
	"goroutines": func() string { return race(func() error { return nil }) },
	"timers":     func() string { return race(func() error { <-time.After(time.Hour); return nil }) },
	"network": func() string {
		return race(func() error {
			response, err := http.Get("http://server/")
			if err != nil {
				return err
			}
			defer response.Body.Close()
			_, err = io.ReadAll(response.Body)
			return err
		})
	},
}

// race returns the order in which concurrent calls end.
func race(f func() error) (order string) {
	var mu sync.Mutex
	var group sync.WaitGroup
	for i := range 8 {
		group.Go(func() {
			if err := f(); err != nil {
				panic(err)
			}
			mu.Lock()
			defer mu.Unlock()
			order += fmt.Sprint(i)
		})
	}
	group.Wait()
	return order
}

// Each source must follow the seed. A trace lacks most values, so they are saved for the next process.
func TestDeterminism(t *testing.T) {
	seen := map[string][]string{}
	dst.Run(t, func(w *dst.World) {
		w.Host("server", func() error { return http.ListenAndServe(":80", http.FileServer(http.Dir("/etc"))) }).WaitTCP(80)
		w.Host("client").Do(func() {
			for _, name := range slices.Sorted(maps.Keys(sources)) {
				value := sources[name]()
				seen[name] = append(seen[name], value)
			}
		})
	}, dst.Seeds(100))
	for i, name := range slices.Sorted(maps.Keys(seen)) {
		values := fmt.Append(nil, seen[name])
		file := fmt.Sprint("source", i)
		if earlier, err := os.ReadFile(file); err == nil && !slices.Equal(earlier, values) {
			t.Errorf("runs are not deterministic: two processes differ in %s", name)
		}
		if err := os.WriteFile(file, values, 0o600); err != nil {
			t.Fatal(err)
		}
		if len(slices.Compact(seen[name])) == 1 {
			t.Errorf("the seed has no effect on %s", name)
		}
	}
}
