//go:build linux && (amd64 || arm64)

package sweep

import (
	"bytes"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/sched"
)

// What a sweep finds must not be lost when its process ends: by a stack overflow, by a
// panic in the simulator, by os.Exit in the test, by a signal, or because the machine has
// no memory left. So a test binary does not run its tests in the process that go test
// started. That one starts another for them, and looks after it: if a seed ends the
// process, it says so, and starts the next one, which goes on with the next seed.

// recordVar names the record to the process that runs the tests. That one tells its own
// children to be alone: a test that runs its own binary wants that process, and no other.
const (
	recordVar = "DST_RECORD"
	alone     = "none"
)

const leastTime = time.Second // of go test's -timeout, for another process

// stops are the signals by which somebody ends the tests.
var stops = []os.Signal{syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM}

func init() {
	if !sched.Available() || !testing.Testing() {
		return
	}
	defer func() { _ = os.Unsetenv(rerun.Notices) }() // programs that the tests start print their own
	switch path := os.Getenv(recordVar); path {
	case "":
	case alone:
		return
	default:
		os.Setenv(recordVar, alone)
		supervised(path)
		return
	}
	if status, err := os.ReadFile("/proc/self/status"); err != nil || !bytes.Contains(status, []byte("\nTracerPid:\t0\n")) {
		return // a debugger wants to see the tests
	}
	if dir, err := reportDir(); err == nil {
		if f, err := os.CreateTemp(dir, "sweep-*.txt"); err == nil {
			f.Close()
			os.Setenv(recordVar, f.Name()) // of a variable that is there twice, the first counts: do not append it
			supervise(f.Name())
			os.Setenv(recordVar, alone)
			os.Remove(f.Name())
		}
	}
}

// supervised prepares the process that runs the tests.
func supervised(path string) {
	err := sweeps.open(path)
	if err == nil {
		sweeps.followTests()
		var f *os.File
		if f, err = os.Create(crashPath(path)); err == nil {
			err = debug.SetCrashOutput(f, debug.CrashOptions{})
			f.Close()
		}
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "dst: what a sweep finds is not recorded: %v\n", err)
	}
}

// crashPath is where the runtime writes why it ends the process.
func crashPath(record string) string { return strings.TrimSuffix(record, ".txt") + "-crash.txt" }

// supervise runs the tests in other processes, and exits as they do. It returns only if
// there can be none.
func supervise(path string) {
	signals := make(chan os.Signal, 10)
	for _, s := range stops {
		if !signal.Ignored(s) {
			signal.Notify(signals, s)
		}
	}
	began := realTime()
	for crashes, kills := 0, 0; ; {
		args, _ := argsAfter(realTime() - began)
		status, stopped, err := runTests(args, signals)
		if err != nil {
			if crashes == 0 {
				signal.Reset()
				return
			}
			fmt.Fprintf(os.Stderr, "dst: the sweep cannot go on: %v\n", err)
		}
		var r record
		if err := r.open(path); err != nil {
			fmt.Fprintf(os.Stderr, "dst: what the sweep found is lost: %v\n", err)
		}
		running := slices.IndexFunc(r.before, func(s *sweep) bool { return s.state == runs || s.state == replays })
		// Something else may have killed it while workers ran the seeds.
		between := status.Signaled() && slices.ContainsFunc(r.before, func(s *sweep) bool { return s.state == pauses && len(s.left()) > 0 })
		if _, left := argsAfter(realTime() - began); (running >= 0 || between) && !stopped && left > leastTime {
			crashes++
			if running >= 0 {
				s := r.before[running]
				what, seeds := r.crash(s)
				why := how(status)
				text, _ := os.ReadFile(crashPath(path))
				if first, _, _ := strings.Cut(string(text), "\n"); first != "" {
					why += ": " + first
				}
				fmt.Fprintf(os.Stderr, "\n%s: the test process ended while %s ran: %s\n    rerun: %s %s\n", s.test, what, why, s.command, seeds)
				if report := s.crashReport(path, what, seeds, text); report != "" {
					fmt.Fprintf(os.Stderr, "    report: %s\n", report)
				}
			} else {
				kills++
				fmt.Fprintf(os.Stderr, "\ndst: the test process ended between two seeds: %s\n", how(status))
			}
			if kills < maxCrashes {
				continue
			}
		}
		os.Remove(crashPath(path))
		if !stopped && running < 0 && crashes == 0 || !r.tellAll(path, stopped) {
			os.Remove(path)
		}
		if status == 0 && !slices.ContainsFunc(args, selectsTests) {
			noticeUnclaimed(r.before)
		}
		exit(status, crashes > 0 || running >= 0)
	}
}

// selectsTests reports whether an argument of the test binary may keep tests from running.
func selectsTests(arg string) bool {
	name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
	return slices.Contains([]string{"test.run", "test.skip", "test.short", "test.list", "test.fuzz"}, name)
}

// tellAll tells how far the sweeps have come. Who stopped the tests may not see what they
// print: go test throws that of a package away when it is interrupted. So then it is on the
// terminal, too, and the record stays, if a seed has failed.
func (r *record) tellAll(path string, stopped bool) (stays bool) {
	var b strings.Builder
	for _, s := range r.before {
		if len(s.left()) > 0 || len(s.failed) > 0 {
			fmt.Fprintf(&b, "dst: %s\n", s)
		}
		stays = stays || stopped && len(s.failed) > 0
	}
	if stays {
		r.add("%s", b.String())
		fmt.Fprintf(&b, "    all failed seeds: %s\n", path)
	}
	if stopped && !isTerminal(os.Stderr) {
		if terminal, err := os.OpenFile("/dev/tty", os.O_WRONLY, 0); err == nil {
			terminal.WriteString("\n" + b.String())
			terminal.Close()
		}
	}
	os.Stderr.WriteString(b.String()) // last: it may end the process
	return stays
}

func isTerminal(f *os.File) bool {
	var settings syscall.Termios
	_, _, err := syscall.Syscall(syscall.SYS_IOCTL, f.Fd(), syscall.TCGETS, uintptr(unsafe.Pointer(&settings)))
	return err == 0
}

// runTests runs the tests in another process, and passes signals on to it. Stopped
// reports whether one of them, or of those sent to the process alone, was to end it.
func runTests(args []string, signals <-chan os.Signal) (status syscall.WaitStatus, stopped bool, err error) {
	pid, err := startTests(args, os.Environ(), os.Stdin, os.Stdout, os.Stderr)
	if err != nil {
		return 0, false, err
	}
	ended := make(chan error)
	go func() {
		for {
			if _, err := syscall.Wait4(pid, &status, 0, nil); err != syscall.EINTR {
				ended <- err
				return
			}
		}
	}()
	for {
		select {
		case s := <-signals:
			stopped = true
			syscall.Kill(pid, s.(syscall.Signal))
		case err := <-ended:
			// Who reads the output may have gone, too: then the record stays.
			return status, stopped || status.Signaled() && (status.Signal() == syscall.SIGPIPE || slices.Contains(stops, os.Signal(status.Signal()))), err
		}
	}
}

// startTests starts another process of the test binary, which ends with this one.
func startTests(args, env []string, files ...*os.File) (pid int, err error) {
	attr := &syscall.ProcAttr{Env: env, Sys: &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}}
	for _, f := range files {
		attr.Files = append(attr.Files, f.Fd())
	}
	return syscall.ForkExec("/proc/self/exe", args, attr) //dst:ignore escape the test binary starts itself, outside of worlds
}

// argsAfter returns the process's arguments for another one that starts after that time,
// and how much of go test's -timeout is left to it.
func argsAfter(spent time.Duration) (args []string, left time.Duration) {
	args, left = slices.Clone(os.Args), time.Duration(1<<63-1)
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

// realTime is a clock that does not stand still while packages are initialized.
func realTime() time.Duration {
	var tv syscall.Timeval
	syscall.Gettimeofday(&tv)
	return time.Duration(tv.Nano())
}

func how(status syscall.WaitStatus) string {
	if status.Signaled() {
		return "signal: " + status.Signal().String()
	}
	return fmt.Sprintf("exit status %d", status.ExitStatus())
}

// exit ends the process as another one ended.
func exit(status syscall.WaitStatus, failed bool) {
	if status.Signaled() {
		signal.Reset()
		syscall.Kill(os.Getpid(), status.Signal())
		time.Sleep(time.Second) //dst:ignore wallclock until the signal is there
		os.Exit(128 + int(status.Signal()))
	}
	code := status.ExitStatus()
	if code == 0 && failed {
		code = 1
	}
	os.Exit(code)
}

// crashReport writes a report of the seed that ended the process, with what the runtime said of
// it, and returns its path: ""
// if there is nothing to tell.
func (s *sweep) crashReport(record, what, seeds string, text []byte) string {
	if len(text) == 0 {
		return ""
	}
	path := filepath.Join(filepath.Dir(record), outputName(s.test, s.call)+"_"+strings.TrimPrefix(seeds, "-dst.")+".txt")
	text = fmt.Appendf(nil, "%s\nthe test process ended while %s ran\nrerun: %s %s\n\n%s", s.test, what, s.command, seeds, text)
	if os.WriteFile(path, text, 0o600) != nil {
		return ""
	}
	return path
}

// oursAlone reports whether path is a folder, and no link to one, that belongs to this
// user and that no other can write to, or read.
func oursAlone(path string) bool {
	var st syscall.Stat_t
	return syscall.Lstat(path, &st) == nil && st.Mode&syscall.S_IFMT == syscall.S_IFDIR && st.Mode&0o077 == 0 && int(st.Uid) == os.Getuid()
}
