package gocmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
)

// A Process is the directory of a process in /proc, or "" if there is none.
type Process string

const ownProcess Process = "/proc/self"

func (p Process) descriptor(fd int) string { return fmt.Sprintf("%s/fd/%d", p, fd) }

// IsParent reports whether p has started this process.
func (p Process) IsParent() bool { return string(p) == fmt.Sprint("/proc/", os.Getppid()) }

// Stderr returns a way to the user of a go command, which hides what a passing test has printed. If
// there is none, it returns the standard error of this process.
func (p Process) Stderr() io.Writer {
	if f, err := p.duplicate(2); err == nil {
		return f
	}
	for _, path := range []string{p.descriptor(2), "/dev/tty"} {
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0) //nolint:gosec // the user's own output
		if err != nil {
			continue
		}
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			return p.afterExit(f)
		}
		return f
	}
	return os.Stderr
}

// appendLater copies its input to its output, once the process with the ID $0 has exited.
const appendLater = `text=$(cat); [ -n "$text" ] || exit
while [ -d "/proc/$0/fd/" ]; do sleep 0.1; done
printf '%s\n' "$text"`

// afterExit returns a writer that appends to a file when p has exited. Until then, p writes at an
// offset of its own, and would overwrite what others have appended.
//
//dst:ignore escape a command, outside of worlds
func (p Process) afterExit(f *os.File) io.Writer {
	cmd := exec.CommandContext(context.Background(), "/bin/sh", "-c", appendLater, filepath.Base(string(p))) //nolint:gosec // a number
	cmd.Stdout = f
	input, err := cmd.StdinPipe()
	if err != nil || cmd.Start() != nil {
		return f
	}
	return input
}
