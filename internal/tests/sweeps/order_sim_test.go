//go:build dst

package sweeps

import (
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// waysToFail each report a failure with the given message, and let the body go on.
var waysToFail = map[string]func(t *testing.T, w *dst.World, message string){
	"Errorf": func(t *testing.T, _ *dst.World, message string) {
		t.Helper()
		t.Error(message)
	},
	"Failf": func(_ *testing.T, w *dst.World, message string) { w.Failf("%s", message) },
	"panic": func(_ *testing.T, w *dst.World, message string) {
		w.Host(message, func() error { panic(message) })
		time.Sleep(time.Second)
	},
	"exit": func(_ *testing.T, w *dst.World, message string) {
		w.Host(message, func() error {
			os.Exit(3)
			return nil
		}).RestartPolicy(dst.RestartNever)
		time.Sleep(time.Second)
	},
}

// orders have the failure "earlier", and then the failure "later".
var orders = map[string]func(t *testing.T, w *dst.World){
	"Errorf, panic at once": func(t *testing.T, _ *dst.World) {
		t.Helper()
		t.Error("earlier")
		panic("later")
	},
	"panic, deferred Errorf": func(t *testing.T, _ *dst.World) {
		t.Helper()
		defer t.Error("later")
		panic("earlier")
	},
	"Errorf, exit at once": func(t *testing.T, w *dst.World) {
		t.Helper()
		w.Host("later", func() error {
			t.Error("earlier")
			os.Exit(3)
			return nil
		}).RestartPolicy(dst.RestartNever)
		time.Sleep(time.Second)
	},
	"exit, Fatal": func(t *testing.T, w *dst.World) {
		t.Helper()
		waysToFail["exit"](t, w, "earlier")
		t.Fatal("later")
	},
}

func init() {
	for first, earlier := range waysToFail {
		for second, later := range waysToFail {
			orders[first+", "+second] = func(t *testing.T, w *dst.World) {
				t.Helper()
				earlier(t, w, "earlier")
				later(t, w, "later")
			}
		}
	}
	for name, body := range orders {
		child.Tests["order "+name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { body(t, w) }, dst.Seeds(1))
		}
	}
}

func TestFailuresAreInTheirOrder(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	inOrder := regexp.MustCompile(`(?s)of virtual time: [^\n]*earlier.*then at [^\n]*later`)
	for name := range orders {
		if r := child.Run(t, "order "+name).Has(t); !inOrder.MatchString(r.Out) {
			t.Errorf("%s: the failures are out of order:\n%s", name, r.Out)
		}
	}
}

// Earlier releases put the failures of the world before those of t.Error, and exits after both.
func TestExpectedFailureNeedNotBeEarliest(t *testing.T) {
	for _, c := range []struct{ order, pattern string }{
		{order: "Errorf, Failf", pattern: "earlier"},
		{order: "Errorf, Failf", pattern: "later"},
		{order: "exit, Failf", pattern: "earlier"},
		{order: "exit, Failf", pattern: "later"},
	} {
		child.RunEnv(t, "order expected", []string{"ORDER=" + c.order, "PATTERN=" + c.pattern}).Passes(t)
	}
	child.RunEnv(t, "order expected", []string{"ORDER=Failf, Errorf", "PATTERN=later"}).Has(t, "earlier")
}

func init() {
	child.Tests["order expected"] = func(t *testing.T) {
		body := func(w *dst.World) { orders[os.Getenv("ORDER")](t, w) }
		dst.Run(t, body, dst.Seeds(1), dst.ExpectFailure(os.Getenv("PATTERN")))
	}
	child.Tests["order saved"] = func(t *testing.T) {
		saved := "dst saved failure 12\n# order_sim_test.go:1: " + os.Getenv("SAVED") + "\nend"
		dst.Run(t, func(w *dst.World) { orders["exit, Failf"](t, w) }, dst.Replay(1, saved))
	}
	child.Tests["exit examined late"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			waysToFail["exit"](t, w, "job")
			w.Failf("a write was lost")
			time.Sleep(time.Second)
			_ = w.Host("job").Err()
		}, dst.Seeds(1))
	}
}

// A rerun that ended at the failure would find the exit unexamined, and so have another first failure.
func TestExaminedExitPrecedesNoFailure(t *testing.T) {
	child.RunIn(t, t.TempDir(), "exit examined late", nil, diagnosed).Has(t, "minimized run").HasNot(t, "host job failed", "no diagnosis")
}

func TestSavedFailureNeedNotBeEarliest(t *testing.T) {
	const other = "was saved for another failure"
	child.RunEnv(t, "order saved", []string{"SAVED=later"}).Has(t, "earlier").HasNot(t, other)
	child.RunEnv(t, "order saved", []string{"SAVED=a key was dropped"}).Has(t, other)
}
