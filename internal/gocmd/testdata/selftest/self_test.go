package selftest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	crand "crypto/rand"
	"flag"
	"fmt"
	"hash/maphash"
	"io"
	"maps"
	oldrand "math/rand"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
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
	"sync.Map": func() (order string) {
		var m sync.Map
		for i := range 50 {
			m.Store(i, i)
			m.Store(&i, i)
		}
		for _, value := range m.Range {
			order += fmt.Sprint(value, " ")
		}
		return order
	},
	"reflect": func() string {
		return fmt.Sprint(reflect.ValueOf(map[string]int{"a": 1, "b": 2, "c": 3, "d": 4}).MapKeys())
	},
	"math/rand v1": func() string { return fmt.Sprint(oldrand.Int()) },
	"os.MkdirTemp": func() string { return fmt.Sprint(os.MkdirTemp("", "")) },
	"crypto/ecdsa": func() string {
		key, err := ecdsa.GenerateKey(elliptic.P256(), crand.Reader)
		if err != nil {
			panic(err)
		}
		return fmt.Sprint(ecdsa.SignASN1(crand.Reader, key, make([]byte, 32)))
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

var values = flag.String("values", os.TempDir(), "the `directory` in which runs save their values")

// Each source must follow the seed. The network comes last, since it uses most of the others.
func TestDeterminism(t *testing.T) {
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		t.Run(name, func(t *testing.T) {
			follows(t, name, func(*dst.World) {}, sources[name])
		})
	}
	t.Run("network", func(t *testing.T) {
		serve := func(w *dst.World) {
			w.Host("server", func() error { return http.ListenAndServe(":80", http.FileServer(http.Dir("/etc"))) }).WaitTCP(80)
		}
		follows(t, "network", serve, func() string { return race(get) })
	})
}

func get() error {
	response, err := http.Get("http://server/")
	if err != nil {
		return err
	}
	defer response.Body.Close()
	_, err = io.ReadAll(response.Body)
	return err
}

// follows checks one source. A trace lacks most values, so they are saved for the next process.
func follows(t *testing.T, name string, setup func(*dst.World), source func() string) {
	const seeds = 100
	seen := map[uint64]string{}
	dst.Run(t, func(w *dst.World) {
		setup(w)
		w.Host("client").Do(func() { seen[w.Seed()] = source() })
	}, dst.Seeds(seeds))
	for _, seed := range slices.Sorted(maps.Keys(seen)) {
		file := filepath.Join(*values, fmt.Sprintf("%x-%d", name, seed))
		earlier, err := os.ReadFile(file)
		if err == nil && string(earlier) != seen[seed] {
			t.Fatalf("runs are not deterministic: two processes differ in %s", name)
		}
		if err := os.WriteFile(file, []byte(seen[seed]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	distinct := slices.Compact(slices.Sorted(maps.Values(seen)))
	if len(seen) == seeds && len(distinct) == 1 {
		t.Errorf("the seed has no effect on %s", name)
	}
}
