package gocmd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strings"
)

// Output runs a command, such as go or git, and returns its standard output even if it fails.
// The error is a [*CommandError].
func Output(cmd *exec.Cmd) ([]byte, error) {
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output() //dst:ignore escape go and git run at build time
	if err != nil {
		return out, &CommandError{Err: err, Stderr: strings.TrimSpace(stderr.String())}
	}
	return out, nil
}

// Decode returns the JSON values that a command such as go list -json has printed, or its error.
func Decode[T any](out []byte, err error) (list []T, _ error) {
	for d := json.NewDecoder(bytes.NewReader(out)); err == nil && d.More(); {
		var v T
		if err := d.Decode(&v); err != nil {
			return nil, fmt.Errorf("expected JSON from the go command: %w", err)
		}
		list = append(list, v)
	}
	return list, err
}

// A CommandError is the failure of a command. Its message is what the command printed, if anything.
type CommandError struct {
	Err    error // from package exec
	Stderr string
}

func (e *CommandError) Error() string { return cmp.Or(e.Stderr, e.Err.Error()) }
func (e *CommandError) Unwrap() error { return e.Err }

// Silent reports whether the command exited with the given status and printed no message.
func (e *CommandError) Silent(status int) bool {
	exit, ok := errors.AsType[*exec.ExitError](e.Err)
	return ok && exit.ExitCode() == status && e.Stderr == ""
}
