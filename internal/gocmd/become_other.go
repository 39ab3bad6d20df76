//go:build !linux

package gocmd

import (
	"os"
	"syscall"
)

// become runs the command and ends with its exit code.
func become(argv, env []string) error { return runChild(argv, env, os.Stdout) }

// EndWithParent returns no attributes, since only Linux can kill a child with its parent.
func EndWithParent() *syscall.SysProcAttr { return nil }
