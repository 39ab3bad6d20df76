package gocmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"sync/atomic"
	"syscall"

	"github.com/dstkit/dst/internal/rerun"
)

// runTests runs go test, and then prints the notices that the test binaries left for the user.
// Their progress and the summaries of interrupted sweeps reach stderr while they run.
func runTests(argv []string, vars []variable, stderr io.Writer, watch *Watch) error {
	f, err := os.CreateTemp("", "dst-notices-*")
	if err != nil {
		return fmt.Errorf("%w; set TMPDIR to a writable directory", err)
	}
	env := environ(append(vars, variable{rerun.Notices, f.Name()}))
	env = WithRareCollections(env)
	stopRelay := startRelay(f.Name(), stderr)
	var status error
	if watch != nil {
		status = watch.run(argv, env, f.Name()+rerun.HandoverSuffix)
	} else {
		status = runChild(argv, env, os.Stdout)
	}
	stopRelay()
	if err := errors.Join(rerun.PrintNotices(stderr, f), f.Close(), os.RemoveAll(f.Name())); err != nil {
		return fmt.Errorf("cannot print the notices of the tests: %w", err)
	}
	return status
}

var interrupted atomic.Bool

// Interrupted reports whether go test has been sent a signal, after which its status may be that of a failure.
func Interrupted() bool { return interrupted.Load() }

// runChild runs a command in the foreground and passes signals on to it. If the command fails,
// the error is its [ExitCode] as a shell reports it.
//
//dst:ignore escape the go command is what this program is for
func runChild(argv, env []string, stdout io.Writer) error {
	signals, stop := CatchSignals()
	defer stop()

	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Env, cmd.SysProcAttr = env, EndWithParent()
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, stdout, os.Stderr
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("cannot run %s: %w; check the Go installation", argv[0], err)
	}
	go func() {
		for s := range signals {
			interrupted.Store(true)
			_ = cmd.Process.Signal(s) // the command may have ended
		}
	}()
	err := cmd.Wait()
	exit, ok := errors.AsType[*exec.ExitError](err)
	if !ok {
		return err
	}
	if status, ok := exit.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return ExitCode(128 + int(status.Signal()))
	}
	return ExitCode(exit.ExitCode())
}

// CatchSignals catches the signals that a command passes on to its child, unless they are ignored.
// Stop restores them and closes the channel.
func CatchSignals() (signals <-chan os.Signal, stop func()) {
	c := make(chan os.Signal, 4)
	for _, s := range []os.Signal{syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM} {
		if !signal.Ignored(s) {
			signal.Notify(c, s)
		}
	}
	return c, func() {
		signal.Stop(c)
		close(c)
	}
}
