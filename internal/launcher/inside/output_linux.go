package inside

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"

	"golang.org/x/sys/unix"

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
//
//dst:ignore escape a command, outside of worlds
func openTerminal(size wire.Terminal) (r, w *os.File, err error) {
	if r, err = os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0); err != nil {
		return nil, nil, err
	}
	fd := int(r.Fd())
	number, err := unix.IoctlGetUint32(fd, unix.TIOCGPTN)
	modes, modesErr := unix.IoctlGetTermios(fd, unix.TCGETS)
	if err := cmp.Or(err, modesErr); err != nil {
		return nil, nil, err
	}
	modes.Oflag &^= unix.OPOST
	if err := cmp.Or(unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0), unix.IoctlSetTermios(fd, unix.TCSETS, modes),
		unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Row: size.Rows, Col: size.Columns})); err != nil {
		return nil, nil, err
	}
	w, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	return r, w, err
}
