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

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/base/memory"
	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

const (
	// recordVar names the files of a channel to the supervised process. That process sets it to unsupervised,
	// because a test that runs its own binary expects a single process. The next line of the value is for
	// [secret.Join], and a third one may be plainMark.
	recordVar    = "DST_RECORD"
	unsupervised = "none"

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
	c, err := newChannel()
	if err == nil && os.Setenv(recordVar, c.String()+"\n"+secret.Share()) == nil {
		c.supervise(check)
	}
}

// A channel holds the files in which the tests leave their state for the supervisor. They are in memory,
// since a full disk would make a record stale, and so pass for a crash.
type channel struct {
	record *os.File
	crash  *os.File // where the runtime writes why it ends the process
}

func newChannel() (channel, error) {
	record, recordErr := memory.NewFile()
	crash, crashErr := memory.NewFile()
	return channel{record: record, crash: crash}, errors.Join(recordErr, crashErr)
}

// String returns the paths of the files, for attach.
func (c channel) String() string { return c.record.Name() + " " + c.crash.Name() }

// A watcher is the testing.M of a simulation build.
type watcher interface {
	DSTResume(recall func(test string) (ended, failed bool), record func(test string, failed bool))
	DSTWatchFailures(func(test string))
	DSTWatchEnd(func(code int) int)
}

// attach prepares the supervised process, given the paths of a channel.
func attach(paths string) error {
	record, crash, _ := strings.Cut(paths, " ")
	if err := current.open(record); err != nil {
		return err
	}
	if m, ok := any(new(testing.M)).(watcher); ok {
		m.DSTResume(current.recall, current.testEnded)
		if setting.Last("json") != "" {
			m.DSTWatchFailures(current.testFailing)
			m.DSTWatchEnd(current.testsEnded)
			current.watched = true
		}
	}
	f, err := os.Create(crash) //nolint:gosec // the supervisor's file
	if err != nil {
		return err
	}
	return errors.Join(debug.SetCrashOutput(f, debug.CrashOptions{}), f.Close())
}

// supervise runs the tests in child processes and exits as the last does. It returns only if it
// cannot start the first.
//
//dst:ignore wallclock outside of worlds
func (c channel) supervise(check func([]*Sweep) (ok bool)) {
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
		if err := errors.Join(err, r.open(c.record.Name())); err != nil {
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
			dump, _ := os.ReadFile(c.crash.Name()) // it only adds to the report
			r.sweeps[busy].crashed(state.String(), string(dump))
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
			summary = r.summarize(interrupted)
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
			r.showWorth()
			mergeLogs(cache.ReportRoot(os.TempDir(), os.Getuid()))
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

// crashed records and reports that the current run ended the process. Dump is what the runtime has printed.
func (s *Sweep) crashed(how, dump string) {
	run, subject := s.Current, fmt.Sprintf("seed %d", s.Current.Seed)
	if run.Saved != "" {
		subject = "a saved failure"
	}
	if s.Phase == Diagnosing {
		subject = "a variant of " + subject
	}
	f := event.Failure{Kind: event.Panic, Message: fmt.Sprintf("the test process ended while %s ran: %s", subject, how)}
	if dump != "" {
		f.Detail = dump
		f.Message += ": " + text.FirstLine(f.Detail)
	}
	message := fmt.Sprintf("%s: %s\n    rerun: %s %s\n", s.Test.Name, f.Message, s.Command, run.Flag())
	name := s.Test.StoredName() + "_" + run.Subtest()
	if s.Phase == Running {
		s.End(&Result{Run: report.Seed{Seed: run.Seed, Saved: run.Saved != "", Verdict: report.Crashed, Failures: []event.Failure{f}}})
	} else {
		name += "-crash" // the run's own failure has a report already
	}
	if dump != "" {
		message += writeReport("    report", name, message+"\n"+dump)
	}
	s.Crashes++
	s.Enter(Crashed)
	fmt.Fprint(os.Stderr, "\n", text.Printable(secret.Known().Text(message)))
}

// writeReport writes a file among the reports. It returns a line with a label and the path, or "" if it fails.
func writeReport(label, name, content string) string {
	dir, err := artifact.ReportDir()
	path := filepath.Join(dir, name+".txt")
	if err != nil || artifact.WriteString(path, 0o600, content) != nil {
		return ""
	}
	return label + ": " + path + "\n"
}

// selectsTests reports whether an argument of the test binary may keep tests from running.
func selectsTests(arg string) bool {
	name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
	return slices.Contains([]string{"test.run", "test.skip", "test.short", "test.list", "test.fuzz"}, name)
}

// summarize returns what the sweeps found. An interrupted go test discards the output of a package,
// so the summary then goes to the dst command instead, or else to the terminal too. If a seed failed,
// it also goes to a file.
func (r *record) summarize(interrupted bool) string {
	var summary, seeds string
	for _, s := range r.sweeps {
		if len(s.Left()) > 0 && (!s.timed() || s.Phase < Finished) || len(s.Failed) > 0 || len(s.Reports) > 0 {
			summary += fmt.Sprintf("dst: %v\n", s)
		}
		if len(s.Failed) > 0 {
			seeds += fmt.Sprintf("all failed seeds of %s: %s\n", s.Test.Name, report.ListSeeds(s.Failed, len(s.Failed)))
		}
		if s.Summarize(); interrupted || s.Phase < Finished {
			summary += s.Results()
		}
		if s.Phase < Finished {
			if line := s.ReportPoints(artifact.ReportDir); line != "" {
				summary += fmt.Sprintf("dst: %s: %s\n", s.Test.Name, strings.ReplaceAll(line, "\n", "\n    "))
			}
			s.Finish("because the test process ended")
		}
	}
	summary = secret.Known().Text(summary)
	if interrupted && seeds != "" {
		summary += writeReport("all failed seeds", fmt.Sprint("sweep-", realTime().Microseconds()), summary+seeds)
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
