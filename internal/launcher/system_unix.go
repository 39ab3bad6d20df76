//go:build unix

package launcher

import (
	"io"
	"os"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/dstkit/dst/internal/launcher/wire"
)

func ownGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func umask() int {
	mask := unix.Umask(0o077)
	unix.Umask(mask)
	return mask
}

// terminal returns the size of a terminal, or nil if w is none.
func terminal(w io.Writer) *wire.Terminal {
	f, ok := w.(*os.File)
	if !ok {
		return nil
	}
	size, err := unix.IoctlGetWinsize(int(f.Fd()), unix.TIOCGWINSZ)
	if err != nil {
		return nil
	}
	return &wire.Terminal{Rows: size.Row, Columns: size.Col}
}
