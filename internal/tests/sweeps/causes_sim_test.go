//go:build dst

package sweeps

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

const diagnosed = "-dst.shrink=1m"

func idle() error { select {} }

// withFaults injects some kinds of faults into a host for five seconds.
func withFaults(w *dst.World, main func() error, kinds dst.Kinds) *dst.Faults {
	w.Host("store", main)
	faults := w.Chaos(dst.Chaos{Kinds: kinds, Until: 5 * time.Second})
	faults.Wait()
	return faults
}

// appender appends to a log and to an index, and counts the errors of each.
func appender(failed map[string]*atomic.Int64) func() error {
	return func() error {
		for range time.Tick(100 * time.Millisecond) {
			for _, name := range []string{"/log", "/index"} {
				if os.WriteFile(name, make([]byte, 5000), 0o600) != nil {
					failed[name].Add(1)
				}
			}
		}
		return nil
	}
}

// oneMessage fails with one message for an error of the index, and for a crash.
func oneMessage(w *dst.World) {
	failed := map[string]*atomic.Int64{"/log": {}, "/index": {}}
	faults := withFaults(w, appender(failed), dst.Crashes|dst.FailingDisks)
	if failed["/index"].Load() > 0 || faults.Count(dst.Crashes) > 0 {
		w.Fatalf("an entry is missing")
	}
}

// threeChecks has one bug, which whichever check runs first finds.
func threeChecks(w *dst.World) {
	if withFaults(w, idle, dst.Crashes).Count(dst.Crashes) == 0 {
		return
	}
	err := errors.New("the header of the index is empty")
	switch w.Rand().IntN(3) {
	case 0:
		w.Fatalf("cannot read a key: %v", err)
	case 1:
		w.Fatalf("the replicas disagree: %v", err)
	default:
		w.Fatalf("the node does not start: %v", err)
	}
}

// twoFiles rewrites two files in place, each at a line of its own.
func twoFiles(w *dst.World) {
	withFaults(w, func() error {
		for _, name := range []string{"users", "orders"} {
			if data, err := os.ReadFile("/" + name); err == nil && len(data) == 0 {
				w.Fatalf("cannot load the %s file: its content is too short", name)
			}
		}
		for range time.Tick(100 * time.Millisecond) {
			_ = os.WriteFile("/users", []byte("x"), 0o600)
			_ = os.WriteFile("/orders", []byte("x"), 0o600)
		}
		return nil
	}, dst.Crashes)
}

// inPlace truncates a file at one line and writes it at another. A crash or a disk error can empty it.
func inPlace(w *dst.World) {
	withFaults(w, func() error {
		for {
			if data, err := os.ReadFile("/users"); err == nil && len(data) == 0 {
				w.Fatalf("the users are gone")
			}
			if f, err := os.OpenFile("/users", os.O_WRONLY|os.O_TRUNC, 0o600); err == nil {
				_, _ = f.WriteString("x")
				_ = f.Close()
			} else if os.WriteFile("/new", []byte("x"), 0o600) == nil {
				_ = os.Rename("/new", "/users")
			}
			time.Sleep(100 * time.Millisecond)
		}
	}, dst.Crashes|dst.FailingDisks)
}

// twoCrashes survives a torn record, but not a second start after that.
func twoCrashes(w *dst.World) {
	const record = 5001
	withFaults(w, func() error {
		if _, err := os.Stat("/repaired"); err == nil {
			w.Fatalf("the store was repaired before")
		}
		if data, err := os.ReadFile("/users"); err == nil && len(data)%record != 0 {
			_ = os.WriteFile("/repaired", nil, 0o600)
		}
		f, err := os.OpenFile("/users", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
		syscall.Sync()
		for ; err == nil; time.Sleep(100 * time.Millisecond) {
			_, err = f.Write(make([]byte, record))
		}
		return err
	}, dst.Crashes|dst.PowerLosses)
}

func fourCrashes(w *dst.World) {
	if withFaults(w, appender(nil), dst.Crashes).Count(dst.Crashes) >= 4 {
		w.Fatalf("the store has run out of epochs")
	}
}

// errorAndRestart ignores a disk error, which shows at the next start.
func errorAndRestart(w *dst.World) {
	failed := map[string]*atomic.Int64{"/log": {}, "/index": {}}
	withFaults(w, func() error {
		if failed["/index"].Load() > 0 {
			w.Fatalf("an entry is missing")
		}
		return appender(failed)()
	}, dst.Restarts|dst.FailingDisks)
}

// fiveBugs fails in five ways without any fault.
func fiveBugs(w *dst.World) {
	switch w.Seed() % 5 {
	case 0:
		w.Failf("a read was stale")
	case 1:
		w.Failf("a write was lost")
	case 2:
		w.Failf("the counter went back")
	case 3:
		w.Failf("the lock had two owners")
	default:
		w.Failf("an event came twice")
	}
}

// shifted needs one timing in three. A crash is harmless, but decides the timing.
func shifted(w *dst.World) {
	faults := withFaults(w, idle, dst.Crashes)
	order := make(chan int, 3)
	for i := range 3 {
		go func() { order <- i }()
	}
	if <-order == faults.Count(dst.Crashes)%3 {
		w.Fatalf("the wrong worker was first")
	}
}

// recovering needs a time to recover from a pause, or never does if that is 0. It does not survive two.
func recovering(w *dst.World, needs time.Duration, polls *atomic.Int64) {
	pauses := withFaults(w, idle, dst.Pauses).Count(dst.Pauses)
	start := w.Elapsed()
	w.Eventually("the store recovers", time.Hour, func() error {
		polls.Add(1)
		if pauses > 1 || pauses == 1 && (needs == 0 || w.Elapsed()-start < needs) {
			return errors.New("it is still replaying")
		}
		return nil
	})
}

// hiddenBug has a bug that needs a crash, in one seed. Unless crashes keep interrupting it, the store
// has another one first, which needs no fault.
func hiddenBug(w *dst.World, message string) {
	var crashes int
	if w.Seed() == 2 {
		crashes = withFaults(w, appender(nil), dst.Crashes|dst.RestartStorm).Count(dst.Crashes)
	}
	if crashes < 5 {
		w.Failf("a compaction has dropped a key")
	}
	if crashes > 0 {
		w.Failf("%s", message)
	}
}

func init() {
	child.Tests["hidden bug"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { hiddenBug(w, os.Getenv("MESSAGE")) }, dst.Seeds(3))
	}
	child.Tests["one message"] = func(t *testing.T) { dst.Run(t, oneMessage, dst.Seeds(40)) }
	child.Tests["three checks"] = func(t *testing.T) { dst.Run(t, threeChecks, dst.Seeds(20)) }
	child.Tests["two files"] = func(t *testing.T) { dst.Run(t, twoFiles, dst.Seeds(40)) }
	child.Tests["in place"] = func(t *testing.T) { dst.Run(t, inPlace, dst.Seeds(60)) }
	child.Tests["five bugs"] = func(t *testing.T) { dst.Run(t, fiveBugs, dst.Seeds(10)) }
	child.Tests["shifted"] = func(t *testing.T) { dst.Run(t, shifted, dst.Seeds(20)) }
	child.Tests["two crashes"] = func(t *testing.T) { dst.Run(t, twoCrashes, dst.Seeds(40)) }
	child.Tests["four crashes"] = func(t *testing.T) { dst.Run(t, fourCrashes, dst.Seeds(20)) }
	child.Tests["error and restart"] = func(t *testing.T) { dst.Run(t, errorAndRestart, dst.Seeds(40)) }
	child.Tests["consequence"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			faults := withFaults(w, idle, dst.Crashes|dst.ClockSteps)
			if faults.Count(dst.Crashes) > 0 {
				w.Failf("a write was lost")
				w.Failf("the sum is wrong")
				if faults.Count(dst.ClockSteps) > 0 {
					w.Failf("a lease has ended early")
				}
			}
		}, dst.Seeds(40))
	}
	child.Tests["recovering"] = func(t *testing.T) {
		needs, _ := time.ParseDuration(os.Getenv("NEEDS"))
		var polls atomic.Int64
		var long int
		dst.Run(t, func(w *dst.World) {
			polls.Store(0)
			defer func() {
				if polls.Load() > 1000 {
					long++
				}
			}()
			recovering(w, needs, &polls)
		})
		fmt.Println("runs with the full wait:", long)
	}
	child.Tests["pending"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a", idle)
			w.Eventually("views converge", 23*time.Minute, func() error { return errors.New("a lacks d") })
		}, dst.Limit(10*time.Minute))
	}
	child.Tests["stuck"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Eventually("views converge", 3*time.Hour, func() error { return errors.New("a lacks d") })
		}, dst.Limit(2*time.Hour))
	}
	child.Tests["polled"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			polls := make(chan int)
			w.Host("a", func() error {
				for i := range 5 {
					fmt.Println("replayed segment", i)
				}
				for n := range polls {
					fmt.Println("served request", n)
				}
				return nil
			})
			w.Eventually("a has a leader", time.Minute, func() error {
				polls <- int(w.Elapsed())
				return errors.New("it has none")
			})
		}, dst.Seeds(1))
	}
}

// tableRow matches a row, or the line of a block that stands for the only one.
var tableRow = regexp.MustCompile(`(?m)^ +(\d+ +(kept=)?[\d(][\d, …)]*  \w+_test\.go|faults: ).*$`)

func rowsOf(t *testing.T, r child.Result, want int) string {
	t.Helper()
	rows := tableRow.FindAllString(r.Out, -1)
	if len(rows) != want {
		t.Errorf("got %d rows, want %d:\n%s", len(rows), want, r.Out)
	}
	return strings.Join(rows, "\n")
}

func TestRowIsSplitByFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "one message", nil, diagnosed).Has(t, "by their message alone")
	rowsOf(t, r, 2)
	matches(t, r, `missing +requires crash$`, `missing +requires disk-error at /index$`)
}

func TestRowIsSplitByLines(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "two files", nil, diagnosed).Has(t).HasNot(t, " also ")
	rowsOf(t, r, 2)
	matches(t, r, `users file.* +requires crash$`, `orders file.* +requires crash$`)
}

func TestUpdateInPlaceHasOneRow(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "in place", nil, diagnosed).Has(t)
	rowsOf(t, r, 1)
	matches(t, r, `faults: requires (crash, or disk-error at /users|disk-error at /users, or crash)$`)
}

func TestRowsAreJoinedByCause(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	dir := t.TempDir()
	rowsOf(t, child.RunIn(t, dir, "three checks", nil).Has(t), 3)
	r := child.RunIn(t, dir, "three checks", nil, diagnosed).Has(t, "cannot read a key", "replicas disagree", "does not start")
	rowsOf(t, r, 1)
	if files, _ := os.ReadDir(dir + "/testdata/dst/TestChild"); len(files) != 1 {
		t.Errorf("got the saved failures %v, want one", files)
	}
}

func TestRowNamesItsSavedFailure(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	t.Parallel()
	dir := t.TempDir()
	child.RunIn(t, dir, "three checks", nil, diagnosed, "-dst.seed=1").Has(t)
	r := child.RunIn(t, dir, "three checks", nil, diagnosed).Has(t, "regression case 1 failed")
	r.Has(t, "20 seeds have this cause", "faults: requires crash", "-dst.seeds=kept")
	rowsOf(t, r, 1)
}

func TestEachCauseIsDiagnosed(t *testing.T) {
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "five bugs", nil, diagnosed).Has(t)
	if rows := rowsOf(t, r, 5); strings.Count(rows, "requires no fault") != 5 {
		t.Errorf("not every row has a cause:\n%s", r.Out)
	}
}

// The second failure is a consequence of the first. The third needs a further fault.
func TestLaterFailuresAreDiagnosed(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "consequence", nil, diagnosed).Has(t)
	rowsOf(t, r, 2)
	matches(t, r, `write was lost +requires crash\n +also .*the sum is wrong$`, `ended early +requires clock; crash$`)
}

func TestBugWithoutFaultsDoesNotEndMinimization(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	t.Parallel()
	dir := t.TempDir()
	env := []string{"MESSAGE=the epoch went back"}
	r := child.RunIn(t, dir, "hidden bug", env, diagnosed).Has(t, "the minimized run has another failure first")
	matches(t, r, `dropped a key +requires no fault$`, `went back +requires crash$`)
	child.RunIn(t, dir, "hidden bug", env, "-dst.seeds=kept").Has(t, "the epoch went back").HasNot(t, "out of date")

	// A failure is not ignored in its own diagnosis for having the words of another.
	env = []string{"MESSAGE=a compaction has dropped a key"}
	child.RunIn(t, t.TempDir(), "hidden bug", env, diagnosed).Has(t).HasNot(t, "no diagnosis")
}

func TestCauseIsSetAside(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	t.Parallel()
	dir := t.TempDir()
	child.RunIn(t, dir, "one message", nil, diagnosed).Has(t, "set aside: '-dst.avoid=disk-error at /index'", "set aside: -dst.avoid=crash")
	r := child.RunIn(t, dir, "one message", nil, diagnosed, "-dst.avoid=disk-error at /index").Has(t, "a known failure")
	matches(t, r, `faults: requires crash$`)
	rowsOf(t, r, 1)
	child.RunIn(t, dir, "one message", nil, "-dst.avoid=crash", "-dst.avoid=disk-error at /index").Passes(t).Says(t, "[avoided-faults]")
	child.RunIn(t, t.TempDir(), "one message", nil, "-dst.avoid=crash; disk-error at /log").Has(t, "an entry is missing")
	child.Run(t, "one message", "-dst.avoid=crashes").Has(t, "expected one of network,", `found "crashes"`)
}

func TestFaultThatOnlyShiftsIsNoCause(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	t.Parallel()
	for seed := 1; seed <= 10; seed++ {
		r := child.RunIn(t, t.TempDir(), "shifted", nil, diagnosed, fmt.Sprint("-dst.seed=", seed))
		r.HasNot(t, "because store crashed")
	}
	child.RunIn(t, t.TempDir(), "three checks", nil, diagnosed).Has(t, "because store crashed")
}

func TestCauseHasSecondCrash(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "two crashes", nil, diagnosed).Has(t)
	matches(t, r, `requires crash; lost-data at /users$`)
}

func TestNeededCrashesAreNoShifters(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	t.Parallel()
	child.RunIn(t, t.TempDir(), "four crashes", nil, diagnosed).Has(t, "crashed at another point").HasNot(t, "set the timing")
}

func TestDiskErrorOutranksRestart(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	child.RunIn(t, t.TempDir(), "error and restart", nil, diagnosed).Has(t, "It fails because store's disk")
}

func TestRerunsWaitBriefly(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	run := func(needs string) child.Result {
		env := []string{"NEEDS=" + needs}
		return child.RunIn(t, t.TempDir(), "recovering", env, diagnosed, "-dst.seed=2", "-dst.workers=0").Has(t, "still false after 1h0m0s")
	}
	// The seed, and its minimized run, which also gets the test of its script.
	matches(t, run("0"), `^runs with the full wait: [23]$`, `minimized run .*\n +It fails because store was paused`)

	// One pause only seems to fail, if reruns wait too briefly.
	matches(t, run("10m"), `because store was paused.*\n +required: store was paused`)
}

func TestLimitNamesPendingCheck(t *testing.T) {
	r := child.Run(t, "pending", "-dst.seed=1").Has(t, `"views converge" still false after`, "limit of 10m", "a lacks d", "raise dst.Limit")
	r.HasNot(t, "made before dst.Run", "goroutine 1")
	child.Run(t, "stuck", "-dst.seed=1").Has(t, "limit of 2h").HasNot(t, "raise dst.Limit")
}

func TestFailedWaitShowsLastProgress(t *testing.T) {
	for _, flag := range []string{"-dst.shrink=0", diagnosed} {
		r := child.RunIn(t, t.TempDir(), "polled", nil, flag).Has(t, "replayed segment 4")
		if n := strings.Count(r.Out, "served request"); n > 1 {
			t.Errorf("with %s, the report has %d polls:\n%s", flag, n, r.Out)
		}
	}
}

func TestBudgetEndsSweep(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	t.Parallel()
	child.Run(t, "quick", "-dst.budget=200ms").Passes(t).HasNot(t, "remaining seeds", "stopped")
	child.Run(t, "quick", "-dst.budget=1h", "-dst.seeds=20").Passes(t).Says(t, "20 seeds passed")
	child.Run(t, "quick", "-dst.budget=0").Has(t, "expected a positive CPU time")
	r := child.RunIn(t, t.TempDir(), "three checks", []string{"DST_SHRINK="}, "-dst.budget=5s").Has(t, "requires crash")
	r.HasNot(t, "remaining seeds")
}
