package server

import (
	"errors"
	"io"
	"syscall"
)

// Dial connects to an endpoint of the calling host, within [Do], and calls f. A read or write fails
// after [Timeout].
func Dial(e Endpoint, f func(io.ReadWriter) error) error {
	family, to := syscall.AF_UNIX, syscall.Sockaddr(&syscall.SockaddrUnix{Name: e.File})
	if e.Port != 0 {
		family, to = syscall.AF_INET, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: int(e.Port)}
	}
	fd, err := syscall.Socket(family, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer syscall.Close(fd) //nolint:errcheck // f has read its responses
	timeout := syscall.NsecToTimeval(int64(Timeout))
	err = syscall.SetsockoptTimeval(fd, syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &timeout)
	if err == nil {
		err = syscall.SetsockoptTimeval(fd, syscall.SOL_SOCKET, syscall.SO_SNDTIMEO, &timeout)
	}
	if err == nil && e.Port != 0 {
		err = syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 77}}) // AdminAddr
	}
	if err == nil {
		err = syscall.Connect(fd, to)
	}
	if err != nil {
		return err
	}
	return f(Socket(fd))
}

// A Socket is a descriptor in blocking mode.
type Socket int

func (s Socket) Read(b []byte) (int, error) {
	n, err := syscall.Read(int(s), b)
	switch {
	case err == syscall.EAGAIN:
		return 0, errors.New("no response within " + Timeout.String())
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
