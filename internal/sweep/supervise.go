package sweep

import (
	"errors"
	"fmt"
	"math"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

const (
	// recordVar names the record to the supervised process. That process sets it to unsupervised,
	// because a test that runs its own binary expects a single process. The next line of the value is for
	// [secret.Join], and a third one may be plainMark.
	recordVar    = "DST_RECORD"
	unsupervised = "none"
	pretending   = "pretend" // like unsupervised, but m.Run reports a failure: see failsByItself

	// MaxCrashes is how many runs may end the test process before their sweep stops.
	MaxCrashes = 10
)

// interrupts are the signals by which a user ends the tests.
var interrupts = []os.Signal{syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM}

// Supervise protects results from whatever ends the test process, such as a stack overflow, os.Exit
// or the OOM killer. It runs the tests in a child process, and after a crash starts another that
// continues with the next seed. It returns only in the process that is to run the tests. If all
// tests ran and passed, the supervisor calls check, which can still fail them.
func Supervise(check func([]*Sweep) (ok bool)) {
	path, secrets, _ := strings.Cut(strings.TrimSuffix(os.Getenv(recordVar), plainMark), "\n")
	secret.Join(secrets)
	defer func() { _ = os.Setenv(recordVar, unsupervised+"\n"+secrets) }()
	defer testbin.JoinLogs()
	if m, ok := any(new(testing.M)).(ender); ok && path == pretending {
		m.DSTWatchEnd(func(int) int { return testsFailed })
		return
	}
	if path == unsupervised {
		return
	} else if path != "" {
		if err := attach(path); err != nil {
			fmt.Fprintf(os.Stderr, "dst: results will not survive a crash: %v\n", err)
		}
		return
	}
	testbin.KeepToolchain()
	if !setting.Untraced() {
		return // a debugger needs the tests in this process
	}
	if path, err := tempFile("sweep-*.txt"); err == nil && os.Setenv(recordVar, path+"\n"+secret.Share()) == nil {
		supervise(path, check)
		_ = os.Remove(path)
	}
}

// tempFile creates an empty file among the reports.
func tempFile(pattern string) (string, error) {
	dir, err := artifact.ReportDir()
	if err != nil {
		return "", err
	}
	f, err := os.CreateTemp(dir, pattern)
	if err != nil {
		return "", err
	}
	return f.Name(), f.Close()
}

// A resumer is the testing.M of a simulation build.
type resumer interface {
	DSTResume(recall func(test string) (ended, failed bool), record func(test string, failed bool))
}

// A watcher is the same, in a later release.
type watcher interface{ DSTWatchFailures(func(test string)) }

// An ender is the same, in a still later one.
type ender interface{ DSTWatchEnd(func(code int) int) }

// attach prepares the supervised process.
func attach(path string) error {
	if err := current.open(path); err != nil {
		return err
	}
	if m, ok := any(new(testing.M)).(resumer); ok {
		m.DSTResume(current.recall, current.testEnded)
	}
	if m, ok := any(new(testing.M)).(watcher); ok && setting.Last("json") != "" {
		m.DSTWatchFailures(current.testFailing)
		current.watched = true
	}
	if m, ok := any(new(testing.M)).(ender); ok && current.watched {
		m.DSTWatchEnd(current.testsEnded)
	}
	f, err := os.Create(crashPath(path))
	if err != nil {
		return err
	}
	return errors.Join(debug.SetCrashOutput(f, debug.CrashOptions{}), f.Close())
}

// crashPath is where the runtime writes why it ends the process.
func crashPath(record string) string { return strings.TrimSuffix(record, ".txt") + "-crash.txt" }

// supervise runs the tests in child processes and exits as the last does. It returns only if it
// cannot start the first.
//
//dst:ignore wallclock outside of worlds
func supervise(path string, check func([]*Sweep) (ok bool)) {
	signals := make(chan os.Signal, 10)
	for _, s := range interrupts {
		if !signal.Ignored(s) {
			signal.Notify(signals, s)
		}
	}
	testbin.Relay() // the dst command waits for the processes that have opened it
	announceTerminal()
	go testbin.ReceiveSignal(signals)
	began, mergeLogs := realTime(), testbin.CollectLogs()
	var failed *os.ProcessState // of an earlier turn
	for restarts, kills := 0, 0; ; {
		args, _ := argsAfter(realTime() - began)
		args, env := current.command(args)
		state, interrupted, err := runTests(args, env, signals)
		if err != nil && restarts == 0 && current.turn == 0 {
			signal.Reset()
			return
		}
		r := newRecord()
		current = r
		if err := errors.Join(err, r.open(path)); err != nil {
			fmt.Fprintf(os.Stderr, "dst: cannot continue the sweeps: %v\n", err)
		}
		busy := slices.IndexFunc(r.sweeps, func(s *Sweep) bool { return s.Phase == Running || s.Phase == Diagnosing })
		unfinished := r.unfinished()
		_, left := argsAfter(realTime() - began)
		switch {
		case err != nil || interrupted:
		case !unfinished && r.startNextTurn(state):
			if !state.Success() {
				failed = state
			}
			continue
		case left <= time.Second:
		case busy >= 0:
			r.sweeps[busy].crashed(path, state.String())
			restarts++
			continue
		case unfinished && killedBy(state) != 0 && kills < MaxCrashes:
			kills++
			restarts++
			fmt.Fprintf(os.Stderr, "\ndst: the test process ended between two seeds: %v\n", state)
			continue
		}
		if failed != nil && err == nil && state.Success() {
			state = failed
		}
		_, _ = os.Remove(crashPath(path)), os.Remove(path)
		end := r.endOf(state)
		if end.Outside == nil && kills > 0 {
			end.Outside = &report.Outside{Message: "the test process was killed between two seeds"}
		}
		code := state.ExitCode()
		if r.finished && code == testsFailed || code == 0 && len(r.deferred) > 0 { // or an interrupt has left tests out
			code = 1
		}
		var summary string
		if interrupted || unfinished || restarts > 0 {
			summary = r.summarize(path, interrupted)
		} else if state.Success() && !slices.ContainsFunc(os.Args, selectsTests) && !check(r.sweeps) {
			end.Outside = &report.Outside{Message: "-dst.notices makes a notice about the package a failure"}
			code = 1
		}
		if err := r.endStream(end); err != nil {
			fmt.Fprintf(os.Stderr, "dst: cannot write the results: %v\n", err)
			code = max(code, 1)
		}
		fmt.Fprint(os.Stderr, summary) // after the results, since a broken pipe ends the process
		if code == 0 {
			mergeLogs(filepath.Dir(filepath.Dir(path)))
		}
		if sig := killedBy(state); sig != 0 {
			signal.Reset()
			if self, err := os.FindProcess(os.Getpid()); err == nil && self.Signal(sig) == nil {
				time.Sleep(time.Second) // until the signal arrives
			}
			os.Exit(128 + int(sig))
		} else if unfinished || restarts > 0 {
			os.Exit(max(code, 1))
		}
		os.Exit(code)
	}
}

// crashed records and reports that the current run ended the process.
func (s *Sweep) crashed(record, how string) {
	run, subject := s.Current, fmt.Sprintf("seed %d", s.Current.Seed)
	if run.Saved != "" {
		subject = "a saved failure"
	}
	if s.Phase == Diagnosing {
		subject = "a variant of " + subject
	}
	f := event.Failure{Kind: event.Panic, Message: fmt.Sprintf("the test process ended while %s ran: %s", subject, how)}
	if dump, _ := os.ReadFile(crashPath(record)); len(dump) > 0 {
		f.Detail = string(dump)
		f.Message += ": " + text.FirstLine(f.Detail)
	}
	message := fmt.Sprintf("%s: %s\n    rerun: %s %s\n", s.Test.Name, f.Message, s.Command, run.Flag())
	path := filepath.Join(filepath.Dir(record), s.Test.OutputName()+"_"+run.Subtest()+".txt")
	if s.Phase == Running {
		s.End(&Result{Run: report.Seed{Seed: run.Seed, Saved: run.Saved != "", Verdict: report.Crashed, Failures: []event.Failure{f}}})
	} else {
		path = crashPath(path) // the run's own failure has a report already
	}
	if f.Detail != "" && artifact.WriteString(path, 0o600, message+"\n"+f.Detail) == nil {
		message += "    report: " + path + "\n"
	}
	s.Crashes++
	s.Enter(Crashed)
	fmt.Fprint(os.Stderr, "\n", text.Printable(secret.Known().Text(message)))
}

// selectsTests reports whether an argument of the test binary may keep tests from running.
func selectsTests(arg string) bool {
	name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
	return slices.Contains([]string{"test.run", "test.skip", "test.short", "test.list", "test.fuzz"}, name)
}

// summarize returns what the sweeps found. An interrupted go test discards the output of a package,
// so the summary then goes to the dst command instead, or else to the terminal too. If a seed failed,
// it also goes to the file at path.
func (r *record) summarize(path string, interrupted bool) string {
	var summary, seeds string
	for _, s := range r.sweeps {
		if len(s.Left()) > 0 && (!s.timed() || s.Phase < Finished) || len(s.Failed) > 0 || len(s.Reports) > 0 {
			summary += fmt.Sprintf("dst: %v\n", s)
		}
		if len(s.Failed) > 0 {
			seeds += fmt.Sprintf("all failed seeds of %s: %s\n", s.Test.Name, report.ListSeeds(s.Failed, len(s.Failed)))
		}
		if s.Summarize(); interrupted || s.Phase < Finished {
			summary += report.Blocks(s.Reports) + s.Table()
		}
		if s.Phase < Finished {
			if line := s.ReportPoints(artifact.ReportDir); line != "" {
				summary += fmt.Sprintf("dst: %s: %s\n", s.Test.Name, strings.ReplaceAll(line, "\n", "\n    "))
			}
			s.Finish("because the test process ended")
		}
	}
	summary = secret.Known().Text(summary)
	if interrupted && seeds != "" && artifact.WriteString(path, 0o600, summary+seeds) == nil {
		summary += "all failed seeds: " + path + "\n"
	}
	if interrupted {
		if _, err := fmt.Fprintf(testbin.Relay(), "\ndst: %s was interrupted\n%s", testbin.Package(), summary); err == nil {
			return ""
		}
	}
	if interrupted && !testbin.IsTerminal(os.Stderr) {
		if terminal, err := os.OpenFile("/dev/tty", os.O_WRONLY, 0); err == nil {
			fmt.Fprint(terminal, "\n", summary)
		}
	}
	return summary
}

// runTests runs the tests in a child process and forwards signals to it.
func runTests(args, env []string, signals <-chan os.Signal) (state *os.ProcessState, interrupted bool, err error) {
	stdout, stderr, drain := filterOutput()
	defer drain()
	p, err := testbin.Start(testbin.Self, args, env, os.Stdin, stdout, stderr)
	if err != nil {
		return nil, false, err
	}
	ended := make(chan struct{})
	go func() {
		state, err = p.Wait()
		close(ended)
	}()
	for {
		select {
		case s := <-signals:
			interrupted = true
			_ = p.Signal(s) // it may have ended
		case <-ended:
			sig := killedBy(state)
			return state, interrupted || sig == syscall.SIGPIPE || slices.Contains(interrupts, os.Signal(sig)), err
		}
	}
}

// killedBy returns the signal that ended a process, or 0.
func killedBy(state *os.ProcessState) syscall.Signal {
	if state == nil || state.Exited() {
		return 0
	}
	return state.Sys().(syscall.WaitStatus).Signal()
}

// argsAfter returns the arguments for a child that starts after some time, and how much of go
// test's -timeout is left to it.
func argsAfter(spent time.Duration) (args []string, left time.Duration) {
	args, left = slices.Clone(os.Args), math.MaxInt64
	for i, arg := range args {
		if name, value, _ := strings.Cut(arg, "="); name == "-test.timeout" {
			if d, err := time.ParseDuration(value); err == nil && d > 0 {
				left = d - spent
				args[i] = name + "=" + max(left, 1).String()
			}
		}
	}
	return args, left
}

// realTime is a clock that advances even while packages are initialized.
func realTime() time.Duration {
	var tv syscall.Timeval
	_ = syscall.Gettimeofday(&tv) // fails only for a bad address
	return time.Duration(tv.Sec)*time.Second + time.Duration(tv.Usec)*time.Microsecond
}
