package gocmd

import (
	"fmt"
	"syscall"

	"github.com/dstkit/dst/internal/base/cache"
)

// become replaces this process with the command.
//
//dst:ignore escape the go command is what this program is for
func become(argv, env []string) error {
	cache.KeepAcrossExec()
	return fmt.Errorf("cannot run %s: %w; check the Go installation", argv[0], syscall.Exec(argv[0], argv, env))
}

// EndWithParent returns the attributes of a child that is killed when this process is.
func EndWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
