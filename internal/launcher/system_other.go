//go:build !(linux || darwin || freebsd || netbsd)

package launcher

import (
	"io"
	"syscall"

	"github.com/dstkit/dst/internal/launcher/wire"
)

// No engine runs Linux containers on these systems, except through WSL.

func ownGroup() *syscall.SysProcAttr { return nil }

func umask() int { return 0 }

func terminal(io.Writer) *wire.Terminal { return nil }
