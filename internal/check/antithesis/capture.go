package antithesis

import (
	"errors"
	"io"
	"math"
	"os"
)

// A Capture collects the output of the test process's own copy of the SDK, which the test body
// uses. That copy read its environment before any test began, so [Variable] cannot redirect it.
type Capture struct {
	output    **os.File // in the SDK
	file, old *os.File
}

// Start redirects the SDK's output, and makes it report assertions that it has reported before.
func Start() (*Capture, error) {
	output, err := resetSDK()
	if err != nil {
		return nil, err
	}
	file, err := os.CreateTemp("", "dst-antithesis-")
	if err != nil {
		return nil, err
	}
	if err := os.Remove(file.Name()); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	c := &Capture{output, file, *output}
	*output = file
	return c, nil
}

// Stop ends the redirection and returns the output.
func (c *Capture) Stop() ([]byte, error) {
	*c.output = c.old
	data, err := io.ReadAll(io.NewSectionReader(c.file, 0, math.MaxInt64))
	return data, errors.Join(err, c.file.Close())
}
