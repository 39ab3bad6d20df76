package server

import (
	"io"
	"syscall"
)

// Dial connects from [AdminAddr] to a port of the calling host, within [Do]. A read or write fails
// after [Timeout].
func Dial(port uint16) (io.ReadWriteCloser, error) {
	return dial(syscall.AF_INET, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 77}}, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: int(port)})
}

// DialFile is like [Dial], for a Unix domain socket.
func DialFile(path string) (io.ReadWriteCloser, error) {
	return dial(syscall.AF_UNIX, nil, &syscall.SockaddrUnix{Name: path})
}

// dial connects a stream socket. From may be nil.
func dial(family int, from, to syscall.Sockaddr) (io.ReadWriteCloser, error) {
	fd, err := syscall.Socket(family, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	timeout := syscall.NsecToTimeval(int64(Timeout))
	err = syscall.SetsockoptTimeval(fd, syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &timeout)
	if err == nil {
		err = syscall.SetsockoptTimeval(fd, syscall.SOL_SOCKET, syscall.SO_SNDTIMEO, &timeout)
	}
	if err == nil && from != nil {
		err = syscall.Bind(fd, from)
	}
	if err == nil {
		err = syscall.Connect(fd, to)
	}
	if err != nil {
		_ = syscall.Close(fd) // err says more
		return nil, err
	}
	return Socket(fd), nil
}

// A Socket is a descriptor in blocking mode.
type Socket int

func (s Socket) Read(b []byte) (int, error) {
	n, err := syscall.Read(int(s), b)
	switch {
	case err == syscall.EAGAIN:
		return 0, timeoutError{}
	case err != nil:
		return 0, err
	case n == 0 && len(b) > 0:
		return 0, io.EOF
	}
	return n, nil
}

func (s Socket) Write(b []byte) (written int, err error) {
	for written < len(b) {
		n, err := syscall.SendmsgN(int(s), b[written:], nil, nil, syscall.MSG_NOSIGNAL)
		if err != nil {
			return written, err
		}
		written += n
	}
	return written, nil
}

func (s Socket) Close() error { return syscall.Close(int(s)) }

type timeoutError struct{}

func (timeoutError) Error() string { return "no response within " + Timeout.String() }
