//go:build dst

package sweeps

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/probe"
)

func init() {
	child.Tests["dealt"] = func(t *testing.T) {
		here := 0
		for range 2 { // calls of Run
			dst.Run(t, func(w *dst.World) {
				here++
				time.Sleep(time.Duration(w.Rand().IntN(1000)) * time.Millisecond) // virtual
				fmt.Fprintf(os.Stderr, "seed %d prints %d\n", w.Seed(), w.Rand().IntN(1000))
				probe.Sometimes(w.Seed()%10 == 0, "a tenth seed")
				switch w.Seed() {
				case 20:
					t.Skip("not this one")
				case 41, 42:
					w.Failf("on purpose")
				}
			}, dst.Seeds(7), dst.AllowMissed())
		}
		fmt.Println("here:", here)
	}
	child.Tests["dealt-crash"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			fmt.Println("runs", w.Seed())
			if w.Seed() == 30 {
				os.Exit(3)
			}
		})
	}
	child.Tests["dealt-near-limit"] = func(t *testing.T) {
		const most = 64 << 20
		dst.Run(t, func(w *dst.World) {
			if w.Seed() == 30 && os.Getenv("DST_WORK") != "" {
				runtime.KeepAlive(make([]byte, most+1))
			}
		}, dst.LimitResources(dst.Resources{Memory: most}))
	}
	child.Tests["dealt-differs"] = func(t *testing.T) {
		test := os.Getppid()
		dst.Run(t, func(w *dst.World) {
			if w.Seed() == 30 && os.Getenv("DST_WORK") != "" {
				w.Failf("in process %d", test)
			}
		})
	}
}

// What a sweep says is the same with any number of workers, but for what the test's own
// variables have.
func TestWorkers(t *testing.T) {
	for _, v := range []string{"-test.v=false", "-test.v"} {
		said := func(workers string) (out string, here string) {
			r := child.Run(t, "dealt", v, "-dst.v", "-dst.seeds=1-60", "-dst.workers="+workers).Has(t, "seed 41 failed", "same check: 41, 42\n")
			var b strings.Builder
			for line := range strings.Lines(r.Out) {
				switch word := strings.Fields(line + " -"); {
				case word[0] == "here:":
					here = word[1]
				case strings.HasPrefix(word[0], "seed="), len(word) > 2 && word[2] == "prints", strings.Contains(line, "a tenth seed"),
					v == "-test.v" && strings.Contains(line, "not this one"): // otherwise only a seed that fails shows its log
					b.WriteString(line)
				case len(word) > 2 && word[0] == "---": // but for the time that it took
					b.WriteString(strings.Join(word[:3], " ") + "\n")
				}
			}
			return b.String(), here
		}
		alone, all := said("0")
		dealt, some := said("3")
		if diff := cmp.Diff(strings.Split(alone, "\n"), strings.Split(dealt, "\n")); diff != "" {
			t.Errorf("%s: workers change the output (-without +with):\n%s", v, diff)
		}
		if n := strings.Count(dealt, "prints"); n < 120 {
			t.Errorf("%d of 120 runs printed something:\n%s", n, dealt)
		}
		// Without workers all runs, and those of failures that are looked at again; with three,
		// seven of the first seeds of each call, and its first failure, which runs twice.
		if all < "120" || some != "18" {
			t.Errorf("%s: the test's process ran %s and %s seeds, want 120 and 18", v, all, some)
		}
	}
}

// A seed that ends a worker ends the test's process as well, and costs one seed.
func TestWorkerCrash(t *testing.T) {
	r := child.Run(t, "dealt-crash", "-dst.seeds=60", "-dst.workers=2").Has(t, "the test process ended while seed 30 ran: exit status 3", "60 of seeds 1-60 ran, 1 failed: 30")
	for seed := 1; seed <= 60; seed++ {
		if n := strings.Count(r.Out, fmt.Sprintf("runs %d\n", seed)); n != 1 {
			t.Errorf("what seed %d printed is there %d times:\n%s", seed, n, r.Out)
		}
	}
}

func init() {
	child.Tests["dealt-killed"] = func(t *testing.T) {
		fmt.Println("test process:", os.Getpid())
		dst.Run(t, func(w *dst.World) {
			if w.Seed()%100 == 0 {
				w.Failf("a hundredth seed")
			}
		}, dst.Seeds(5))
	}
}

// Something else may end the test's process while workers run the seeds. The sweep goes on.
func TestKilledSweep(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	cmd := child.Command(t, "dealt-killed", nil, "-dst.seeds=20000", "-dst.v", "-dst.workers=2")
	var errors strings.Builder
	cmd.Stderr = &errors
	pid, failed := 0, map[string]int{}
	child.Lines(t, cmd, func(line string) {
		fmt.Sscanf(line, "test process: %d", &pid)
		if seed, _, ok := strings.Cut(line, " fingerprint="); ok && strings.HasSuffix(line, " FAIL") {
			if failed[seed]++; len(failed) == 50 && pid > 0 {
				syscall.Kill(pid, syscall.SIGKILL)
				pid = -1
			}
		}
	})
	if told := strings.Count(errors.String(), "the test process ended "); pid <= 0 || told != 1 || len(failed) < 199 || len(failed) > 201 { // it may have run a seed
		t.Errorf("%d of 200 seeds are told that fail, and %d ends of the process; the last is %d; its errors:\n%s", len(failed), told, pid, errors.String())
	}
}

func init() {
	child.Tests["dealt-alone"] = func(t *testing.T) {
		if os.Getenv("DST_WORK") != "" {
			t.Fatal("the port is in use")
		}
		dst.Run(t, func(w *dst.World) { fmt.Println("runs", w.Seed()) })
	}
}

// A test that cannot run twice at once runs all seeds by itself, and says so.
func TestWorkersThatFail(t *testing.T) {
	r := child.Run(t, "dealt-alone", "-dst.seeds=60").Passes(t).Says(t, "TestChild: continuing with fewer workers")
	if n := strings.Count(r.Out, "runs "); n != 60 {
		t.Errorf("%d seeds ran, want 60:\n%s", n, r.Out)
	}
}

// A failure that the test's own process does not have is one all the same.
func init() {
	child.Tests["cleanup-of-seed"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			seed := w.Seed()
			t.Cleanup(func() {
				if seed == 50 {
					t.Error("an expected call is missing")
				}
				if seed == 70 {
					panic("closed twice")
				}
			})
		}, dst.Seeds(1))
	}
}

func TestCleanupFailsInWorker(t *testing.T) {
	child.Run(t, "cleanup-of-seed", "-dst.seeds=60", "-dst.workers=2").Has(t, "failed in a worker", "an expected call is missing")
	child.Run(t, "cleanup-of-seed", "-dst.seeds=51-90", "-dst.workers=2").Has(t, "failed in a worker", "panic(")
	child.Run(t, "cleanup-of-seed", "-dst.seeds=40", "-dst.workers=2").Passes(t)
}

func TestWorkerDiffers(t *testing.T) {
	child.Run(t, "dealt-differs", "-dst.seeds=60", "-dst.workers=2").Has(t, "seed 30 failed at", "in the test process the seed passed", "--- FAIL: TestChild/seed=30")
}

func init() {
	child.Tests["dealt-slow"] = func(t *testing.T) {
		var told atomic.Bool // that seed 7 has failed
		if os.Getenv("DST_WORK") != "" {
			go func() {
				for !told.Load() {
					_, err := os.Stat(os.Getenv("TOLD"))
					told.Store(err == nil)
					time.Sleep(time.Millisecond)
				}
			}()
		}
		dst.Run(t, func(w *dst.World) {
			switch w.Seed() {
			case 6: // the first seed of the first worker
				for !told.Load() {
					time.Sleep(time.Millisecond)
				}
			case 7:
				w.Failf("at once")
			}
		}, dst.Limit(1<<62))
	}
}

// The first failure is shown before its turn, which does not come before it is shown.
func TestFirstFailureAtOnce(t *testing.T) {
	told := filepath.Join(t.TempDir(), "told")
	cmd := child.Command(t, "dealt-slow", []string{"TOLD=" + told}, "-dst.seeds=40", "-dst.workers=2")
	times, reruns := 0, 0
	err := child.Lines(t, cmd, func(line string) {
		if strings.Contains(line, "rerun: ") {
			reruns++
		}
		if strings.Contains(line, " seed 7 failed") {
			if times++; times == 1 {
				if err := os.WriteFile(told, nil, 0o644); err != nil {
					t.Fatal(err)
				}
			}
		}
	})
	if err == nil || times != 2 || reruns != 2 {
		t.Errorf("%v; seed 7 was told %d times, with %d commands for a rerun; want two", err, times, reruns)
	}
}

// Memory is measured in real time, so the program is not to blame if only a worker exceeds the limit.
func TestWorkerExceedsLimit(t *testing.T) {
	r := child.Run(t, "dealt-near-limit", "-dst.seeds=60", "-dst.workers=2")
	r.Has(t, "exceeded the memory limit", "only one of two runs of the seed stayed within the limit").HasNot(t, "outside the simulation")
}
