//go:build !linux

package testbin

import (
	"errors"
	"os"
	"time"
)

// Simulations do not run on this platform, so these are never called.

func Start(binary string, args, env []string, files ...*os.File) (*os.Process, error) {
	return nil, errors.ErrUnsupported
}
func IsTerminal(*os.File) bool { return false }

func changeTime(info os.FileInfo) time.Time { return info.ModTime() }
