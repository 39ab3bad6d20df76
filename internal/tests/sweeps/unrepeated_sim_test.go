//go:build dst

package sweeps

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func inWorker() bool { return os.Getenv("DST_WORK") != "" }

// pause is the function in which the runs of these tests first differ.
func pause(d time.Duration) { time.Sleep(d) }

// placeOfPause returns how a report names the line of pause.
func placeOfPause() string {
	_, _, line, _ := runtime.Caller(0)
	return fmt.Sprintf("sweeps.pause at unrepeated_sim_test.go:%d", line-4)
}

// countProcess adds a byte to the file that the test has named, and returns the size of that.
func countProcess(t *testing.T) int64 {
	f, err := os.OpenFile(os.Getenv("PROCESSES"), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }() // its write is checked
	if _, err := f.WriteString("."); err != nil {
		t.Fatal(err)
	}
	info, err := f.Stat()
	if err != nil {
		t.Fatal(err)
	}
	return info.Size()
}

func init() {
	child.Tests["fails in workers"] = func(t *testing.T) {
		process := countProcess(t)
		worker := inWorker()
		dst.Run(t, func(w *dst.World) {
			pause(time.Duration(process) * time.Millisecond)
			switch {
			case w.Seed() < 30:
			case worker || os.Getenv("ALSO_HERE") != "":
				w.Logf("the log of the failed run")
				w.Failf("a write was lost")
			default:
				w.Logf("the log of another run")
				t.Log("the test's log of another run")
				time.Sleep(time.Hour)
				if os.Getenv("OTHER") != "" {
					w.Failf("the disk is full")
				}
			}
		})
	}
	child.Tests["fails first"] = func(t *testing.T) {
		if inWorker() && os.Getenv("EXITS") != "" {
			os.Exit(3)
		}
		filled := false
		dst.Run(t, func(w *dst.World) {
			if !filled {
				filled = true
				pause(time.Second)
				w.Failf("the cache was cold")
			}
			pause(time.Millisecond)
		})
	}
	child.Tests["fails once"] = func(t *testing.T) {
		isFirst := countProcess(t) == 1
		dst.Run(t, func(w *dst.World) {
			if isFirst {
				isFirst = false
				w.Failf("only once")
			}
		})
	}
}

// runCounted runs a child that calls countProcess, and returns how many processes did.
func runCounted(t *testing.T, name string, env []string, args ...string) (child.Result, int) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "processes")
	r := child.RunIn(t, t.TempDir(), name, append(env, "PROCESSES="+path), args...)
	return r, len(child.ReadFile(t, path))
}

func TestWorkersFailureKeepsItsOwnRun(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ env, here string }{
		{env: "OTHER=", here: "in the test process the seed passed"},
		{env: "OTHER=1", here: "the disk is full"},
	} {
		r, _ := runCounted(t, "fails in workers", []string{c.env}, "-dst.seeds=60", "-dst.workers=2")
		r.Has(t, "31 of 60 seeds failed", "seed 30 failed at 0.0", "the log of the failed run", c.here)
		r.Has(t, "31 seeds failed at the same check").HasNot(t, "log of another run", "3600.")
		r.Reports(t, "a write was lost", "the log of the failed run", "first differ")
	}
}

func TestRunsAreComparedOnceForEachCause(t *testing.T) {
	t.Parallel()
	r, processes := runCounted(t, "fails in workers", nil, "-dst.seeds=60", "-dst.workers=2", diagnosed)
	r.Has(t, "first differ", "differ even between new processes", "3 of 3 failed").HasNot(t, "-dst.check", "-dst.trace")
	if n := strings.Count(r.Out, "first differ"); n != 1 {
		t.Errorf("the comparison is shown %d times:\n%s", n, r.Out)
	}
	const want = 1 + 2 + 3 // the test process, the workers, and those of one comparison
	if processes != want {
		t.Errorf("%d processes ran the test, want %d:\n%s", processes, want, r.Out)
	}
}

func TestSameFailureAfterOtherStepsIsCompared(t *testing.T) {
	t.Parallel()
	r, _ := runCounted(t, "fails in workers", []string{"ALSO_HERE=1"}, "-dst.seeds=60", "-dst.workers=2")
	r.Has(t, "seed 30 does not repeat", placeOfPause()).HasNot(t, "this run was in a worker")
}

// Two further runs in the test process would agree, since both find the cache filled.
func TestFirstRunOfProcessIsCompared(t *testing.T) {
	t.Parallel()
	for _, seeds := range []string{"-dst.seed=1", "-dst.seeds=3"} {
		r := child.RunIn(t, t.TempDir(), "fails first", nil, seeds, diagnosed)
		r.Has(t, "the cache was cold", "first differ", placeOfPause(), "state that an earlier run left").HasNot(t, "-dst.check")
	}
}

func TestComparisonWithoutNewProcess(t *testing.T) {
	t.Parallel()
	const want = "2 traced runs did not differ; none of them was the first in a process"
	child.RunIn(t, t.TempDir(), "fails first", nil, "-dst.seed=1", "-dst.workers=0", diagnosed).Has(t, want)
	child.RunIn(t, t.TempDir(), "fails first", []string{"EXITS=1"}, "-dst.seed=1", diagnosed).Has(t, want)
}

func TestComparisonWithoutDifference(t *testing.T) {
	t.Parallel()
	r, _ := runCounted(t, "fails once", nil, "-dst.seed=1", diagnosed)
	r.Has(t, "only once", "4 traced runs did not differ").HasNot(t, "first differ", "likely reason")
}

func init() {
	child.Tests["lose unless repeated"] = func(t *testing.T) {
		var last uint64
		dst.Run(t, func(w *dst.World) {
			isRepeated := w.Seed() == last && os.Getenv("FORGET") != ""
			last = w.Seed()
			if !isRepeated {
				lose(w)
			}
		}, dst.Seeds(1))
	}
}

// The search for a stale saved failure finds a seed, whose next run passes.
func TestUnconfirmedFailureIsCompared(t *testing.T) {
	t.Parallel()
	p := newProject(t, "lose unless repeated")
	p.run("-dst.seed=14").Has(t)
	p.run("SENDER=c", "FORGET=1", "-dst.seeds=kept").Has(t, "ran differently the second time", "first differ").HasNot(t, "-dst.check")
}

func init() {
	child.Tests["prints bytes"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			switch w.Seed() {
			case 14:
				t.Errorf("%s", "\xff\xfe")
			case 15:
				w.Failf("the magic is not \xff\xfe")
			}
		}, dst.Seeds(1))
	}
}

// A worker's failure arrives as JSON, which has only UTF-8.
func TestFailureWithBytesRepeats(t *testing.T) {
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "prints bytes", nil, "-dst.seeds=60", "-dst.workers=2", diagnosed)
	r.Has(t, "seed 14 failed", "seed 15 failed").HasNot(t, "does not repeat", "in a worker", "no diagnosis")
}

func init() {
	child.Tests["fails near the limit"] = func(t *testing.T) {
		const most = 64 << 20
		worker := inWorker()
		runs := 0 // of seed 14 in this process
		dst.Run(t, func(w *dst.World) {
			if w.Seed() != 14 {
				return
			}
			runs++
			exceedIf := func(run string) {
				if os.Getenv("EXCEEDS") == run {
					runtime.KeepAlive(make([]byte, most+1))
				}
			}
			if !worker {
				exceedIf(strconv.Itoa(runs))
			}
			w.Failf("a write was lost")
			if worker {
				exceedIf("worker")
			}
			pause(time.Second)
		}, dst.Seeds(1), dst.LimitResources(dst.Resources{Memory: most}))
	}
}

// Memory is measured in real time, so a run that its limit ends says nothing about the seed's other runs.
func TestRunAtLimitIsNotCompared(t *testing.T) {
	t.Parallel()
	for _, run := range []string{"worker", "2", "3"} {
		r := child.RunIn(t, t.TempDir(), "fails near the limit", []string{"EXCEEDS=" + run}, "-dst.seeds=60", "-dst.workers=1", diagnosed)
		r.Has(t, "a write was lost").HasNot(t, "does not repeat", "outside the simulation")
	}
}
