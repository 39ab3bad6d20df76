//go:build dst

package finding

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// budget is the number of seeds that a search may use.
const budget = 1000

// Search runs a general workload, as docs/findings/README.md defines it. It passes if the workload
// returns an error that matches the regular expression kind under some seed or, with FIXED=1, under
// none. A library may have several bugs, so other errors are only logged. That includes a host that
// panics in the background: the workload notices if the library does not recover.
func Search(t *testing.T, kind string, workload func(w *dst.World) error, opts ...dst.Option) {
	t.Helper()
	SearchSeeds(t, budget, kind, workload, opts...)
}

// SearchSeeds is [Search] for a bug that is too rare for the usual number of seeds.
func SearchSeeds(t *testing.T, seeds int, kind string, workload func(w *dst.World) error, opts ...dst.Option) {
	t.Helper()
	pattern := regexp.MustCompile(kind)
	Shows(t, seeds, func(w *dst.World) error {
		err := workload(w)
		if err != nil && !pattern.MatchString(err.Error()) {
			t.Logf("seed %d: other failure: %.300v", w.Seed(), err)
			return nil
		}
		return err
	}, append(opts, dst.AllowPanics())...)
}

// Slow skips a search that needs hundreds of expensive seeds, unless SLOW=1 is set.
func Slow(t *testing.T) {
	t.Helper()
	if os.Getenv("SLOW") != "1" {
		t.Skip("this search takes about half a minute; set SLOW=1 to run it")
	}
}

// A Call is one operation of a library's API, with random arguments.
type Call struct {
	Name string
	Do   func()
}

// Calls makes random calls from one to three goroutines of the calling host. Each seed uses a
// random subset of the calls. Calls returns an error if one of them panics or hangs.
func Calls(w *dst.World, calls ...Call) error {
	rng := w.Rand()
	rng.Shuffle(len(calls), func(i, j int) { calls[i], calls[j] = calls[j], calls[i] })
	calls = calls[:1+rng.IntN(len(calls))]

	errs := make([]error, 1+rng.IntN(3))
	var clients sync.WaitGroup
	for i := range errs {
		clients.Go(func() {
			rng := w.Rand()
			for n := 1 + rng.IntN(20); n > 0 && errs[i] == nil; n-- {
				if rng.IntN(2) == 0 {
					time.Sleep(time.Duration(logUniform(rng, 13)) * time.Millisecond)
				}
				errs[i] = calls[rng.IntN(len(calls))].Returns()
			}
		})
	}
	clients.Wait()

	var failures []string
	for _, err := range errs {
		if err != nil {
			failures = append(failures, err.Error())
		}
	}
	if failures == nil {
		return nil
	}
	slices.Sort(failures)
	return errors.New(strings.Join(slices.Compact(failures), "; "))
}

// Returns makes the call, and returns an error if it panics or takes an hour.
func (c Call) Returns() error {
	done := make(chan error, 1)
	go func() { done <- guard(func() error { c.Do(); return nil }) }()
	select {
	case err := <-done:
		return within(c.Name, err)
	case <-time.After(time.Hour):
		return fmt.Errorf("%s hangs", c.Name)
	}
}

// logUniform returns a number from 1 to 1<<bits, with a roughly uniform logarithm.
func logUniform(rng *rand.Rand, bits int) int { return 1 + rng.IntN(2<<rng.IntN(bits)) }

// guard turns a panic of f, or an access beyond the end of a mapped file, into an error.
func guard(f func() error) (err error) {
	debug.SetPanicOnFault(true)
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	return f()
}

// within prefixes a non-nil error with the name of an operation.
func within(op string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", op, err)
}
