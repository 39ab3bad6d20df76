//go:build dstsim

// Package inhost runs the tests of the binary that it is linked into as the
// program of a simulated host. The overlay of package link imports it from
// github.com/dstkit/dst/inhost, as tests of other modules may not import
// what is internal to this one.
package inhost

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
	_ "unsafe" // for linkname

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/inhost/stage"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/sched"
)

// All simulated processes share the variables of this package.
var (
	request wire.Request // zero in a conformance run
	stream  int          // the descriptor of the results stream
	current seedState

	stdout    *os.File // of the real process
	testNames []string // of the top-level tests
)

func hunting() bool { return request.Module != "" }

// virtualLimit ends a test that waits for ever with something pending: just
// before package testing's own limit in the host, whose report has no hosts.
const virtualLimit = 9 * time.Minute

func timeLimit() time.Duration { return max(virtualLimit, request.Timeout/10*9) }

// setMain is defined by the overlay, in package testing.
//
//go:linkname setMain testing.dstSetMain
func setMain(f func(names []string, runTest func(testing.InternalTest) int))

//go:linkname testMain main.main
func testMain()

func init() { setMain(run) }

// run is called where the binary's main function is about to run its tests, and
// does not return.
func run(names []string, runTest func(testing.InternalTest) int) {
	if value := os.Getenv(wire.Variable); value != "" {
		secret.StopAdding()
		var err error
		stream, err = syscall.Open(os.Getenv("DST_JSON"), syscall.O_WRONLY|syscall.O_APPEND|syscall.O_CLOEXEC, 0)
		must(errors.Join(err, json.Unmarshal([]byte(value), &request)))
		must(readAnswers(request.Answers))
		if send(wire.Line{Tests: append([]string{}, names...)}); request.List {
			os.Exit(0)
		}
		// Standard output is for the tests in the host, not for the one around them.
		stdout, os.Stdout = os.Stdout, os.Stderr
		testNames = names
	}
	os.Exit(runTest(testing.InternalTest{Name: cmp.Or(request.Test, "InHost"), F: inHost}))
}

// send adds a line to the results stream.
func send(line wire.Line) {
	data, err := json.Marshal(line)
	must(err)
	_, err = syscall.Write(stream, append(data, '\n'))
	must(err)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// A presenter prints reports with the names and commands of dst hunt.
type presenter struct{}

func (presenter) Edit(r *report.Report) {
	r.Package, r.Test, r.Rerun, r.RerunMinimized, r.Debug = request.Package, request.Test, request.Rerun, "", ""
	if r.Continue != "" {
		r.Continue = "DST_SHRINK=10m " + r.Rerun
	}
}

// Show prints a report, unless the hunt judges the run: with a fault, a test may well fail.
func (presenter) Show(r *report.Report) {
	if request.Faults == nil {
		fmt.Fprintf(stdout, "\n%s\n", r.Block())
	}
}

// maxRuns bounds a test that runs itself, and does not see that it is the child.
const maxRuns = 100

// binary is the main function of the test binary.
func binary() int {
	var runs int
	record(func() { current.runs++; runs = current.runs })
	if runs > maxRuns {
		fmt.Fprintf(os.Stderr, "the test has run itself %d times\n", maxRuns)
		return 1
	}
	if hunting() && runs == 1 {
		observe(observer{})
	}
	if request.Faults != nil && runs == 1 {
		record(current.faults.start)
	}
	testMain()
	return 0
}

func inHost(t *testing.T) {
	dir, err := os.Getwd()
	must(err)
	var disk files
	etc := machineFiles()
	if hunting() { // without the file, package time would call its local zone "UTC", not "Local"
		etc = append(etc, file{path: "/etc/localtime", data: []byte(kernel.UTCFile())})
	} else {
		err = disk.addStd(dir)
	}
	if err != nil {
		t.Fatal(err)
	}
	limit := timeLimit()
	if request.Faults != nil {
		limit = faultLimit()
	}
	dst.Run(t, func(w *dst.World) {
		record(sched.Current().Isolate) // each process has its own test variables and package testing
		if request.Faults != nil {
			network := w.Net()
			record(func() { current.faults.prepare(network, (*world.World)(w).Routes()) })
		}
		if request.Record {
			network := w.Net()
			record(func() { current.recording.start(network, (*world.World)(w).IsS3) })
		}
		exe := "/usr/local/bin/" + filepath.Base(os.Args[0]) // the host's os.Executable
		if !hunting() {
			w.Program(exe, binary)
		}
		if callsC[w.Seed()] {
			record(func() { current.ordinary = new(ordinaryRun) })
		}
		for _, p := range programs {
			w.Program(p.path, p.main)
		}
		h := w.Host(hostName).Env("HOME=/root", "USER=root", "PATH=/usr/bin:/bin", "PWD="+dir)
		h.Env(request.Env...).Args(append([]string{exe}, arguments(w.Seed())...)...)
		if hunting() {
			sched.Enter()
			current.clock.set(sched.Current().Machines()[0], current.run.Request())
			sched.Leave()
		}
		if err := disk.give(h); err != nil {
			current.run.Fatal(failure(event.ToolError, event.Frame{}, err.Error()))
		}
		hostDisk := h.Disk()
		sched.Enter()
		etc.preset(hostDisk)
		for _, c := range request.Copies {
			mirror{hostDisk.Root()}.addCopy(c.From, c.To)
		}
		for _, tree := range request.Trees {
			mirror{hostDisk.Root()}.addTree(tree)
		}
		sched.Leave()
		record(sched.Current().EndStalls) // until the first test starts
		if hunting() {
			record(current.lengthenStalls)
			installTests(h, exe, dir)
			current.stage = stage.New(w, h, &request)
			if current.stage.Prepare(); request.With.Warm {
				return
			}
		}
		var exit error // of an ordinary executable
		if current.startServices(h) {
			h.Do(func() {
				if !hunting() {
					must(os.Chdir(dir))
				}
				if current.ordinary != nil {
					exit = current.runOrdinary()
				} else {
					binary()
				}
			})
		}
		current.conclude(t, output(h), cmp.Or(h.Err(), exit))
	}, dst.Seeds(1), dst.Limit(limit), dst.MaxStall(maxStall()), dst.AllowPanics(), dst.CollectGarbage(),
		follow)
}

// follow connects the state of the running seed, and the reports of a hunt, to the harness.
func follow(o *world.Config) {
	o.Hooks = &trial.Hooks{
		Starting: func(r trial.Running) { current = seedState{run: r, writes: lastWrites{}} },
		Panicked: func(f event.Failure) { current.panic = &f },
	}
	if hunting() {
		o.Tool, o.Hooks.Finished, o.Hooks.Vary = presenter{}, current.finish, current.clock.vary
		o.Hooks.Wrote, o.Hooks.Exiting, o.Hooks.Loading = current.wrote, current.exiting, loading
		o.Hooks.CalledC, o.Hooks.LacksCgo = current.calledC, current.lacksCgo
	}
	if request.Faults != nil {
		o.Hooks.Visited, o.Hooks.Vary = current.faults.visited, nil
		o.Hooks.Recovered = current.faults.recovered
		o.Hooks.Panicked = func(f event.Failure) { current.panic = &f; current.faults.panicked() }
	}
	if len(request.Variants) > 0 {
		o.Hooks.Reseed = selectVariant
	}
}

// loading tells the hunt how long a cached directory takes, which is not the cost of a seed.
//
//dst:ignore wallclock outside of worlds
func loading(load func()) {
	start := time.Now()
	send(wire.Line{Loading: true})
	load()
	send(wire.Line{Loaded: new(time.Since(start))})
}

// arguments returns the arguments of the tests in the host.
func arguments(seed uint64) []string {
	if !hunting() {
		return os.Args[1:]
	}
	args := []string{"-test.v=true", "-test.timeout=10m", "-test.run=" + request.Pattern}
	if request.Skip != "" {
		args = append(args, "-test.skip="+request.Skip)
	}
	if request.Shuffle {
		args = append(args, fmt.Sprintf("-test.shuffle=%d", cmp.Or(request.Order, seed)))
	}
	if args = append(args, request.Args...); request.Faults != nil { // such a run has its own deadline
		args = slices.Insert(slices.DeleteFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-test.timeout=") }), 0, "-test.timeout=0")
	}
	return args
}

// maxStall returns the bound on stalls. Conformance runs have none.
func maxStall() time.Duration {
	if hunting() && !request.Stalls.Set {
		return sched.DefaultMaxStall
	}
	return request.Stalls.Max
}

// output is what a host wrote.
func output(h *dst.Host) string {
	var b strings.Builder
	for _, line := range h.Output() {
		b.WriteString(line.Text)
		b.WriteByte('\n')
	}
	return b.String()
}
