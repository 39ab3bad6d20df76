package inside

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/launcher/wire"
)

// connect forwards the command's output to the launcher. It returns the files to close after the start.
func (s *supervisor) connect(cmd *exec.Cmd) ([]*os.File, error) {
	stderr, err := s.stream(s.Stderr, func(data []byte) wire.Output { return wire.Output{Stderr: data} })
	if err != nil {
		return nil, err
	}
	stdout := stderr // one stream keeps the order of lines
	if !s.Joined {
		stdout, err = s.stream(s.Stdout, func(data []byte) wire.Output { return wire.Output{Stdout: data} })
	}
	cmd.Stdout, cmd.Stderr = stdout, stderr
	return []*os.File{stdout, stderr}, err
}

// stream returns a pipe or a terminal whose data becomes messages.
func (s *supervisor) stream(size *wire.Terminal, message func([]byte) wire.Output) (w *os.File, err error) {
	var r *os.File
	if size == nil {
		r, w, err = os.Pipe()
	} else {
		r, w, err = openTerminal(*size)
	}
	if err != nil {
		return nil, err
	}
	s.output.Go(func() {
		for buf := make([]byte, 32<<10); ; {
			n, err := r.Read(buf)
			if err != nil { // the last writer has closed it
				return
			}
			s.out.Send(message(buf[:n]))
		}
	})
	return w, w.Chown(int(s.user.Uid), int(s.user.Gid)) // so that the command can open it by name
}

// openTerminal returns both ends of a new terminal that leaves its output as it is.
func openTerminal(size wire.Terminal) (r, w *os.File, err error) {
	if r, err = os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0); err != nil {
		return nil, nil, err
	}
	var number, locked uint32
	var modes syscall.Termios
	if err := cmp.Or(ioctl(r, syscall.TIOCGPTN, &number), ioctl(r, syscall.TCGETS, &modes)); err != nil {
		return nil, nil, err
	}
	modes.Oflag &^= syscall.OPOST
	if err := cmp.Or(ioctl(r, syscall.TCSETS, &modes), ioctl(r, syscall.TIOCSWINSZ, &size), ioctl(r, syscall.TIOCSPTLCK, &locked)); err != nil {
		return nil, nil, err
	}
	w, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|syscall.O_NOCTTY, 0)
	return r, w, err
}

func ioctl[T uint32 | syscall.Termios | wire.Terminal](f *os.File, request uintptr, arg *T) error {
	if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, f.Fd(), request, uintptr(unsafe.Pointer(arg))); errno != 0 {
		return os.NewSyscallError("ioctl", errno)
	}
	return nil
}
