//go:build !linux

package server

import (
	"errors"
	"io"
)

// DialFile fails: there are no simulated hosts on this system.
func DialFile(string) (io.ReadWriteCloser, error) { return nil, errors.ErrUnsupported }
