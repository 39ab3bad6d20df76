//go:build dst

package health

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"time"
	"weak"

	"github.com/dstkit/dst"
)

// alone returns a test without faults, whose one client calls what setup returns.
func alone(setup func(w *dst.World) func(id int) error) func(*dst.World) {
	return func(w *dst.World) {
		do := setup(w)
		work := dst.Op{Name: "work", Do: func(_ context.Context, c dst.Call) error { return do(c.ID) }}
		w.Host("app").Clients(dst.Workload{Clients: 1, Checks: dst.AllChecks}, work).Wait()
	}
}

const unbounded = 1 << 30

func fileCache(size int) func(*dst.World) func(int) error {
	return func(*dst.World) func(int) error {
		var open []*os.File
		return func(id int) error {
			f, err := openTable(id)
			if open = append(open, f); len(open) > size {
				err, open = errors.Join(err, open[0].Close()), open[1:]
			}
			return err
		}
	}
}

func openTable(id int) (*os.File, error) { return os.Create(fmt.Sprint("/table", id)) }

func TestGrowth(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	const leak = `file leak: .* opened in health.openTable .* the number grew`
	one := dst.Seeds(1)
	dst.Run(t, alone(fileCache(1000)), one)
	dst.Run(t, alone(fileCache(unbounded)), one, dst.ExpectFailure(leak))
	dst.Run(t, alone(fileCache(unbounded)), one, dst.AllowLeak("health.openTable"))
	dst.Run(t, alone(fileCache(unbounded)), one, dst.AllowLeak("health.open"), dst.ExpectFailure(leak))
	dst.Run(t, func(w *dst.World) {
		w.Host("app").MaxFiles(300)
		w.Host("app").Boot(nil)
		alone(fileCache(unbounded))(w)
	}, one, dst.ExpectFailure(leak))
}

// A leak from a bounded pool levels off too, but only when the service has stopped working.
func TestLeakExhaustsPool(t *testing.T) {
	test := func(whenFull error) func(*dst.World) {
		return alone(func(w *dst.World) func(int) error {
			cache, room := fileCache(unbounded)(w), 400
			return func(id int) error {
				if room--; room < 0 {
					return whenFull
				}
				return cache(id)
			}
		})
	}
	dst.Run(t, test(nil), dst.Seeds(1))
	dst.Run(t, test(errors.New("too many clients")), dst.Seeds(1), dst.ExpectFailure("file leak: .* until no operation succeeded"))
}

// Goroutines that end after some time grow with the load too, until the check waits for them.
func TestLingeringGoroutines(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	linger := func(d time.Duration) func(*dst.World) {
		return alone(func(*dst.World) func(int) error {
			return func(int) error { go time.Sleep(d); return nil }
		})
	}
	dst.Run(t, linger(2*time.Minute), dst.Seeds(1))
	dst.Run(t, linger(20*time.Hour), dst.Seeds(1))
	dst.Run(t, linger(1000*time.Hour), dst.Seeds(1), dst.ExpectFailure(`goroutine leak: .* started in health.TestLingeringGoroutines`))
}

// One resource is created once, so nothing grows. The twin can still release it.
func TestProofs(t *testing.T) {
	type owner struct {
		sync.Mutex
		file *os.File
		jobs chan int
	}
	for want, create := range map[string]func(o *owner, bug bool){
		"nothing can close it": func(o *owner, bug bool) {
			if o.file, _ = openTable(0); bug {
				o.file = nil
			}
		},
		"nothing can wake it": func(o *owner, bug bool) {
			jobs := make(chan int)
			go func() { <-jobs }()
			if !bug {
				o.jobs = jobs
			}
		},
		"chan send.*nothing can wake it": func(o *owner, bug bool) {
			jobs := make(chan int)
			for i := range 2 {
				go func() { jobs <- i }() // the value is sent from the closure, which has the channel too
			}
			if !bug {
				o.jobs = jobs
			}
		},
		"its mutex is never unlocked": func(o *owner, bug bool) {
			o.Lock()
			go o.Lock()
			if !bug {
				time.AfterFunc(2*time.Minute, o.Unlock)
			}
		},
	} {
		test := func(bug bool) func(*dst.World) {
			return alone(func(*dst.World) func(int) error {
				o := new(owner)
				return func(id int) error {
					if id == 50 {
						create(o, bug)
					}
					return nil
				}
			})
		}
		t.Run(want, func(t *testing.T) {
			dst.Run(t, test(false), dst.Seeds(2), dst.Twice())
			dst.Run(t, test(true), dst.Seeds(1), dst.Twice(), dst.ExpectFailure(want))
		})
	}
}

func redial() (net.Conn, error) { return net.DialTimeout("tcp", "backend:7", time.Second) }

func ping(c net.Conn) error {
	_ = c.SetDeadline(time.Now().Add(time.Second))
	_, err := c.Write([]byte("p"))
	if err == nil {
		_, err = c.Read(make([]byte, 1))
	}
	return err
}

// A client keeps its broken connections, the first of which precedes the workload. They grow only if the
// check repeats the faults.
func TestLeakNeedsFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	for name, faults := range map[string]func(*dst.World){
		"chaos":    func(w *dst.World) { w.Chaos(dst.Chaos{Clients: []string{"app"}, Kinds: dst.Resets | dst.Crashes}) },
		"scenario": func(w *dst.World) { w.At(w.Host("app").AfterRequest("*").Nth(5)).Reset() },
		"pause":    func(w *dst.World) { w.Host("backend").Pause(); time.Sleep(5 * time.Second); w.HealAll() },
		"restart":  func(w *dst.World) { w.Host("backend").Restart() },
		"call":     func(w *dst.World) { w.Net().Connections("app", "backend")[0].Reset() },
	} {
		test := func(kept int) func(*dst.World) {
			return func(w *dst.World) {
				w.Host("backend", backend).WaitTCP(7)
				conns := make([]net.Conn, 1)
				w.Host("app").Do(func() { conns[0], _ = redial() })
				clients := w.Host("app").Clients(dst.Workload{Clients: 1, Checks: dst.AllChecks}, dst.Op{Name: "ping", Do: func(context.Context, dst.Call) error {
					if ping(conns[len(conns)-1]) == nil {
						return nil
					}
					c, err := redial()
					if err != nil {
						return err
					}
					if conns = append(conns, c); len(conns) > kept {
						err, conns = conns[0].Close(), conns[1:]
					}
					return err
				}})
				faults(w)
				clients.Wait()
			}
		}
		t.Run(name, func(t *testing.T) {
			dst.Run(t, test(10), dst.Twice())
			dst.Run(t, test(unbounded), dst.ExpectFailure(`connection leak: .* opened in health.redial .* the number grew`))
		})
	}
}

func fetchAndForget() error {
	_, err := http.Get("http://stock/") //nolint:bodyclose,noctx // the planted bug
	return err
}

// Package net/http dials on a goroutine of its own, and each connection keeps goroutines at both ends.
func TestUnclosedBody(t *testing.T) {
	test := alone(func(w *dst.World) func(int) error {
		w.Host("stock", func() error { return http.ListenAndServe(":80", http.NotFoundHandler()) }).WaitTCP(80)
		return func(id int) error {
			if id%60 != 0 {
				return nil
			}
			return fetchAndForget()
		}
	})
	dst.Run(t, test, dst.Seeds(1), dst.ExpectFailure(`connection leak: .* host app .* opened in health.fetchAndForget`))
	dst.Run(t, test, dst.Seeds(1), dst.AllowLeak("health.fetchAndForget"))
}

// A finalizer ends the goroutine of a handle that the program has dropped. The bug keeps the handle.
func TestFinalizerEndsGoroutine(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	type handle struct{ stop chan struct{} }
	for name, run := range map[string]func(stop chan struct{}){"blocked": func(stop chan struct{}) { <-stop }, "on a ticker": heartbeat} {
		test := func(bug bool) func(*dst.World) {
			return alone(func(*dst.World) func(int) error {
				var kept []*handle
				return func(int) error {
					h := &handle{make(chan struct{})}
					go run(h.stop)
					runtime.SetFinalizer(h, func(h *handle) { close(h.stop) })
					if bug {
						kept = append(kept, h)
					}
					return nil
				}
			})
		}
		t.Run(name, func(t *testing.T) {
			dst.Run(t, test(false), dst.Seeds(1), dst.Twice())
			dst.Run(t, test(true), dst.Seeds(1), dst.ExpectFailure("goroutine leak: .* the number grew"))
		})
	}
}

// A janitor ends once its weak pointer is nil. The bug keeps the cache.
func TestWeakPointerEndsGoroutine(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	test := func(bug bool) func(*dst.World) {
		return alone(func(*dst.World) func(int) error {
			var kept []*[100]int
			return func(int) error {
				cache := new([100]int)
				go func(p weak.Pointer[[100]int]) {
					for p.Value() != nil {
						time.Sleep(time.Minute)
					}
				}(weak.Make(cache))
				if bug {
					kept = append(kept, cache)
				}
				return nil
			}
		})
	}
	dst.Run(t, test(false), dst.Seeds(1))
	dst.Run(t, test(true), dst.Seeds(1), dst.ExpectFailure("goroutine leak: .* the number grew"))
}

func TestKnownFailureHidesNoOther(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	test := alone(func(w *dst.World) func(int) error {
		cache := fileCache(unbounded)(w)
		return func(id int) error {
			if id == 20 {
				go neverDone()
				time.Sleep(12 * time.Second)
				return nil
			}
			return cache(id)
		}
	})
	dst.Run(t, test, dst.Seeds(1), dst.KnownFailure("after its deadline|neverDone"), dst.ExpectFailure("file leak"))
}

// The cache fills during the first repetitions, and then only the leak grows.
func TestLeakBesideAPool(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	test := func(bug bool) func(*dst.World) {
		return alone(func(*dst.World) func(int) error {
			var open []*os.File
			return func(id int) error {
				if len(open) >= 300 && (!bug || id%20 != 0) {
					return nil
				}
				f, err := openTable(id)
				open = append(open, f)
				return err
			}
		})
	}
	dst.Run(t, test(false), dst.Seeds(1))
	dst.Run(t, test(true), dst.Seeds(1), dst.ExpectFailure("file leak: .* the number grew"))
}

// segments describes a store that starts a new file of its log for every 20th operation.
type segments struct {
	kept      int  // how many it has until it removes the oldest
	replays   bool // it opens all of them when it starts
	twice     bool // it opens each new one a second time, and never closes that
	bootsOnce bool // it fails to restart

	opening func() // is called when it starts, or nil
}

func (s segments) test(w *dst.World) {
	alone(func(w *dst.World) func(int) error {
		store := dst.Embed(w.Host("store"), s.open, nil)
		return func(id int) error {
			if id%20 != 0 {
				return nil
			}
			return store.Do(func(l *segmentLog) error { return s.rotate(l, fmt.Sprint("/segment", id)) })
		}
	})(w)
}

type segmentLog struct{ files, forgotten []*os.File }

func openSegment(name string) (*os.File, error) {
	return os.OpenFile(name, os.O_CREATE|os.O_RDWR, 0o600)
}

func (s segments) open() (*segmentLog, error) {
	if s.opening != nil {
		s.opening()
	}
	l := new(segmentLog)
	names, err := filepath.Glob("/segment*")
	if s.bootsOnce && len(names) > 0 {
		panic("the log exists")
	}
	if err != nil || !s.replays {
		return l, err
	}
	for _, name := range names {
		f, err := openSegment(name)
		if err != nil {
			return nil, err
		}
		l.files = append(l.files, f)
	}
	return l, nil
}

func (s segments) rotate(l *segmentLog, name string) error {
	f, err := openSegment(name)
	if err != nil {
		return err
	}
	l.files = append(l.files, f)
	if s.twice {
		f, err = openSegment(name)
		l.forgotten = append(l.forgotten, f)
	}
	if len(l.files) <= s.kept {
		return err
	}
	oldest := l.files[0]
	l.files = l.files[1:]
	return errors.Join(err, oldest.Close(), os.Remove(oldest.Name()))
}

// Files that a store does not need after a restart are a leak. Those that it opens again are data.
func TestSegmentsLeak(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	dst.Run(t, segments{replays: true, kept: unbounded}.test, dst.Seeds(1))
	dst.Run(t, segments{kept: unbounded, bootsOnce: true}.test, dst.Seeds(1), dst.ExpectFailure("the log exists"))
	for name, s := range map[string]segments{
		"not needed":   {kept: unbounded},
		"opened twice": {kept: unbounded, replays: true, twice: true},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, s.test, dst.Seeds(1), dst.Twice(), dst.ExpectFailure("file leak: .* host store .* the number grew"))
		})
	}
}

// Only the first call times out, so its goroutine is part of the quiet state. A generator is blocked in a send too,
// and a receive that nothing can wake is a common way to wait forever.
func TestLeakBeforeTheQuietState(t *testing.T) {
	test := func(buffer int) func(*dst.World) {
		return alone(func(*dst.World) func(int) error {
			var start sync.Once
			serials := make(chan int)
			return func(int) error {
				result := make(chan int, buffer)
				go func() {
					start.Do(func() {
						go generate(serials)
						go func() { <-context.Background().Done() }()
						time.Sleep(1500 * time.Millisecond)
					})
					result <- <-serials
				}()
				select {
				case <-result:
					return nil
				case <-time.After(time.Second):
					return errors.New("timeout")
				}
			}
		})
	}
	dst.Run(t, test(1), dst.Seeds(2))
	dst.Run(t, test(0), dst.Seeds(1), dst.ExpectFailure("goroutine leak: .* nothing can wake it"))
}

func generate(serials chan<- int) {
	for n := 0; ; n++ {
		serials <- n
	}
}
