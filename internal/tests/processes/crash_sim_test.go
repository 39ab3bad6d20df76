//go:build dst

package processes

import (
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// A crash closes the descriptors of a process, which ends the waits of its own goroutines.
func TestBlockedCallDoesNotReturnAfterACrash(t *testing.T) {
	read := func(fd int) error {
		_, err := syscall.Read(fd, make([]byte, 1))
		return err
	}
	epoll := func(fd int) error {
		ep, err := syscall.EpollCreate1(0)
		if err != nil {
			return err
		}
		events := []syscall.EpollEvent{{Events: syscall.EPOLLIN}}
		if err := syscall.EpollCtl(ep, syscall.EPOLL_CTL_ADD, fd, &events[0]); err != nil {
			return err
		}
		_, err = syscall.EpollWait(ep, events, -1)
		return err
	}
	poller := func(fd int) error {
		if err := syscall.SetNonblock(fd, true); err != nil {
			return err
		}
		_, err := os.NewFile(uintptr(fd), "socket").Read(make([]byte, 1))
		return err
	}
	run := func(block func(fd int) error) func(*dst.World) {
		return func(w *dst.World) {
			w.Host("app", func() error {
				pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
				if err != nil {
					return err
				}
				time.Sleep(time.Millisecond) // the last goroutine to block runs the crash itself
				panic(block(pair[1]))
			})
			w.Chaos(dst.Chaos{Kinds: dst.Crashes, Until: time.Minute}).Wait()
		}
	}
	t.Run("read", func(t *testing.T) { dst.Run(t, run(read), dst.Seeds(10)) })
	t.Run("epoll_wait", func(t *testing.T) { dst.Run(t, run(epoll), dst.Seeds(10)) })
	t.Run("poller", func(t *testing.T) { dst.Run(t, run(poller), dst.Seeds(10)) })
}
