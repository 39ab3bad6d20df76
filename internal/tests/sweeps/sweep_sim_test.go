//go:build dst

package sweeps

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
)

func init() {
	// A sweep that takes its time, of which every seventh seed fails.
	child.Tests["sweep"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			for start := time.Now(); time.Since(start) < 10*time.Second; { // virtual
				time.Sleep(time.Millisecond)
			}
			if w.Seed()%7 == 3 {
				w.Failf("one of seven")
			}
		}, dst.Seeds(1e6))
	}
}

// underWay reports whether line is the third failure of the child "sweep", under -dst.v.
func underWay(line string) bool { return strings.HasPrefix(line, "seed=17 ") }

// Whatever ends a sweep, each seed that had failed is told, and how to go on.
func TestSweepIsCutOff(t *testing.T) {
	for name, cut := range map[string]struct {
		timeout string
		signal  syscall.Signal
	}{
		"SIGTERM": {"60s", syscall.SIGTERM},
		"SIGINT":  {"60s", syscall.SIGINT},
		"timeout": {"8s", 0},
	} {
		t.Run(name, func(t *testing.T) {
			if cut.signal == 0 && testing.Short() {
				t.Skip("runs until its timeout")
			}
			t.Parallel()
			cmd := child.Command(t, "sweep", nil, "-dst.v", "-test.timeout="+cut.timeout)
			var out, errs strings.Builder
			cmd.Stderr = &errs
			err := child.Lines(t, cmd, func(line string) {
				out.WriteString(line + "\n")
				if cut.signal != 0 && underWay(line) {
					if err := cmd.Process.Signal(cut.signal); err != nil {
						t.Error(err)
					}
				}
			})
			r := child.Result{Out: out.String() + errs.String(), Failed: err != nil}
			r.Has(t, "of seeds 1-1000000", "seed 3 failed at ").HasNot(t, "panic:")
			m := regexp.MustCompile(`-dst\.seeds=(\d+)-1000000\n`).FindStringSubmatch(r.Out)
			if m == nil {
				t.Fatalf("not told how to go on:\n%s", r.Out)
			}
			next, _ := strconv.Atoi(m[1])
			var failed []uint64
			for seed := 3; seed < next; seed += 7 {
				failed = append(failed, uint64(seed))
			}
			r.Says(t, fmt.Sprintf("%d failed: %s", len(failed), report.ListSeeds(failed, 100)))
		})
	}
}

// After a crash, each test goes on where it was.
func TestCrashOfParallelTests(t *testing.T) {
	r := child.Run(t, "crash-parallel", "-test.paniconexit0=false").Has(t, "TestChild/b: the test process ended while seed 3 ran: exit status 0", "5 of seeds 1-5 ran, 1 failed: 3")
	for _, name := range []string{"a", "b", "c"} {
		for seed := range 5 {
			if n := strings.Count(r.Out, fmt.Sprintf("%s runs seed %d\n", name, seed+1)); n != 1 {
				t.Errorf("%s ran seed %d %d times:\n%s", name, seed+1, n, r.Out)
			}
		}
	}
}

// So it is when package testing is to stop at the first failure.
func TestFailFast(t *testing.T) {
	child.Run(t, "crash-fatal", "-dst.seeds=4-9", "-test.failfast").Has(t, "seed 4 failed", "1 of seeds 4-9 ran, 1 failed: 4\n", "-dst.seeds=5-9\n")
	child.Run(t, "crash-fatal", "-test.failfast=true").Has(t, "2 of seeds 1-5 ran, 1 failed: 2\n", "-dst.seeds=3-5\n")
}

// openTerminal returns both ends of a new terminal: the person's, and the program's.
func openTerminal(t *testing.T) (person, program *os.File) {
	person, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Skipf("needs a terminal: %v", err)
	}
	t.Cleanup(func() { person.Close() })
	number, err := unix.IoctlGetInt(int(person.Fd()), unix.TIOCGPTN)
	if err == nil {
		err = unix.IoctlSetPointerInt(int(person.Fd()), unix.TIOCSPTLCK, 0)
	}
	if err != nil {
		t.Skipf("needs a terminal: %v", err)
	}
	program, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	return person, program
}

// A long sweep has a line on the terminal that the dst command names, though go test reads
// what the tests print.
func TestProgress(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	terminal, end := openTerminal(t)
	cmd := child.Command(t, "sweep", []string{"DST_TERMINAL=" + end.Name()})
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer end.Close()
	var shown []byte
	line := regexp.MustCompile(`\rTestChild: \d+ of 1000000 seeds, \d+ failed, \S+ a second, \S+ left`)
	for buf := make([]byte, 1000); !line.Match(bytes.ReplaceAll(shown, []byte("\x1b[K"), nil)); {
		n, err := terminal.Read(buf)
		if shown = append(shown, buf[:n]...); err != nil || len(shown) > 1e5 {
			t.Fatalf("the terminal shows %q, %v", shown, err)
		}
	}
	cmd.Process.Signal(syscall.SIGTERM)
	if err := cmd.Wait(); err == nil {
		t.Error("did not fail")
	}
}

// Who reads what the tests print may end first, or throw it away: go test does so with that
// of a package when it is interrupted. Then there is the terminal, and a file.
func TestSweepIsNotRead(t *testing.T) {
	terminal, end := openTerminal(t)
	heard := make(chan os.Signal, 1) // in the background of a shell Ctrl-C is ignored, and would be so in the child
	signal.Notify(heard, os.Interrupt)
	defer signal.Stop(heard)
	tmp := t.TempDir()
	cmd := child.Command(t, "sweep", []string{"TMPDIR=" + tmp}, "-dst.v")
	cmd.Stdin = end
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	screen := make(chan []byte, 1)
	go func() {
		text, _ := io.ReadAll(terminal) // it ends with EIO
		screen <- text
	}()
	err := child.Lines(t, cmd, func(line string) {
		if underWay(line) {
			if _, err := io.WriteString(terminal, "\x03"); err != nil { // Ctrl-C
				t.Error(err)
			}
		}
	})
	if err == nil {
		t.Error("did not fail")
	}
	if err := end.Close(); err != nil {
		t.Fatal(err)
	}
	shown := <-screen
	list, _ := filepath.Glob(filepath.Join(tmp, "dst-*", "*", "sweep-*.txt"))
	if len(list) != 1 {
		t.Fatalf("the summary is in %q, want one file", list)
	}
	kept, _ := os.ReadFile(list[0])
	for where, text := range map[string]string{"terminal": string(shown), "file": string(kept)} {
		if !strings.Contains(text, "failed: 3, 10, ") || !strings.Contains(text, "remaining seeds: ") {
			t.Errorf("the %s has no summary:\n%s", where, text)
		}
	}
}

type badError struct{}

func (badError) Error() string { panic("no text") }

func recurse(n int) int { return recurse(n+1) + 1 }

func init() {
	crash := func(name string, f func(w *dst.World)) {
		child.Tests["crash-"+name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				switch w.Seed() {
				case 2:
					f(w)
				case 4:
					w.Failf("no good")
				}
			}, dst.Seeds(5))
		}
	}
	// The same in tests that take turns.
	child.Tests["crash-parallel"] = func(t *testing.T) {
		for _, name := range []string{"a", "b", "c"} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				dst.Run(t, func(w *dst.World) {
					fmt.Fprintf(os.Stderr, "%s runs seed %d\n", name, w.Seed())
					if name == "b" && w.Seed() == 3 {
						os.Exit(0)
					}
				}, dst.Seeds(5))
			})
		}
	}
	crash("stack", func(w *dst.World) {
		debug.SetMaxStack(32 << 20) // a gigabyte takes its time
		w.Host("a", func() error { recurse(0); return nil })
	})
	crash("error", func(w *dst.World) { w.Host("a").Do(func() { panic(badError{}) }) })
	crash("fatal", func(w *dst.World) { log.Fatal("the body gives up") })
	crash("killed", func(w *dst.World) { syscall.Kill(os.Getpid(), syscall.SIGKILL) })
	crash("rule", func(w *dst.World) {
		w.Net().RuleFunc("bad", func(*simnet.Packet) simnet.Verdict { panic("no verdict") })
		w.Host("a")
		w.Host("b").Do(func() { net.Dial("tcp", "a:80") })
	})
}

// What ends the whole process costs one seed, which is told; the others run.
func TestCrashOfTheProcess(t *testing.T) {
	for name, want := range map[string]struct{ says, how string }{
		"stack":  {"stack overflow", "exit status 2: fatal error: stack overflow\n"},
		"error":  {"panic while printing panic value", "exit status 2: fatal error: panic while printing panic value"},
		"fatal":  {"the body gives up", "exit status 1\n"},
		"killed": {"killed", "signal: killed\n"},
		"rule":   {"no verdict", "exit status 2: panic: no verdict"},
	} {
		t.Run(name, func(t *testing.T) {
			child.Run(t, "crash-"+name, "-dst.v").Has(t, want.says, "seed=1 fingerprint=",
				"TestChild: the test process ended while seed 2 ran: "+want.how, "-dst.seed=2\n",
				"seed=3 fingerprint=", "seed 4 failed at ", "seed=5 fingerprint=").HasNot(t, "seed=2 fingerprint=")
		})
	}
}

func init() {
	child.Tests["loops"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a", func() error {
				for {
				}
			})
		}, dst.Seeds(1))
	}
	child.Tests["late"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a", func() error { return errors.New("a late error") })
			w.Host("b", func() error { panic("a late panic") })
			w.Host("c", func() error { w.Fatalf("a late check"); return nil })
		})
	}
}

// A host that computes without an end fails the seed, also one that the body does not wait for.
func TestLoopAfterBody(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for ten seconds of real time")
	}
	child.Run(t, "loops").Has(t, "host a spins: no scheduling point for 10s of CPU time", "sweep_sim_test.go", "DST_LIMITS=steps=off")
}

func TestFailureAfterBody(t *testing.T) {
	child.Run(t, "late").Has(t, "5 of 5 seeds failed", "a late error", "a late panic", "a late check")
}

func init() {
	on := func(name string, f func(t *testing.T, w *dst.World)) {
		child.Tests["on-"+name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				if w.Seed()%2 == 0 {
					f(t, w)
				}
				w.Logf("the body goes on")
			}, dst.Seeds(5))
			fmt.Println("after Run:", t.Skipped(), t.Failed())
		}
	}
	on("skip-host", func(t *testing.T, w *dst.World) { w.Host("a").Do(func() { t.Skip("not on this host") }) })
	on("skip-body", func(t *testing.T, w *dst.World) { t.Skip("not under this seed") })
	on("fail-host", func(t *testing.T, w *dst.World) { w.Host("a").Do(func() { t.Fatalf("value %d is bad", w.Seed()) }) })
	on("fail-body", func(t *testing.T, w *dst.World) { t.Fatalf("value %d is bad", w.Seed()) })
	on("fail-error", func(t *testing.T, w *dst.World) { t.Errorf("value %d is bad", w.Seed()) })
	on("fail-late", func(t *testing.T, w *dst.World) {
		if w.Seed() > 5 {
			t.Fatalf("value %d is bad", w.Seed())
		}
	})
	on("fail-exit", func(t *testing.T, w *dst.World) { runtime.Goexit() })
	child.Tests["on-skip-all"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { t.Skip("not here") })
	}
}

// What the test's T is told, on a host or not, is told of the seed, and the sweep goes on.
func TestSkipAndFail(t *testing.T) {
	for _, name := range []string{"skip-host", "skip-body"} {
		child.Run(t, "on-"+name, "-test.v").Passes(t).Says(t, "--- PASS: TestChild (",
			"--- PASS: TestChild/seed=1", "--- SKIP: TestChild/seed=2", "--- PASS: TestChild/seed=3", "--- SKIP: TestChild/seed=4", "--- PASS: TestChild/seed=5",
			"after Run: false false")
	}
	child.Run(t, "on-skip-all", "-test.v").Passes(t).Says(t, "--- SKIP: TestChild (", "--- SKIP: TestChild/seed=5")
	for _, name := range []string{"fail-host", "fail-body", "fail-error"} {
		child.Run(t, "on-"+name).Has(t, "value 2 is bad", "seed 2 failed", "same check: 2, 4\n", "after Run: false true").
			HasNot(t, "seed 1 failed", "seed 3 failed", "seed 5 failed")
	}
	child.Run(t, "on-fail-exit").Has(t, "seed 2 failed", "same check: 2, 4\n", "body ended early", "after Run: false true").HasNot(t, "seed 3 failed")
}

// Beyond the default seeds, a passing seed needs no subtest. The others still have theirs.
func TestSubtestsBeyondDefaultSeeds(t *testing.T) {
	const seeds, alone = "-dst.seeds=9", "-dst.workers=0"
	child.Run(t, "on-fail-late", seeds, alone).Has(t, "--- FAIL: TestChild/seed=6 ", "2 of 9 seeds failed", "after Run: false true").HasNot(t, "seed=7")
	child.Run(t, "on-skip-body", seeds, alone).Passes(t).Says(t, "after Run: false false")
	child.Run(t, "on-skip-body", seeds, alone, "-test.v").Passes(t).Says(t, "--- PASS: TestChild/seed=7", "--- SKIP: TestChild/seed=8")
	child.Run(t, "on-fail-body", seeds, alone, "-test.skip=TestChild/seed=[2468]").Passes(t)
}

// A folder in the temporary one that others could have made, or can write to, is not used.
func TestReportsOfOthers(t *testing.T) {
	name := fmt.Sprintf("dst-%d", os.Getuid())
	for what, lay := range map[string]func(tmp, theirs string) error{
		"link":   func(tmp, theirs string) error { return os.Symlink(theirs, filepath.Join(tmp, name)) },
		"shared": func(tmp, theirs string) error { return os.Rename(theirs, filepath.Join(tmp, name)) },
	} {
		t.Run(what, func(t *testing.T) {
			tmp, theirs := t.TempDir(), filepath.Join(t.TempDir(), "theirs")
			pkg := filepath.Join(theirs, "github.com_dstkit_dst")
			if err := errors.Join(os.MkdirAll(pkg, 0o777), os.Chmod(theirs, 0o777),
				os.WriteFile(filepath.Join(pkg, "TestChild_seed=1.txt"), []byte("precious"), 0o666), lay(tmp, theirs)); err != nil {
				t.Fatal(err)
			}
			r := child.RunEnv(t, "report", []string{"TMPDIR=" + tmp}).Has(t, "report: "+tmp).HasNot(t, "report: "+filepath.Join(tmp, name))
			if m := regexp.MustCompile(`report: (\S+)`).FindStringSubmatch(r.Out); m == nil {
				t.Error("no report is named")
			} else if _, err := os.Stat(m[1]); err != nil {
				t.Error(err)
			}
			if data, err := os.ReadFile(filepath.Join(tmp, name, "github.com_dstkit_dst", "TestChild_seed=1.txt")); string(data) != "precious" {
				t.Errorf("their file is %q now, %v", data, err)
			}
		})
	}
}

func init() {
	child.Tests["slow"] = func(t *testing.T) {
		var begun, done atomic.Bool
		go func() {
			for !begun.Load() {
				time.Sleep(time.Millisecond)
			}
			used := func() int64 {
				var r syscall.Rusage
				syscall.Getrusage(syscall.RUSAGE_SELF, &r)
				return r.Utime.Nano()
			}
			for start := used(); used() < start+4e9; {
				time.Sleep(10 * time.Millisecond)
			}
			done.Store(true)
		}()
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() {
				if w.Seed() == 2 {
					begun.Store(true)
					computeUntil(&done)
				}
			})
		}, dst.Seeds(3))
	}
}

// computeUntil has no scheduling point: in a function of that kind, loops have none.
//
//go:norace
//go:noinline
func computeUntil(done *atomic.Bool) {
	for !done.Load() {
	}
}

// What a slower machine would end in another way is told in the line of the seed.
func TestSlowStep(t *testing.T) {
	if testing.Short() {
		t.Skip("computes for seconds")
	}
	r := child.Run(t, "slow", "-dst.v", "-test.timeout=10m").Passes(t)
	if lines := regexp.MustCompile(`(?m)^seed=(\d) .* ok \(may differ elsewhere: a step took \S+ of CPU time, .*\)$`).FindAllStringSubmatch(r.Out, -1); len(lines) != 1 || lines[0][1] != "2" {
		t.Errorf("want a note on seed 2 alone:\n%s", r.Out)
	}
}

func init() {
	child.Tests["parallel"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			t.Run("first", func(t *testing.T) {})
			if w.Seed() == 2 {
				t.Run("second", func(t *testing.T) { t.Parallel() })
			}
		}, dst.Seeds(3))
	}
	child.Tests["outside-context"] = func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		dst.Run(t, func(w *dst.World) { <-ctx.Done() }, dst.Seeds(1))
	}
	child.Tests["outside-mutex"] = func(t *testing.T) {
		var mu sync.Mutex
		mu.Lock()
		dst.Run(t, func(w *dst.World) { w.Host("a").Do(mu.Lock) }, dst.Seeds(1))
	}
}

// What waits for something outside of the world is told so, at once.
func TestWaitsForOutside(t *testing.T) {
	child.Run(t, "parallel").Has(t, "seed 2 failed", "t.Parallel was called in a world", "--- FAIL: TestChild/seed=2").HasNot(t, "panic: test timed out", "seed 1 failed", "seed 3 failed")
	for _, name := range []string{"context", "mutex"} {
		child.Run(t, "outside-"+name).Has(t, "made before dst.Run has its other side outside")
	}
}
