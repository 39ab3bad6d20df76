//go:build dst

package sweeps

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/oracle"
)

type record struct{ text string }

//go:noinline
func showUser(r *record) string { return r.text }

//go:noinline
func showOrder(r *record) string { return r.text }

// traced records a panic and lets it continue, as a tracing library does.
func traced(f func()) {
	defer func() {
		if p := recover(); p != nil {
			defer panic(p)
		}
	}()
	f()
}

func mustDial(address string) {
	c, err := net.DialTimeout("tcp", address, time.Second)
	if err != nil {
		panic(fmt.Sprintf("cannot begin: %v", err))
	}
	_ = c.Close()
}

func serveNothing() error { return http.ListenAndServe(":80", nil) } //nolint:gosec // simulated

// identityBodies fail in several ways, of which the seed chooses one.
var identityBodies = map[string]func(*testing.T, *dst.World){
	"panics": func(_ *testing.T, w *dst.World) {
		show := []func(*record) string{showUser, showOrder}[w.Seed()%2]
		w.Host("api").Do(func() { traced(func() { show(nil) }) })
	},
	"one statement": func(_ *testing.T, w *dst.World) {
		w.Host("db", serveNothing).WaitTCP(80)
		w.Host("api").Do(func() { mustDial([]string{"db:81", "nowhere:80", "db"}[w.Seed()%3]) })
	},
	"formats": func(_ *testing.T, w *dst.World) {
		w.Failf([]string{"order %d was lost", "order %d was repeated"}[w.Seed()%2], w.Seed())
	},
	"errors": func(t *testing.T, w *dst.World) {
		t.Error(fmt.Errorf([]string{"订单%d丢失了", "订单%d被重复扣款"}[w.Seed()%2], w.Seed()))
	},
	"assertions": func(t *testing.T, _ *dst.World) {
		if os.Getenv("WRONG") == "total" {
			t.Error("not equal: expected 5")
		} else {
			t.Error("not equal: expected ann")
		}
	},
	"guarantees": func(_ *testing.T, w *dst.World) {
		effects := oracle.NewEffects[uint64](oracle.ExactlyOnce)
		_ = effects.Request(w.Seed(), func() error { return nil })
		for range 2 * (w.Seed() % 2) {
			effects.Observe(w.Seed())
		}
		w.Failf("%v", effects.Check())
	},
}

func init() {
	child.Tests["identity"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { identityBodies[os.Getenv("BODY")](t, w) })
	}
	child.Tests["two panics"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			show := map[string]func(*record) string{"user": showUser, "order": showOrder}[os.Getenv("BUG")]
			w.Host("client").Clients(dst.Workload{}, dst.Op{Name: os.Getenv("BUG"), Do: func(_ context.Context, c dst.Call) error {
				if c.ID > 5 {
					show(nil)
				}
				return nil
			}}).Wait()
		})
	}
	child.Tests["hidden by a fault"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("db", serveNothing).WaitTCP(80)
			faults := w.Chaos(dst.Chaos{Kinds: dst.Crashes, Until: 5 * time.Second})
			if faults.Wait(); faults.Count(dst.Crashes) == 0 {
				w.Failf("the cache is stale")
			}
			time.Sleep(time.Second)
			w.Failf("the sum is wrong")
		})
	}
	child.Tests["eventually and a leak"] = func(t *testing.T) { dst.Run(t, eventuallyAndLeak, dst.Seeds(1)) }
	child.Tests["two timeouts"] = func(t *testing.T) { dst.Run(t, twoTimeouts) }
}

var knownFlag = regexp.MustCompile(`set aside: .*'(-dst.known=.*)'`)

func TestEachCauseHasOneRowAndItsOwnPattern(t *testing.T) {
	for body, causes := range map[string][]string{
		"panics":        {"sweeps.showUser", "sweeps.showOrder"},
		"one statement": {"sweeps.mustDial"},
		"formats":       {"was lost", "was repeated"},
		"errors":        {"丢失了", "被重复扣款"},
		"guarantees":    {"missing effect", "repeated effect"},
	} {
		run := func(args ...string) child.Result {
			return newProject(t, "identity").run(append(args, "BODY="+body, "DST_SHRINK=0")...)
		}
		flags := knownFlag.FindAllStringSubmatch(run("-dst.seeds=12").Has(t, causes...).Out, -1)
		if len(flags) != len(causes) {
			t.Errorf("%s: got the patterns %q, want one for each of %q", body, flags, causes)
		}
		var all []string
		for _, flag := range flags {
			all = append(all, flag[1])
			if left := knownFlag.FindAllString(run("-dst.seeds=13-24", flag[1]).Out, -1); len(left) != len(causes)-1 {
				t.Errorf("%s: %s leaves the rows %q", body, flag[1], left)
			}
		}
		run(append(all, "-dst.seeds=13-24")...).Passes(t)
	}
}

func TestSearchKeepsTheFileOfAnotherBug(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	const saved = "testdata/dst/TestChild/1"
	for _, released := range []bool{false, true} {
		p := newProject(t, "two panics")
		p.run("BUG=user", "-dst.seed=1").Has(t, "showUser")
		before := p.read(saved)
		if released { // which has only the message
			before = regexp.MustCompile(`(?m)^failure .*\n`).ReplaceAllString(strings.Replace(before, "failure 15", "failure 12", 1), "")
			p.write(saved, before)
		}
		for range 2 {
			p.run("BUG=order", "-dst.seeds=kept").Has(t, "showOrder")
		}
		files, _ := filepath.Glob(filepath.Join(p.dir, saved+"*"))
		if p.read(saved) != before || len(files) != 2 || !strings.Contains(p.read(saved+"-2"), "showOrder") {
			t.Errorf("released: %t: want the old file and one more, got %q, and the first has\n%s", released, files, p.read(saved))
		}
	}
}

func TestAnotherStatementOfTheFunctionGetsItsOwnFile(t *testing.T) {
	p := newProject(t, "identity")
	p.run("BODY=assertions", "WRONG=total", "-dst.seed=1").Has(t, "expected 5")
	p.run("BODY=assertions", "WRONG=name", "-dst.seeds=kept").Has(t, "was saved for another failure")
	child.Result{Out: p.read("testdata/dst/TestChild/1")}.Says(t, "expected 5")
	child.Result{Out: p.read("testdata/dst/TestChild/1-2")}.Says(t, "expected ann")
}

func TestRunsAtOnceSaveAFailureOnce(t *testing.T) {
	p := newProject(t, "two panics")
	var runs sync.WaitGroup
	for _, seeds := range []string{"-dst.seeds=1-3", "-dst.seeds=4-6", "-dst.seeds=7-9"} {
		runs.Go(func() { p.run("BUG=user", seeds).Has(t, "showUser") })
	}
	runs.Wait()
	if files, _ := filepath.Glob(filepath.Join(p.dir, "testdata/dst/TestChild/*")); len(files) != 1 {
		t.Errorf("got %q, want one file", files)
	}
}

func TestFaultThatOnlyPreventsAnotherFailureIsNotRequired(t *testing.T) {
	r := newProject(t, "hidden by a fault").run("-dst.seeds=5").Has(t, "the sum is wrong")
	matches(t, r, `(?s)the sum is wrong.* requires no fault`)
}

// eventuallyAndLeak waits in vain, for a service that may leak a goroutine for each call.
func eventuallyAndLeak(w *dst.World) {
	api := w.Host("api", serveNothing).WaitTCP(80)
	closed, leaks := false, os.Getenv("LEAK") != ""
	never := make(chan int)
	defer func() { closed = true }()
	clients := w.Host("client").Clients(dst.Workload{Until: time.Second, Checks: dst.AllChecks}, dst.Op{Name: "call", Do: func(context.Context, dst.Call) error {
		if leaks {
			go func() { <-never }() // only its growth shows that this leaks
		}
		if closed || !api.Running() {
			return errors.New("it is closed")
		}
		return nil
	}})
	if os.Getenv("DOWN") != "" {
		api.Crash()
	}
	wait := func() { w.Eventually("it agrees", time.Minute, func() error { return errors.New("it does not") }) }
	if os.Getenv("ON_HOST") != "" {
		w.Host("admin").Do(wait)
	} else {
		w.Within("the wait", 2*time.Minute, wait)
	}
	w.Failf("the body has gone on")
	clients.Wait()
}

func TestChecksRunAfterAFailedEventually(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	p := newProject(t, "eventually and a leak")
	const known = "-dst.known=it agrees"
	for _, where := range []string{"ON_HOST=", "ON_HOST=1"} {
		p.run(where, "LEAK=1", "DST_SHRINK=0").Has(t, "it agrees", "goroutine leak").HasNot(t, "the body has gone on")
		p.run(where, known).Passes(t)
		p.run(where, known, "DOWN=1").Passes(t)
	}
}

// twoTimeouts has a service that loses an order in a crash, and then answers its clients with an error.
func twoTimeouts(w *dst.World) {
	w.Host("db", serveNothing).WaitTCP(80)
	faults := w.Chaos(dst.Chaos{Kinds: dst.Crashes, Until: 5 * time.Second})
	afterCrash := func(message string) error {
		if faults.Count(dst.Crashes) > 0 {
			return errors.New(message)
		}
		return nil
	}
	answer := os.Getenv("ERROR")
	put := dst.Op{Name: "put", Do: func(context.Context, dst.Call) error { return afterCrash(answer) }}
	w.Host("client").Clients(dst.Workload{Until: 5 * time.Second, Checks: dst.Recovers}, put)
	faults.Wait()
	w.Eventually("it has all orders", time.Minute, func() error { return afterCrash("order 7 is missing") })
}

func TestSecondTimeoutHasItsOwnRowUnlessItShowsAnOutage(t *testing.T) {
	for message, rows := range map[string]int{"the index is corrupt": 2, "connection refused": 1} {
		r := newProject(t, "two timeouts").run("ERROR="+message, "DST_SHRINK=0", "-dst.seeds=6").Has(t, "order 7 is missing", message)
		if got := knownFlag.FindAllString(r.Out, -1); len(got) != rows {
			t.Errorf("%s: got the rows %q, want %d", message, got, rows)
		}
	}
}
