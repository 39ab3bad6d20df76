//go:build dst

package sweeps

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/memory"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/tests/child"
)

// fillTemporaryDirectory is the script of a shell in a mount namespace of its own.
const fillTemporaryDirectory = `mount -t tmpfs -o size=4k none "$TMPDIR" && echo full >"$TMPDIR/filler" && exec "$@"`

// runWithFullDisk runs a child that can create temporary files, but cannot write to them.
func runWithFullDisk(t *testing.T, name string, args ...string) child.Result {
	t.Helper()
	cmd := child.Command(t, name, nil, args...)
	cmd.Path = "/bin/sh"
	cmd.Args = append([]string{"sh", "-c", fillTemporaryDirectory, "sh"}, cmd.Args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	probe := exec.CommandContext(t.Context(), "/bin/sh", "-c", fillTemporaryDirectory, "sh", "true")
	probe.Env, probe.SysProcAttr = cmd.Env, cmd.SysProcAttr
	if err := probe.Run(); err != nil {
		t.Skip("needs user namespaces:", err)
	}
	out, err := cmd.CombinedOutput()
	return child.Result{Out: string(out), Failed: err != nil}
}

func init() {
	child.Tests["every seventh"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Env("API_TOKEN=" + strings.Repeat("s3cr", 5))
			fmt.Println("runs", w.Seed(), "with", strings.Repeat("s3cr", 5))
			if w.Seed()%7 == 0 {
				w.Failf("a seventh seed")
			}
			if w.Seed() == 30 && os.Getenv("DST_WORKERS") == "0" {
				os.Exit(3)
			}
		}, dst.Seeds(1))
	}
}

func TestFullTemporaryDirectory(t *testing.T) {
	r := runWithFullDisk(t, "every seventh", "-dst.seeds=60", "-dst.workers=2")
	r.Has(t, "8 of 60 seeds failed", "runs 60 with").HasNot(t, "process ended", "s3cr")

	t.Setenv("DST_WORKERS", "0")
	r = runWithFullDisk(t, "every seventh", "-dst.seeds=60")
	r.Has(t, "9 of 60 seeds failed", "the test process ended while seed 30 ran: exit status 3")
}

func TestCheckoutsHaveTheirOwnReports(t *testing.T) {
	t.Parallel()
	temp := "TMPDIR=" + t.TempDir()
	reportIn := func(dir string) string {
		r := child.RunIn(t, dir, "every seventh", []string{temp}, "-dst.seed=7").Has(t, "report: ")
		return regexp.MustCompile(`report: \S+`).FindString(r.Out)
	}
	a, b := t.TempDir(), t.TempDir()
	if first, other, again := reportIn(a), reportIn(b), reportIn(a); first == other || first != again {
		t.Errorf("one checkout has %q and then %q, and another has %q", first, again, other)
	}
}

// hold keeps some MiB reachable, and prints the kind of process that was able to.
func hold(w *dst.World, mebibytes int, where string) {
	data := make([]byte, mebibytes<<20)
	time.Sleep(time.Second)
	runtime.KeepAlive(data)
	fmt.Println(where, "held", mebibytes, "MiB for seed", w.Seed())
}

func init() {
	child.Tests["grows"] = func(t *testing.T) {
		countProcess(t)
		if os.Getenv("SMALL_MACHINE") != "" {
			sweep.AvailableMemory = func() int64 { return 5 * memory.MinShare }
		}
		where := "the test process"
		if inWorker() {
			where = "a worker"
		}
		dst.Run(t, func(w *dst.World) {
			if w.Seed()%20 == 0 {
				hold(w, 150, where)
			}
		}, dst.Seeds(1))
	}
	child.Tests["grows if lost"] = func(t *testing.T) {
		countProcess(t)
		const most = 64 << 20
		dst.Run(t, func(w *dst.World) {
			w.Host("a", func() error { select {} })
			w.Chaos(dst.Chaos{Kinds: dst.Crashes}).Wait()
			runtime.KeepAlive(make([]byte, most+1))
		}, dst.LimitResources(dst.Resources{Memory: most}))
	}
}

// Four workers fit, and none of them may hold 150 MiB. Two may.
func TestWorkersShareMemory(t *testing.T) {
	t.Parallel()
	r, processes := runCounted(t, "grows", []string{"SMALL_MACHINE=1"}, "-dst.seeds=60", "-dst.workers=16")
	r.Passes(t).Says(t, "60 seeds passed", "the test process held 150 MiB for seed 20", "a worker held 150 MiB for seed 40")
	if want := 1 + 4 + 2; processes != want {
		t.Errorf("%d processes ran the test, want %d:\n%s", processes, want, r.Out)
	}
}

func TestExceededMemoryIsDiagnosedInOneProcess(t *testing.T) {
	t.Parallel()
	r, processes := runCounted(t, "grows if lost", nil, "-dst.seed=1", "-dst.workers=4", diagnosed)
	r.Has(t, "exceeded the memory limit", "minimized run")
	if processes != 1 {
		t.Errorf("%d processes ran the test:\n%s", processes, r.Out)
	}
}
