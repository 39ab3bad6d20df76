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
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/google/go-cmp/cmp"
)

// counted is dst.Run for a body that prints a line for each of its runs.
func counted(body func(*dst.World)) func(*testing.T) {
	return func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			fmt.Printf("run of %d\n", w.Seed())
			body(w)
		})
	}
}

func runsOf(r child.Result, seed int) int {
	return strings.Count(r.Out, fmt.Sprintf("run of %d\n", seed))
}

// panicsAfterCrash has a store that cannot start again.
func panicsAfterCrash(w *dst.World) {
	isFixed := os.Getenv("FIXED") != ""
	withFaults(w, func() error {
		_, err := os.Stat("/lock")
		if err == nil && !isFixed {
			var owners []string
			return errors.New("locked by " + owners[len(owners)-1])
		}
		return errors.Join(os.WriteFile("/lock", nil, 0o600), idle())
	}, dst.Crashes)
}

// keepFiles starts an operation that keeps a file open until it has so many.
func keepFiles(w *dst.World, limit int) *dst.Clients {
	var kept []*os.File
	open := func(context.Context, dst.Call) error {
		if len(kept) == limit {
			return nil
		}
		f, err := os.Open("/")
		kept = append(kept, f)
		return err
	}
	return w.Host("app").Clients(dst.Workload{Clients: 1, Patience: 10 * time.Second, Checks: dst.NoLeaks}, dst.Op{Name: "open", Do: open})
}

// largeRun is a test of keepFiles beside a host with frequent heartbeats.
func largeRun(limit int) func(*testing.T) {
	return func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("peer", func() error { return retry(2 * time.Millisecond) })
			keepFiles(w, limit).Wait()
		})
	}
}

func init() {
	child.Tests["wrong sum"] = counted(func(w *dst.World) {
		nothing := func(context.Context, dst.Call) error { return nil }
		load := dst.Workload{Until: time.Second, Checks: dst.AllChecks}
		w.Host("app").Clients(load, dst.Op{Name: "add", Do: nothing}, dst.Op{Name: "get", Do: nothing}).Wait()
		w.Failf("the sum is wrong")
	})
	child.Tests["stuck goroutine"] = counted(func(w *dst.World) {
		stuck := func(context.Context, dst.Call) error {
			go func() { <-make(chan int) }()
			return nil
		}
		w.Host("app").Clients(dst.Workload{Until: time.Second, Checks: dst.NoLeaks}, dst.Op{Name: "start", Do: stuck}).Wait()
	})
	child.Tests["long work"] = counted(func(w *dst.World) {
		w.Host("indexer", func() error { return work(3_000_000) })
		time.Sleep(time.Minute)
	})
	child.Tests["needs its database"] = counted(func(w *dst.World) {
		db := w.Host("db", func() error { return http.ListenAndServe(":80", nil) }).WaitTCP(80)
		api := w.Host("api", func() error {
			conn, err := net.Dial("tcp", "db:80")
			if err != nil {
				return err
			}
			return errors.Join(conn.Close(), http.ListenAndServe(":80", nil))
		}).WaitTCP(80)
		db.Crash()
		api.Crash()
		api.Restart()
		time.Sleep(time.Second)
		db.Restart()
		api.WaitTCP(80)
	})
	child.Tests["hanging fault"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			var hasEnded atomic.Bool
			w.AddFault(dst.Fault{Name: "reload", Inject: func(*dst.Host) {
				for hasEnded.Load() {
					time.Sleep(time.Minute)
				}
			}})
			w.Host("store", func() error { return retry(time.Minute) })
			keepFiles(w, -1)
			w.Chaos(dst.Chaos{Hosts: []string{"store"}}).Wait()
			hasEnded.Store(true)
			w.Eventually("it works", time.Second, func() error { return errors.New("not yet") })
		})
	}
	child.Tests["panics after crash"] = counted(panicsAfterCrash)
	child.Tests["leak in each call"] = largeRun(-1)
	child.Tests["large pool"] = largeRun(200)
	child.Tests["uneven seeds"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			seed := w.Seed()
			t.Cleanup(func() { _ = os.WriteFile(filepath.Join(os.Getenv("MARKS"), fmt.Sprint(seed)), nil, 0o600) })
			_ = work(10_000 + int(seed%2)*200_000)
		})
	}
	child.Tests["two failures"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Failf("the first check (of 2) has failed")
			time.Sleep(time.Second)
			w.Failf("so has the second")
		})
	}
}

func TestRepeatedFailureRunsOnce(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"wrong sum", "stuck goroutine"} {
		for _, workers := range []string{"-dst.workers=0", "-dst.workers=2"} {
			r := child.Run(t, name, "-dst.seeds=30", workers).Has(t, "30 of 30 seeds failed")
			for seed := 2; seed <= 30; seed++ {
				if n := runsOf(r, seed); n != 1 {
					t.Errorf("%s, %s: seed %d ran %d times", name, workers, seed, n)
				}
			}
		}
	}
}

func TestFailedRestartNeedsNoControl(t *testing.T) {
	t.Parallel()
	if n := runsOf(child.Run(t, "needs its database", "-dst.seed=1").Passes(t), 1); n != 1 {
		t.Errorf("the seed ran %d times", n)
	}
}

func TestRepeatedFaultHasALimitAfterAFailure(t *testing.T) {
	t.Parallel()
	child.Run(t, "hanging fault", "-dst.seed=2").Has(t, "it works", `reload" has not returned after 20m`)
}

func TestLeakIsConfirmedOnce(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("repeats workloads")
	}
	seeds := func(workers string) (list []report.Seed) {
		all, _ := newProject(t, "leak in each call").results("-dst.seeds=2-20", "-dst.shrink=0", workers)
		for _, e := range all {
			if e.Ended != nil {
				list = append(list, *e.Ended)
			}
		}
		return list
	}
	alone := seeds("-dst.workers=0")
	for i, s := range alone {
		if s.Verdict != report.Failed || s.Failures[0].Presumed != (i > 0) || i > 0 && 4*s.Steps > alone[0].Steps {
			t.Errorf("seed %d has the verdict %s after %d steps, and the first has taken %d", s.Seed, s.Verdict, s.Steps, alone[0].Steps)
		}
	}
	if diff := cmp.Diff(alone, seeds("-dst.workers=2")); diff != "" {
		t.Errorf("workers change the results (-without +with):\n%s", diff)
	}
	child.Run(t, "leak in each call", "-dst.seed=7").Has(t, "file leak", "the number grew")
	child.Run(t, "leak in each call", "-dst.seed=7", "-dst.known=file leak").Passes(t).Says(t, "presumed")
	child.Run(t, "large pool", "-dst.seeds=3").Passes(t)
}

func TestSweepWastesNoSeed(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	dir := t.TempDir()
	r := child.RunIn(t, dir, "uneven seeds", []string{"MARKS=" + dir}, "-dst.budget=1s", "-dst.workers=2").Passes(t)
	begun, _ := filepath.Glob(filepath.Join(dir, "*"))
	r.Says(t, fmt.Sprintf("%d seeds passed", len(begun)))
}

func TestLongWorkRunsFewTimes(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("makes millions of steps")
	}
	if n := runsOf(child.Run(t, "long work", "-dst.seed=2").Passes(t), 2); n != 3 {
		t.Errorf("the seed ran %d times, want once up to the limit, once on faster machines, and once in full", n)
	}
}

var offer = regexp.MustCompile(`diagnose +in about \d+s of CPU time: \S+ -test.run=\S+ (.*)`)

func TestBudgetSavesAPanic(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("spends a budget")
	}
	p := newProject(t, "panics after crash")
	r := p.run("DST_SHRINK=", "-dst.budget=2s").Has(t, "saved seed", "minimized run").HasNot(t, "ime ran out")
	files, _ := filepath.Glob(filepath.Join(p.dir, "testdata/dst/TestChild/*"))
	if len(files) != 1 || !strings.Contains(child.ReadFile(t, files[0]), "do crash on store") {
		t.Fatalf("got the saved failures %v, want one with a scenario:\n%s", files, r.Out)
	}
	flags := offer.FindStringSubmatch(r.Out)
	if flags == nil {
		t.Fatalf("no command gives a diagnosis:\n%s", r.Out)
	}
	p.run("DST_SHRINK=", flags[1]).Has(t, "It fails because").HasNot(t, "diagnose in")
	p.run("DST_SHRINK=", "-dst.seeds=2", "-dst.v").Has(t, "kept=", "faults=1->1").HasNot(t, " script=")
}

func TestCommandDiagnosesALaterFailure(t *testing.T) {
	t.Parallel()
	_, reports := newProject(t, "two failures").results("-dst.shrink=1ns")
	last := reports[len(reports)-1]
	if !strings.HasSuffix(last.Diagnose.String(), `: the first check \(of 2\) has failed'`) {
		t.Errorf("%q is diagnosed %v", last.Summary(), last.Diagnose)
	}
}

func TestVerificationObeysItsBudget(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	p := newProject(t, "panics after crash")
	p.run().Has(t, "saved seed")
	const claim = "no saved failure recurred"
	p.run("FIXED=1", "-dst.verify").Passes(t).Says(t, "the verification takes about ", "(447 runs)", claim)
	r := p.run("FIXED=1", "-dst.verify", "-dst.budget=1ns").Passes(t).HasNot(t, claim)
	r.Says(t, "stopped after 0 runs in search of the saved failures, and 0 of 299 fresh seeds")
	if n := strings.Count(r.Out, "run of "); n != 1 {
		t.Errorf("got %d runs, want only that of the saved failure", n)
	}
}

func TestMutationsObeyTheBudget(t *testing.T) {
	t.Parallel()
	r := child.RunEnv(t, "panics after crash", []string{"FIXED=1"}, "-dst.mutate", "-dst.seeds=1000000", "-dst.budget=100ms")
	r.Passes(t).Says(t, "unknown: the time was up after 0 seeds")
}
