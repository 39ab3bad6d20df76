//go:build !linux

package memory

import (
	"errors"
	"os"
)

// NewFile fails, since simulations do not run on this platform.
func NewFile() (*os.File, error) { return nil, errors.ErrUnsupported }
