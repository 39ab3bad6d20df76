//go:build linux || darwin || freebsd || netbsd

package launcher

import (
	"io"
	"os"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/launcher/wire"
)

func ownGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func umask() int {
	mask := syscall.Umask(0o077)
	syscall.Umask(mask)
	return mask
}

// terminal returns the size of a terminal, or nil if w is none.
func terminal(w io.Writer) *wire.Terminal {
	f, ok := w.(*os.File)
	if !ok {
		return nil
	}
	var size wire.Terminal
	if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, f.Fd(), syscall.TIOCGWINSZ, uintptr(unsafe.Pointer(&size))); errno != 0 {
		return nil
	}
	return &size
}
