//go:build dst

package outage

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"sync"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/ledger"
	"github.com/dstkit/dst/simfs"
)

// Down are the faults that end processes and take the power, and a disk that is slow meanwhile.
const Down = dst.Crashes | dst.PowerLosses | dst.RestartStorm | dst.SlowDisks

// A Plan says what runs, and what befalls it.
type Plan struct {
	Open  func() (Store, error) // called on the host
	Model simfs.Model

	Writers, Keys, Largest int           // Largest is the length of values, at most
	Unsynced               int           // of ten transactions, so many need not be durable
	Until                  time.Duration // how long there are faults; 0: 400 ms

	// CrashKeeps tells that what was acknowledged without being durable is there
	// after a crash of the process: the store keeps no writes in memory.
	CrashKeeps bool

	Kinds  dst.Kinds // of faults; 0: Down
	States int       // again and again, recover from so many of the states that a loss of power could leave
}

// A run is one world.
type run struct {
	Plan
	w     *dst.World
	h     *dst.Host
	chaos *dst.Faults
	led   *ledger.Ledger
	t     *Tally

	mu     sync.Mutex // never held while waiting
	boot   string     // the machine's, by which a process knows that the power was lost
	open   bool       // the store was opened, and is what it must be
	ended  bool       // the last process ended itself, after an error
	bound  ledger.Mark
	broken error
}

// Run carries the plan out and returns the first thing that must not be.
func (p Plan) Run(w *dst.World, t *Tally) error {
	r := &run{Plan: p, w: w, t: t, led: ledger.New(p.Writers, p.Keys)}
	r.Until = cmp.Or(r.Until, 400*time.Millisecond)
	r.h = w.Host("db", r.main)
	r.h.Disk().SetModel(p.Model)
	if err := r.h.Disk().MkdirAll(Dir); err != nil {
		return err
	}
	r.chaos = w.Chaos(dst.Chaos{Until: r.Until, Kinds: cmp.Or(p.Kinds, Down)})
	err := r.watch()
	r.t.add(r.led.Counts(), w.Elapsed())
	return err
}

// watch waits for the end of the faults, and then until the store has worked for a while.
func (r *run) watch() error {
	for i := 0; r.w.Elapsed() < r.Until; i++ {
		time.Sleep(r.Until / 10)
		if err := r.violation(); err != nil {
			return err
		}
		if r.States > 0 {
			if err := r.states(i); err != nil {
				return err
			}
		}
	}
	r.chaos.Wait()
	for from := r.w.Elapsed(); !r.opened(); time.Sleep(time.Millisecond) {
		if err := r.violation(); err != nil {
			return err
		}
		if r.w.Elapsed()-from > time.Minute {
			return &ledger.Violation{Kind: "stuck", What: "the store is not open after a minute"}
		}
	}
	time.Sleep(20 * time.Millisecond)
	return r.violation()
}

// states recovers from what a loss of power could leave now, each time on a host of its own.
func (r *run) states(n int) error {
	states, all := r.h.Disk().CrashStates(r.States)
	m := r.led.Durable()
	r.t.States += len(states)
	if all {
		r.t.Whole++
	}
	for i, state := range states {
		h := r.w.Host(fmt.Sprintf("r%d-s%d", n, i))
		h.Disk().Restore(state)
		err := errors.New("panic: see the log")
		h.Do(func() {
			err = guarded(func() error {
				s, got, err := r.recover()
				if err != nil {
					return err
				}
				if err := r.led.Fits(m, got); err != nil {
					return err
				}
				return s.Close()
			})
		})
		h.Crash()
		if err != nil {
			return fmt.Errorf("%w (state %d of %d, look %d)", violated(err), i, len(states), n)
		}
	}
	return nil
}

func (r *run) opened() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.open && r.h.Running()
}

// violation returns the first thing that must not be.
func (r *run) violation() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.broken
}

// guarded calls f and makes an error of a panic, or of a touch of memory that a
// mapped file does not reach.
func guarded(f func() error) (err error) {
	debug.SetPanicOnFault(true)
	defer func() {
		if p := recover(); p != nil {
			err = &ledger.Violation{Kind: "panic", What: fmt.Sprintf("%.200v\n%s", p, debug.Stack())}
		}
	}()
	return f()
}

// recover opens the store and returns what is in it.
func (r *run) recover() (Store, []map[string]string, error) {
	s, err := r.Open()
	if err != nil {
		return nil, nil, &failure{"not open", err}
	}
	got, err := s.All()
	if err != nil {
		return nil, nil, &failure{"not read", err}
	}
	if err := s.Check(); err != nil {
		return nil, nil, &failure{"damaged", err}
	}
	return s, got, nil
}

// A failure is an error of a call of the store. It is a violation unless calls of its disk fail.
type failure struct {
	kind string
	err  error
}

func (f *failure) Error() string { return f.kind + ": " + f.err.Error() }

// violated makes a violation of a failure that no disk excuses.
func violated(err error) error {
	if f := (*failure)(nil); errors.As(err, &f) {
		return &ledger.Violation{Kind: f.kind, What: f.err.Error()}
	}
	return err
}

// main is the program of the host. An error of the store ends it, as it should.
func (r *run) main() error {
	m, lasts := r.begin()
	err := guarded(func() error {
		s, got, err := r.recover()
		if err != nil {
			return err
		}
		if err := r.led.Recovered(m, got, lasts); err != nil {
			return err
		}
		r.mu.Lock()
		r.open = true
		r.mu.Unlock()
		return r.use(s)
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	if f := (*failure)(nil); errors.As(err, &f) && r.chaos.Excuses(r.h) {
		r.t.Ended++
		r.ended = true
		return err
	}
	if r.broken == nil {
		r.broken = violated(err)
	}
	return nil
}

// begin returns what the store must have when a process starts: all that was acknowledged, or
// all that was durable; and whether what it has is durable.
func (r *run) begin() (m ledger.Mark, lost bool) {
	id, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		panic(err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	lost = string(id) != r.boot
	switch {
	case lost || r.ended || !r.CrashKeeps:
		r.bound = r.led.Durable()
	case r.open:
		r.bound = r.led.Mark()
	} // else the last process was killed before it told the ledger what is there
	if r.boot != "" {
		r.t.boots(lost, r.open)
	}
	r.boot, r.open, r.ended = string(id), false, false
	return r.bound, lost
}

// use lets writers, a reader and the store's upkeep work until one of them fails.
func (r *run) use(s Store) error {
	failed := make(chan error, r.Writers+2)
	start := func(kind string, f func() error) {
		go func() {
			err := guarded(f)
			if v := (*ledger.Violation)(nil); !errors.As(err, &v) {
				err = &failure{kind, err}
			}
			failed <- err
		}()
	}
	for i := range r.Writers {
		start("write", func() error {
			rng := r.w.Rand()
			for {
				tx := r.led.Begin(i, rng, r.Largest)
				durable := rng.IntN(10) >= r.Unsynced
				if err := s.Apply(tx, durable); err != nil {
					return err // and does not go on: the outcome is not known
				}
				r.led.Acked(tx, durable)
				if rng.IntN(4) == 0 {
					time.Sleep(time.Duration(rng.IntN(2000)) * time.Microsecond)
				}
			}
		})
	}
	start("reader", func() error {
		for rng := r.w.Rand(); ; time.Sleep(time.Duration(rng.IntN(5000)) * time.Microsecond) {
			m := r.led.Mark()
			got, err := s.All()
			if err == nil {
				err = r.led.Look(m, got)
			}
			if err != nil {
				return err
			}
		}
	})
	start("upkeep", func() error {
		for rng := r.w.Rand(); ; {
			time.Sleep(time.Duration(rng.IntN(20000)) * time.Microsecond)
			if err := s.Maintain(rng.IntN(1 << 30)); err != nil {
				return err
			}
		}
	})
	return <-failed
}
