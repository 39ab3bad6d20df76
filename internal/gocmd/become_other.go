//go:build !linux

package gocmd

import (
	"os"
	"syscall"
)

// become runs the command and ends with its exit code.
func become(argv, env []string) error { return runChild(argv, env, os.Stdout) }

func endWithParent() *syscall.SysProcAttr { return nil }
