package server

import (
	"cmp"
	"io"
	"syscall"
)

// DialFile is like [Dial], for a Unix domain socket.
func DialFile(path string) (io.ReadWriteCloser, error) {
	fd, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	timeout := syscall.NsecToTimeval(int64(Timeout))
	err = cmp.Or(
		syscall.SetsockoptTimeval(fd, syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &timeout),
		syscall.SetsockoptTimeval(fd, syscall.SOL_SOCKET, syscall.SO_SNDTIMEO, &timeout),
		syscall.Connect(fd, &syscall.SockaddrUnix{Name: path}))
	if err != nil {
		_ = syscall.Close(fd) // err says more
		return nil, err
	}
	return socket(fd), nil
}
