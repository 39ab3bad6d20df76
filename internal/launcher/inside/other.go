//go:build !linux

package inside

import (
	"errors"
	"io"
)

// Main returns an error.
func Main(io.Reader, io.Writer) error { return errors.New("expected a Linux container") }
