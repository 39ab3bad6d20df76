//go:build dst

package surroundings

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"net/http"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/internal/tests/child"
)

var (
	succeed = dst.Op{Name: "succeed", Do: func(context.Context, dst.Call) error { return nil }}
	refuse  = dst.Op{Name: "refuse", Do: func(context.Context, dst.Call) error { return errors.New("refused") }}
	hang    = dst.Op{Name: "hang", Do: func(context.Context, dst.Call) error { select {} }}
	expire  = dst.Op{Name: "expire", Do: func(ctx context.Context, _ dst.Call) error { <-ctx.Done(); return ctx.Err() }}
)

func TestClients(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var ids sync.Map
		var busy [4]atomic.Bool
		var overlaps atomic.Int32
		do := func(_ context.Context, c dst.Call) error {
			if _, seen := ids.LoadOrStore(c.ID, true); seen || busy[c.Client].Swap(true) {
				t.Errorf("%+v repeats an ID or overlaps a call of the same client", c)
			}
			time.Sleep(100 * time.Microsecond)
			if busy[(c.Client+1)%4].Load() {
				overlaps.Add(1)
			}
			busy[c.Client].Store(false)
			return nil
		}
		for _, host := range []string{"a", "b"} {
			c := w.Host(host).Clients(dst.Workload{Clients: 4}, dst.Op{Name: "get", Weight: 3, Do: do}, dst.Op{Name: "put", Do: do})
			c.Wait()
			if gets, puts := c.Succeeded("get"), c.Succeeded("put"); gets+puts < 470 || gets+puts > 480 || puts < 90 || puts > 150 {
				t.Errorf("%d gets and %d puts, want about 360 and 120", gets, puts)
			}
		}
		if overlaps.Load() < 100 || w.Elapsed().Truncate(time.Second) != time.Minute {
			t.Errorf("%d overlaps in %v, want at least 100 in a minute", overlaps.Load(), w.Elapsed())
		}
	}, dst.Twice())
}

func TestClientsSurviveTheirHost(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("client")
		c := h.Clients(dst.Workload{Until: math.MaxInt64, Timeout: time.Second}, succeed, hang)
		for _, fault := range []func(){h.Crash, h.Pause} {
			fault()
			time.Sleep(10 * time.Second)
			before := c.Succeeded("succeed")
			w.HealAll()
			time.Sleep(20 * time.Second)
			if c.Succeeded("succeed") == before {
				t.Error("the clients did not resume")
			}
		}
		if c.Stop(); w.Elapsed() > 63*time.Second {
			t.Errorf("Stop returned at %v", w.Elapsed())
		}
	}, dst.AllowMissed())
}

func TestClientsOutlastChaos(t *testing.T) {
	testbin.ExpectNotice(t, "so the test checked little")
	dst.Run(t, func(w *dst.World) {
		w.Host("server", slowServer)
		w.Chaos(dst.Chaos{Until: time.Minute})
		w.Host("client").Clients(dst.Workload{Until: time.Second}, dst.Op{Name: "late", Do: func(context.Context, dst.Call) error {
			if w.Elapsed() < 70*time.Second {
				return errors.New("recovering")
			}
			return nil
		}}).Wait()
		if w.Elapsed() > 71*time.Second {
			t.Errorf("the clients ran until %v, long after the first success", w.Elapsed())
		}
	})
}

// A client without keep-alive messages makes no progress until TCP gives up on its only connection.
func TestFirstSuccessAfterBlackHole(t *testing.T) {
	test := func(reconnects bool) func(*dst.World) {
		return func(w *dst.World) {
			w.Host("server", func() error { return http.ListenAndServe(":80", nil) }).WaitTCP(80)
			w.At(w.Host("client").BeforeRequest("*").To("server")).BlackHole()
			var connected atomic.Bool
			w.Host("client").Go(func() {
				conn, err := net.Dial("tcp", "server:80")
				if err != nil {
					w.Fatalf("%v", err)
				}
				_, _ = conn.Write([]byte("hello"))
				_, _ = conn.Read(make([]byte, 1)) // until it times out
				connected.Store(reconnects)
			})
			time.Sleep(time.Second)
			w.Chaos(dst.Chaos{Kinds: dst.BlackHoles})
			w.Host("client").Clients(dst.Workload{}, dst.Op{Name: "call", Do: func(context.Context, dst.Call) error {
				if !connected.Load() {
					return errors.New("not connected")
				}
				return nil
			}}).Wait()
		}
	}
	dst.Run(t, test(true), dst.AllowMissed())
	failsWith(t, "never", "no operation succeeded", test(false))
}

func TestClientsFailures(t *testing.T) {
	for i, c := range []struct {
		load dst.Workload
		ops  []dst.Op
		want string
	}{
		{ops: []dst.Op{refuse}, want: `clients_sim_test.go:\d+: no operation succeeded: "refuse" failed \d+ times, last with: refused`},
		{ops: []dst.Op{hang, expire}, want: `"hang" .* still running after 10s; "expire" .* deadline exceeded`},
		{want: "at least one Op"},
		{ops: []dst.Op{{}}, want: "needs a Name"},
		{ops: []dst.Op{{Name: "x"}}, want: "needs a Do"},
		{ops: []dst.Op{hang, hang}, want: "rename one"},
		{ops: []dst.Op{{Name: "x", Weight: -1, Do: hang.Do}}, want: "found -1"},
		{ops: []dst.Op{succeed}, load: dst.Workload{Interval: -1}, want: "Interval:-1ns"},
	} {
		failsWith(t, fmt.Sprint(i), c.want, func(w *dst.World) { w.Host("a").Clients(c.load, c.ops...).Wait() })
	}
	failsWith(t, "no Wait", "without calling Clients.Wait", func(w *dst.World) { w.Host("a").Clients(dst.Workload{}, expire) })
	failsWith(t, "endless Chaos", "no operation succeeded", func(w *dst.World) {
		w.Host("server", slowServer)
		w.Chaos(dst.Chaos{Until: 48 * time.Hour})
		w.Host("a").Clients(dst.Workload{}, expire).Wait()
	})
}

// needsTwoCalls fails if calls 50 and 101 ran. Only other calls succeed, so the minimized run has no
// success. A call that differs from its first run fails in another way, which stops minimization.
func needsTwoCalls(t *testing.T) {
	var first sync.Map
	dst.Run(t, func(w *dst.World) {
		var needed atomic.Int32
		op := func(name string) dst.Op {
			return dst.Op{Name: name, Do: func(_ context.Context, c dst.Call) error {
				got := fmt.Sprint(name, c, w.Rand().Uint64())
				if want, _ := first.LoadOrStore(c.ID, got); got != want {
					w.Fatalf("shifted from %s to %s", want, got)
				}
				if c.ID == 50 || c.ID == 101 {
					needed.Add(1)
					return errors.New("refused")
				}
				return nil
			}}
		}
		w.Host("client").Clients(dst.Workload{}, op("get"), op("put")).Wait()
		if needed.Load() == 2 {
			w.Failf("both calls ran")
		}
	}, dst.Seeds(1))
}

func init() {
	child.Tests["two calls"] = needsTwoCalls
	child.Tests["dead"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { w.Host("a.example.com").Clients(dst.Workload{}, refuse).Wait() }, dst.Seeds(1))
	}
	child.Tests["rarely called"] = func(t *testing.T) {
		common := succeed
		common.Weight = 100
		dst.Run(t, func(w *dst.World) { w.Host("a").Clients(dst.Workload{}, common, refuse).Wait() })
	}
	child.Tests["half dead"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { w.Host("a").Clients(dst.Workload{}, succeed, refuse).Wait() })
	}
}

func TestMinimizeOperations(t *testing.T) {
	r := child.RunIn(t, t.TempDir(), "two calls", []string{"DST_SHRINK=50s"}, "-dst.workers=1").Has(t, "both calls ran")
	if !regexp.MustCompile(`ran client 1's "..." with ID 50 and client 1's "..." with ID 101`).MatchString(r.Out) {
		t.Errorf("the report does not name the two calls:\n%s", r.Out)
	}
}

func TestNoSuccessIsReported(t *testing.T) {
	child.RunIn(t, t.TempDir(), "dead", []string{"DST_SHRINK=50s"}).Has(t, "no operation succeeded").Reports(t, "a.example.com")
}

func TestOperationThatNeverSucceeds(t *testing.T) {
	child.Run(t, "half dead").Has(t, `operation "refuse" never succeeded in 5 seeds`, "dst.AllowMissed").HasNot(t, `"succeed"`)
	child.Run(t, "half dead", "-dst.seed=1").Passes(t).HasNot(t, "never succeeded")

	// A few calls may all have bad luck.
	child.Run(t, "rarely called").Passes(t).Says(t, "[operation-never-succeeds]")
	child.Run(t, "rarely called", "-dst.seeds=200").Has(t, `operation "refuse" never succeeded`)

	dst.Run(t, func(w *dst.World) { w.Host("a").Clients(dst.Workload{}, succeed, refuse).Wait() }, dst.AllowMissed())
}
