//go:build dst

package sweeps

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/tests/child"
)

// holdFiles has the body open files on three hosts, for which NoLeaks gives a notice.
func holdFiles(w *dst.World) {
	hosts := []*dst.Host{w.Host("a"), w.Host("b"), w.Host("c")}
	nothing := dst.Op{Name: "nothing", Do: func(context.Context, dst.Call) error { return nil }}
	w.Host("client").Clients(dst.Workload{Checks: dst.NoLeaks, Until: time.Second}, nothing).Wait()
	for _, h := range hosts {
		h.Go(func() {
			var files [10]*os.File
			for i := range files {
				files[i], _ = os.Open("/")
			}
			time.Sleep(time.Hour)
			runtime.KeepAlive(&files)
		})
	}
	time.Sleep(time.Second)
}

func init() {
	child.Tests["open files"] = func(t *testing.T) { dst.Run(t, holdFiles) }
	// The host does without /sbin/ip, unless NEEDS_IP is set.
	child.Tests["missing program"] = func(t *testing.T) {
		needed := os.Getenv("NEEDS_IP") != ""
		dst.Run(t, func(w *dst.World) {
			h := w.Host("a", func() error { select {} })
			var missing error
			h.Do(func() { missing = exec.Command("/sbin/ip", "route").Run() })
			faults := w.Chaos(dst.Chaos{Kinds: dst.Crashes})
			faults.Wait()
			switch crashed := faults.Count(dst.Crashes) > 0; {
			case needed && w.Seed()%2 == 0:
				w.Failf("no route: %v", missing)
			case needed:
				w.Failf("no address: %v", missing)
			case crashed:
				w.Failf("it has crashed")
			}
		})
	}
}

// probeThenNeed probes for /sbin/ip at each boot, and needs a program after a crash.
func probeThenNeed(program string) func(*testing.T) {
	start := func(name string) error { return exec.Command(name).Start() }
	helper := func(name string) error { return start(name) }
	return func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a", func() error {
				_ = helper("/sbin/ip")
				if os.Mkdir("/dirty", 0o700) != nil && helper(program) != nil {
					return errors.New("cannot recover")
				}
				select {}
			})
			w.Chaos(dst.Chaos{Kinds: dst.Crashes}).Wait()
		})
	}
}

func init() {
	child.Tests["needs ip"] = probeThenNeed("/sbin/ip")
	child.Tests["needs fsck"] = probeThenNeed("/sbin/fsck")
	child.Tests["expected with notice"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			holdFiles(w)
			if w.Seed() == 3 {
				w.Failf("planted")
			}
		}, dst.ExpectFailure("planted"))
	}
}

func TestHarmlessGapHidesNoOther(t *testing.T) {
	newProject(t, "needs fsck").run().Has(t, "not simulated: host a: execve: fork/exec of /sbin/fsck").HasNot(t, "exec of /sbin/ip, which is not a registered program, called")
	newProject(t, "needs ip").run().Has(t, "not simulated: host a: execve: fork/exec of /sbin/ip")
}

// The notices of a test with ExpectFailure may be effects of its bug, so they count only if named.
func TestQuietNoticesCountIfNamed(t *testing.T) {
	const id = "[leak-not-repeated]"
	child.Run(t, "expected with notice", "-dst.notices=all=fail").Passes(t).HasNot(t, id)
	child.Run(t, "expected with notice", "-dst.notices=leak-not-repeated=show").Passes(t).Says(t, id)
	child.Run(t, "expected with notice", "-dst.notices=leak-not-repeated=fail").Has(t, id).HasNot(t, "=fail -dst.seed")
	newProject(t, "missing program").run("-dst.seeds=60", "-dst.shrink=0", "-dst.notices=not-simulated=show").Has(t, "[not-simulated]")
}

func TestListsOfNoticesAddUp(t *testing.T) {
	child.Run(t, "open files", "-dst.notices=all=fail", "-dst.notices=shard=hide").Has(t, " -dst.notices=leak-not-repeated=fail -dst.seed=1")
	env := []string{"DST_NOTICES=all=fail"}
	child.RunEnv(t, "open files", env, "-dst.notices=shard=hide").Has(t, "[leak-not-repeated]")
	child.RunEnv(t, "open files", env, "-dst.notices=all=show").Passes(t)
}

func TestNoticeForSeveralHostsIsPrintedOnce(t *testing.T) {
	r := child.Run(t, "open files").Passes(t).Says(t, "in 5 seeds, NoLeaks did not check whether host ", "[leak-not-repeated]", "likewise on ")
	if n := strings.Count(r.Out, "could not repeat"); n != 1 {
		t.Errorf("the notice is printed %d times:\n%s", n, r.Out)
	}
}

func TestNoticesCanFailOrBeHidden(t *testing.T) {
	const message = "could not repeat"
	child.Run(t, "open files", "-dst.notices=leak-not-repeated=hide").Passes(t).HasNot(t, message)
	child.Run(t, "open files", "-dst.notices=leak-not-repeated=fail").Has(t, "-dst.notices makes this a failure", message)
	child.RunEnv(t, "open files", []string{"DST_NOTICES=all=fail"}).Has(t, message)
	child.Run(t, "open files", "-dst.notices=exit-on-bad-disk=fail").Passes(t).Says(t, message)
	child.Run(t, "open files", "-dst.notices=exits=fail").Has(t, `found "exits"`, "dst help notices")

	const moved = "seeds start at 9"
	child.Run(t, "open files", "-dst.from=9", "-dst.notices=all=fail,leak-not-repeated=hide").Passes(t).Says(t, moved)
	child.Run(t, "open files", "-dst.from=9", "-dst.notices=seeds-moved=fail").Has(t, moved)
}

func TestResultsHaveNotices(t *testing.T) {
	path := filepath.Join(t.TempDir(), "results.json")
	child.Run(t, "open files", "-dst.seeds=40", "-dst.workers=2", "-dst.notices=all=hide", "-dst.json="+path).Passes(t)
	var sweep *report.Sweep
	for line := range strings.Lines(child.ReadFile(t, path)) {
		var e report.Entry
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatal(err)
		}
		if e.Ended != nil && !slices.Equal(e.Ended.Notices, []notice.ID{"leak-not-repeated"}) {
			t.Errorf("seed %d has the notices %v", e.Ended.Seed, e.Ended.Notices)
		}
		sweep = e.Sweep
	}
	if sweep == nil || len(sweep.Notices) != 1 {
		t.Fatalf("expected a sweep with one notice, found %+v", sweep)
	}
	if n := sweep.Notices[0]; n.ID != "leak-not-repeated" || n.Seeds != 40 || n.Seed != 1 || len(n.Hosts) != 3 {
		t.Errorf("got the notice %+v, want leak-not-repeated in 40 seeds and on 3 hosts", n)
	}
}

func TestHarmlessGapIsLeftOut(t *testing.T) {
	const gap = "not simulated: host a: execve"
	newProject(t, "missing program").run("-dst.seeds=60", "-dst.shrink=0").Has(t, "it has crashed").HasNot(t, gap)
	newProject(t, "missing program").run("-dst.seed=1").Has(t, "it has crashed").HasNot(t, gap).Reports(t, "/sbin/ip")
}

func TestSuspectGapIsShownOnce(t *testing.T) {
	r := child.RunIn(t, t.TempDir(), "missing program", []string{"NEEDS_IP=1"}).Has(t, "no route", "no address")
	if n := strings.Count(r.Out, "not simulated: host a: execve"); n != 1 {
		t.Errorf("the gap is shown %d times, want once:\n%s", n, r.Out)
	}
}
