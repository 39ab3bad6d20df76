//go:build !linux

package gocmd

import (
	"errors"
	"os"
)

func (Process) duplicate(uintptr) (*os.File, error) { return nil, errors.ErrUnsupported }
