//go:build !linux

package testbin

import (
	"errors"
	"io"
	"os"
	"time"
)

// Simulations do not run on this platform, so these are never called.

func Start(binary string, args, env []string, files ...*os.File) (*os.Process, error) {
	return nil, errors.ErrUnsupported
}
func IsTerminal(*os.File) bool         { return false }
func Duplicate(*os.File) *os.File      { return nil }
func CopyBuffered(io.Writer, *os.File) {}

func changeTime(info os.FileInfo) time.Time { return info.ModTime() }
