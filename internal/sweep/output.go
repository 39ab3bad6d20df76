package sweep

import (
	"io"
	"os"
	"time"

	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// filterOutput returns the standard output and error for a child of the supervisor. Whatever the child,
// its workers or its runtime print reaches the user through them, without secrets. Drain follows the end
// of the child.
func filterOutput() (stdout, stderr *os.File, drain func()) {
	stdout, drainStdout := filtered(os.Stdout)
	out, _ := os.Stdout.Stat()
	errs, _ := os.Stderr.Stat()
	if os.SameFile(out, errs) { // two pipes would lose the order
		return stdout, stdout, drainStdout
	}
	stderr, drainStderr := filtered(os.Stderr)
	return stdout, stderr, func() { drainStdout(); drainStderr() }
}

// filtered returns a pipe that leads to a file.
//
//dst:ignore wallclock outside of worlds
func filtered(to *os.File) (pipe *os.File, drain func()) {
	r, pipe, err := os.Pipe()
	if err != nil { // then no child can start either
		return to, func() {}
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer closeAll(r) // if the user's pipe has broken, so does the child's
		to := testbin.Duplicate(to)
		defer closeAll(to)
		w := &secret.Writer{To: to, Filter: secret.Set.Text}
		if _, err := io.Copy(w, r); os.IsTimeout(err) {
			testbin.CopyBuffered(w, r)
		}
		_ = w.Close() // there is nowhere to report an error
	}()
	return pipe, func() {
		closeAll(pipe)
		_ = r.SetReadDeadline(time.Now()) // a process that a test has left behind may hold the pipe
		<-done
	}
}

// announceTerminal lets the children show their progress, although they write to pipes.
func announceTerminal() {
	if os.Getenv(rerun.Terminal) == "" && testbin.IsTerminal(os.Stdout) && testbin.IsTerminal(os.Stderr) {
		path, _ := os.Readlink("/proc/self/fd/2")
		_ = os.Setenv(rerun.Terminal, path)
	}
}
