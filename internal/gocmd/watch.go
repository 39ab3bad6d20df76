package gocmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/signal"
	"regexp"
	"syscall"
)

// A Watch collects the outcomes of some runs of go test.
type Watch struct {
	Failed   []string     // packages, and "" for a run that has failed without naming one
	Handover bytes.Buffer // what the test binaries have left in the file of rerun.HandoverSuffix

	line []byte // the start of the current line of output
}

// run is like runChild, given the path of the file for the test binaries.
func (w *Watch) run(argv, env []string, handover string) error {
	f, err := os.OpenFile(handover, os.O_RDONLY|os.O_CREATE|os.O_EXCL, 0o600) //nolint:gosec // dst's own file
	if err != nil {
		return err
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // a closed output must end only go test
	before := len(w.Failed)
	status := runChild(argv, env, io.MultiWriter(w, os.Stdout))
	if status == nil { // a test has printed those lines
		w.Failed = w.Failed[:before]
	} else if len(w.Failed) == before {
		w.Failed = append(w.Failed, "")
	}
	removeErr := os.Remove(handover) // first, so that a binary that outlives go test does not use it
	_, readErr := w.Handover.ReadFrom(f)
	if err := errors.Join(removeErr, readErr, f.Close()); err != nil {
		return err
	}
	return status
}

// Write looks for failed packages in the output of go test.
func (w *Watch) Write(output []byte) (int, error) {
	const longest = 4 << 10 // of the lines that matter
	for part := range bytes.Lines(output) {
		w.line = append(w.line, part[:min(len(part), longest-len(w.line))]...)
		if !bytes.HasSuffix(part, []byte("\n")) {
			break
		}
		if pkg := failedPackage(w.line); pkg != "" {
			w.Failed = append(w.Failed, pkg)
		}
		w.line = w.line[:0]
	}
	return len(output), nil
}

var failLine = regexp.MustCompile(`^FAIL\t(\S+)`)

// failedPackage returns the package whose failure a line of go test or go test -json reports, or "".
func failedPackage(line []byte) string {
	if m := failLine.FindSubmatch(line); m != nil {
		return string(m[1])
	}
	var event struct{ Package, Test string }
	if bytes.Contains(line, []byte(`"Action":"fail"`)) && json.Unmarshal(line, &event) == nil && event.Test == "" {
		return event.Package
	}
	return ""
}
