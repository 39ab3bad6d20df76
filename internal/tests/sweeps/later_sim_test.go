//go:build dst

package sweeps

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// laterFailures are the ways in which seed 7 fails after the failure that all seeds have.
var laterFailures = map[string]func(t *testing.T, w *dst.World){
	"a write was lost": func(_ *testing.T, w *dst.World) { w.Failf("a write was lost") },
	"a read was stale": func(t *testing.T, _ *dst.World) {
		t.Helper()
		t.Error("a notification came early")
		t.Error("a read was stale")
	},
	"a subtest is broken": func(t *testing.T, _ *dst.World) {
		t.Helper()
		t.Run("early", func(t *testing.T) { t.Error("a notification came early") })
		t.Run("broken", func(t *testing.T) { t.Error("a subtest is broken") })
	},
	"main of host app failed": func(_ *testing.T, w *dst.World) {
		w.Host("app", func() error {
			os.Exit(3)
			return nil
		}).RestartPolicy(dst.RestartNever)
		time.Sleep(time.Second)
	},
}

func notifyEarly(t *testing.T) func(*dst.World) {
	t.Helper()
	return func(w *dst.World) {
		for i := range 50 {
			w.Failf("notification %d came early", i)
		}
		if later := laterFailures[os.Getenv("LATER")]; later != nil && w.Seed() == 7 {
			later(t, w)
		}
	}
}

func init() {
	child.Tests["later"] = func(t *testing.T) { dst.Run(t, notifyEarly(t), dst.Seeds(10)) }
	child.Tests["later, expected"] = func(t *testing.T) { dst.Run(t, notifyEarly(t), dst.ExpectFailure("came early")) }
	child.Tests["helper"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			inner := func(message string) {
				t.Helper()
				w.Failf("%s", message)
			}
			outer := func(message string) {
				t.Helper()
				inner(message)
			}
			await := func(message string) {
				t.Helper()
				w.Eventually(message, time.Second, func() error { return errors.New("no") })
			}
			outer(thisLine())
			w.Host("app").Do(func() { inner(thisLine()) })
			w.Host("other").Do(func() {
				t.Helper() // without a caller in the program
				w.Failf("%s", thisLine())
			})
			await(thisLine())
		}, dst.Seeds(1))
	}
}

func thisLine() string {
	_, _, line, _ := runtime.Caller(1)
	return fmt.Sprint("line ", line)
}

func TestLaterFailureHasRow(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	for message := range laterFailures {
		r := child.RunEnv(t, "later", []string{"LATER=" + message}).Has(t)
		if !regexp.MustCompile(`\n +1 +\(7\) .*` + message + `.* \(follows another failure\)\n`).MatchString(r.Out) {
			t.Errorf("no row for %q:\n%s", message, r.Out)
		}
		child.RunEnv(t, "later", []string{"LATER=" + message}, "-dst.seed=7").Has(t, message)
		child.RunEnv(t, "later", []string{"LATER=" + message}, "-dst.known=came early").Has(t, "1 of 10 seeds failed", message)
	}
	child.Run(t, "later").Has(t, "10 of 10 seeds failed").HasNot(t, "follows another")
}

func TestFailureAfterExpectedOne(t *testing.T) {
	const notice = "another failure followed the expected one"
	child.RunEnv(t, "later, expected", []string{"LATER=a write was lost"}, "-dst.seed=7").Passes(t).Says(t, notice, "a write was lost")
	child.Run(t, "later, expected", "-dst.seed=7").Passes(t).HasNot(t, notice)
}

func TestHelperLine(t *testing.T) {
	out := child.Run(t, "helper").Has(t).Out
	found := map[string]bool{}
	for _, m := range regexp.MustCompile(`later_sim_test.go:(\d+): "?line (\d+)`).FindAllStringSubmatch(out, -1) {
		found[m[2]] = true
		if m[1] != m[2] {
			t.Errorf("the call at line %s is reported at line %s", m[2], m[1])
		}
	}
	if len(found) != 4 {
		t.Errorf("found %d of 4 failures:\n%s", len(found), out)
	}
}
