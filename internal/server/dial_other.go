//go:build !linux

package server

import (
	"errors"
	"io"
)

// Dial fails: there are no simulated hosts on this system.
func Dial(uint16) (io.ReadWriteCloser, error) { return nil, errors.ErrUnsupported }

// DialFile fails as [Dial] does.
func DialFile(string) (io.ReadWriteCloser, error) { return nil, errors.ErrUnsupported }
