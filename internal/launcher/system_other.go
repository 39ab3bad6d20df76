//go:build !unix

package launcher

import (
	"io"
	"syscall"

	"github.com/dstkit/dst/internal/launcher/wire"
)

// These systems start no containers: see [Selected].

func ownGroup() *syscall.SysProcAttr { return nil }

func umask() int { return 0 }

func terminal(io.Writer) *wire.Terminal { return nil }
