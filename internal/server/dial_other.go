//go:build !linux

package server

import (
	"errors"
	"io"
)

// Dial fails: there are no simulated hosts on this system.
func Dial(Endpoint, func(io.ReadWriter) error) error { return errors.ErrUnsupported }
