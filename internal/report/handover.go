package report

import (
	"encoding/json"
	"errors"
	"os"
)

// A Handover tells dst test that a package records its own failures.
type Handover struct {
	Package string
	Stream  string // or "" if it has no sweep
}

// AppendTo adds h as a JSON line to the file that dst test has created.
func (h Handover) AppendTo(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0) //nolint:gosec // dst's own file
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(f).Encode(h), f.Close())
}
