//go:build dstsim

// Package inhost runs the tests of the binary that it is linked into as the
// program of a simulated host. The overlay of package link makes it
// github.com/dstkit/dst/inhost, as tests of other modules may not import
// what is internal to this one.
package inhost

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	_ "unsafe" // for linkname

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/sched"
)

// Variables by which dst hunt says what it wants. Conformance tests have none of them.
const (
	listVar   = "DST_HUNT_LIST"   // print the names of the tests
	moduleVar = "DST_HUNT_MODULE" // the folder of the module under test
	orderVar  = "DST_HUNT_ORDER"  // the tests run in an order that go test -shuffle takes from this number, or from the seed
)

// virtualLimit ends a test that waits for ever with something pending: just
// before package testing's own limit in the host, whose report has no hosts.
const virtualLimit = 9 * time.Minute

// setMain is defined by the overlay, in package testing.
//
//go:linkname setMain testing.dstSetMain
func setMain(f func(names []string, runTest func(testing.InternalTest) int))

// notify is defined there, too: failed is called where a test of the process fails first, and
// ended when all have ended.
//
//go:linkname notify testing.dstNotify
func notify(failed, ended func())

//go:linkname testMain main.main
func testMain()

func init() { setMain(run) }

// run is called where the binary's main function is about to run its tests, and
// does not return.
func run(names []string, runTest func(testing.InternalTest) int) {
	if os.Getenv(listVar) != "" {
		fmt.Printf("\nhunt: tests=%s\n", strings.Join(names, " "))
		os.Exit(0)
	}
	os.Exit(runTest(testing.InternalTest{Name: "InHost", F: inHost}))
}

// maxRuns bounds a test that runs itself, and does not see that it is the child.
const maxRuns = 100

var runs int // of all processes of a seed, which share this package

// binary is the main function of the test binary.
func binary() int {
	if runs++; runs > maxRuns {
		fmt.Fprintf(os.Stderr, "the test has run itself %d times\n", maxRuns)
		return 1
	}
	if hunted != "" && runs == 1 {
		notify(noteFailure, look)
	}
	testMain()
	return 0
}

func inHost(t *testing.T) {
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	var disk files
	disk.addMachine()
	module := os.Getenv(moduleVar)
	hunted = module
	if module == "" {
		err = disk.addStd(dir)
	} else {
		err = disk.addModule(dir, module)
	}
	if err != nil {
		t.Fatal(err)
	}
	if module != "" {
		t.Chdir(t.TempDir()) // failures that are kept are not for the user's folder
	}
	subtests := strings.Contains(flag.Lookup("test.run").Value.String(), "/")
	dst.Run(t, func(w *dst.World) {
		runs, failedAt, ended, looked, left = 0, nil, false, false, nil
		if module != "" {
			fmt.Printf("\nhunt: seed=%d started\n", w.Seed())
		}
		exe := "/usr/local/bin/" + filepath.Base(os.Args[0]) // the host's os.Executable
		w.Program(exe, binary)
		for _, p := range programs {
			w.Program(p.path, p.main)
		}
		h := w.Host("test").Env("HOME=/root", "USER=root", "PATH=/usr/bin:/bin", "PWD="+dir)
		args := append([]string{exe}, os.Args[1:]...)
		if order := os.Getenv(orderVar); order == "seed" {
			args = append(args, fmt.Sprintf("-test.shuffle=%d", w.Seed()))
		} else if order != "" {
			args = append(args, "-test.shuffle="+order)
		}
		h.Args(args...)
		if module != "" {
			h.Clock().Step(time.Duration(w.Stream("begin").Int64N(int64(year))))
		}
		if err := disk.give(h); err != nil {
			w.Fatalf("%v", err)
		}
		if module != "" && w.Seed() > undisturbed && w.Stream("stalls").IntN(3) == 2 {
			go stall(w, h)
		}
		h.Do(func() {
			if err := os.Chdir(dir); err != nil {
				panic(err)
			}
			if module != "" && w.Stream("hunt").IntN(3) == 2 {
				sched.Enter()
				kernel.Of(sched.CurrentProcess()).NoticeLate()
				sched.Leave()
			}
			binary()
		})
		if looked {
			fmt.Printf("\nhunt: seed=%d left=%s\n", w.Seed(), strings.Join(left, ", "))
		}
		if names := failedTests(text(h)); os.Getenv(orderVar) != "" && h.Err() != nil && names != "" {
			fmt.Printf("\nhunt: seed=%d failed=%s\n", w.Seed(), names)
		}
		switch err := h.Err(); {
		case runs == 0 && !panicked.MatchString(text(h)):
			w.Fatalf("the process exited during initialization; last output: %q", lastLine(text(h)))
		case err != nil && module != "":
			w.Fatalf("%s", reason(text(h), failedAt, module, err))
		case err != nil:
			w.Fatalf("%v", err)
		case module == "":
		case !ended && cutShort(text(h)):
			w.Fatalf("the process exited with status 0 during a test")
		case !ended && !verdict.MatchString(text(h)), skipped(text(h), subtests): // TestMain may run no tests
			t.Skip()
		}
	}, dst.Seeds(1), dst.Limit(virtualLimit), dst.AllowPanics(), dst.CollectGarbage())
}

// undisturbed is how many seeds have no stalls, so that a short hunt sees an idle machine.
const undisturbed = 10

// stall has the host stand still at times, for up to 2 ms, as on a machine with much to do.
func stall(w *dst.World, h *dst.Host) {
	s := w.Stream("stalls")
	for range 20 {
		time.Sleep(time.Duration(s.Int64N(int64(time.Millisecond) << s.IntN(10))))
		h.Pause()
		time.Sleep(time.Duration(s.Int64N(int64(2 * time.Millisecond))))
		h.Resume()
	}
}

// year is the time within which the host's clock begins: tests that fail at certain moments,
// such as just before a full second or at the end of a month, do so under some seeds.
const year = 365 * 24 * time.Hour

// text is what a host wrote.
func text(h *dst.Host) string {
	var b strings.Builder
	for _, line := range h.Output() {
		b.WriteString(line.Text)
		b.WriteByte('\n')
	}
	return b.String()
}

func lastLine(output string) string {
	output = strings.TrimSpace(output)
	return output[strings.LastIndexByte(output, '\n')+1:]
}
