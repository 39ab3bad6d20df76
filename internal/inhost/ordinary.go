//go:build dstsim

package inhost

// The simulator does not see what C does in its own process. So a seed that is about to call C starts
// again with the tests in an ordinary executable, all of whose system calls go to the simulated kernel.

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/relay"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/sched"
)

const (
	ordinaryName    = "the test"                 // of the executable, for package linked and in reports
	ordinaryStarter = "/usr/local/libexec/start" // a file that runs it
)

// callsC has the seeds whose first run has ended. That run alone decides, so that a seed does not
// depend on earlier ones, and its reruns are of one kind.
var callsC = map[uint64]bool{}

// An ordinaryRun is what is known about the tests in an ordinary executable.
type ordinaryRun struct {
	process *sched.Process // that reports; those that it starts are ignored
	hung    bool
}

// calledC implements [trial.Hooks.CalledC].
func (s *seedState) calledC(seed uint64, stack string) (again bool) {
	var err error
	if _, decided := callsC[seed]; decided || len(request.Variants) > 0 {
		err = errors.New("only after a fault or another change to the seed's first run, which a hunt cannot follow")
	} else if err = loadOrdinary(); err == nil {
		if callsC[seed] = true; request.Rerun != "" {
			fmt.Fprintln(stdout, "\nthe test calls C, so the seed runs again in an ordinary executable")
		}
		return true
	}
	s.escape, s.refusal = new(callOfC(stack, request.Module)), "the tests call C, but "+err.Error()
	return false
}

// lacksCgo implements [trial.Hooks.LacksCgo].
func (s *seedState) lacksCgo() {
	s.refusal = "a package needs cgo, which is disabled; install gcc or clang, and set CGO_ENABLED=1"
}

// loadOrdinary makes the executable known to package linked. It is called outside of the world.
func loadOrdinary() error {
	if linked.LookupExecutable(ordinaryName) != nil {
		return nil
	} else if runtime.GOARCH != "amd64" {
		return errors.New("a hunt can run C only on linux/amd64; exclude them with -skip, or set CGO_ENABLED=0 if there is a replacement in Go")
	}
	a := answerTo(wire.Query{Tests: true})
	if a.Unsupported != "" {
		return errors.New(a.Unsupported)
	}
	file, err := os.Open(a.Executable)
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // it was only read
	info, err := file.Stat()
	if err != nil {
		return err
	}
	content, err := syscall.Mmap(int(file.Fd()), 0, int(info.Size()), syscall.PROT_READ, syscall.MAP_PRIVATE)
	if err == nil {
		linked.Add(&linked.Build{
			Names: []string{ordinaryName}, Path: filepath.Base(os.Args[0]), Digest: a.Digest, Tests: true,
			Content: unsafe.String(unsafe.SliceData(content), len(content)),
		})
	}
	return err
}

// runOrdinary runs the tests' executable as a child of the calling process, and returns how it ended.
func (s *seedState) runOrdinary() error {
	var left time.Duration
	var seed uint64
	record(func() {
		kernel.Of(sched.CurrentProcess()).SetReporter(&kernel.Reporter{Line: s.relayed})
		left = timeLimit() - time.Second - sched.Current().Elapsed()
		seed = sched.Current().Seed()
	})
	// The threads of several Ps take turns as the seed chooses. They must not sweep memory at the same
	// time, since the runtime then waits for the others in a loop without system calls.
	env := slices.Concat([]string{"GOMAXPROCS=4"}, os.Environ(), []string{strings.TrimSuffix("GODEBUG=gcstoptheworld=2,"+os.Getenv("GODEBUG"), ",")})
	// Switching at calls of C takes time, so a slow suite gets its first seeds without it.
	if seed > 3 && seed%2 == 1 {
		env = append(env, relay.SwitchVariable+"=1")
	}
	cmd := &exec.Cmd{Path: ordinaryStarter, Args: os.Args, Env: env, Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr}
	if err := cmd.Start(); err != nil { //dst:ignore escape the program is simulated
		return err
	}
	defer time.AfterFunc(left, func() {
		record(func() { s.ordinary.hung = true })
		// Like SIGQUIT, which services often handle, this prints the goroutines. If the process
		// survives, the world's own limit ends the run.
		_ = cmd.Process.Signal(syscall.SIGABRT)
	}).Stop()
	return cmd.Wait()
}

// relayed records an event of package relay. It is called in kernel context, by the sender's thread.
func (s *seedState) relayed(_ *sched.Machine, line []byte) {
	var e relay.Event
	s.ordinary.process = cmp.Or(s.ordinary.process, sched.CurrentProcess())
	if s.ordinary.process != sched.CurrentProcess() || json.Unmarshal(line, &e) != nil {
		return
	}
	var stack []event.Frame
	for _, f := range e.Stack {
		stack = append(stack, event.Frame(f))
	}
	switch e.Kind {
	case relay.Initialized:
		s.runs++
	case relay.Started:
		observer{}.Started(e.Name)
	case relay.Logged:
		s.log(e.Name, logEntry{event.Innermost(stack), e.Message})
	case relay.Failed:
		s.fail(e.Name, stack, func() string { return s.writes.of(sched.CurrentGoroutine()) })
	case relay.Ended:
		s.end(e.Name, e.Skipped, e.HasSubtests, 0)
	case relay.SpecEnded:
		s.addSpec(Spec(*e.Spec))
	case relay.AllEnded:
		s.allEnded = true
		clear(s.writes) // the verdict of package testing
	case relay.Unset:
		observer{}.Getenv(e.Name)
	case relay.Exiting:
		s.exit = &exitCall{goroutine: sched.CurrentGoroutine(), stack: stack}
	}
}

// ordinaryEnded records how the executable has ended.
func (s *seedState) ordinaryEnded(output string, exit error) {
	status, failed := errors.AsType[*exec.ExitError](exit)
	switch {
	case !failed:
	case s.exit != nil:
		s.exit.code = status.ExitCode()
	case s.ordinary.hung:
		s.crash = new(hangFailure(output, request.Module, timeLimit()))
	case status.ExitCode() == 2 || !status.Exited(): // the latter with GOTRACEBACK=crash
		s.crash = crashFailure(output)
	}
}
