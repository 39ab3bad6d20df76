//go:build dst && linux

package portable

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// makeSystemCalls calls functions whose system call, flags or structures differ by architecture.
func makeSystemCalls() {
	dir := must(syscall.Open("/tmp", syscall.O_DIRECTORY|syscall.O_NOFOLLOW, 0))
	must(unix.FcntlInt(uintptr(dir), syscall.F_GETFL, 0))
	check(syscall.Utime("/tmp", &syscall.Utimbuf{Actime: 1, Modtime: 2}))
	check(syscall.Utimes("/tmp", make([]syscall.Timeval, 2)))
	check(unix.Lchown("/tmp", 0, 0))
	must(syscall.InotifyInit())
	go func() { check(syscall.Pause()) }()
	must(syscall.Select(0, nil, nil, nil, &syscall.Timeval{Usec: 100}))

	epoll, counter := must(unix.EpollCreate(1)), must(unix.Eventfd(1, 0))
	events := []syscall.EpollEvent{{Events: syscall.EPOLLIN, Fd: 7}}
	check(syscall.EpollCtl(epoll, syscall.EPOLL_CTL_ADD, counter, &events[0]))
	observe(must(syscall.EpollWait(epoll, events, 1)), int(events[0].Fd))
	observe(must(unix.Poll([]unix.PollFd{{Fd: int32(counter), Events: unix.POLLIN}}, 1)))
	check(unix.Dup2(counter, dir))

	var now unix.Timeval
	check(unix.Gettimeofday(&now))
	observe(now.Nano(), int64(must(syscall.Time(nil))))
	check(unix.Getrlimit(unix.RLIMIT_NOFILE, new(unix.Rlimit)))
	observe(must(os.ReadFile("/proc/cpuinfo")))
	_, _, errno := unix.Syscall(unix.SYS_GETCPU, 0, 0, 0) // not simulated
	observe(errno)
}

func useDisk(w *dst.World) {
	h, delay := w.Host("a"), simnet.Exponential(time.Millisecond)
	h.Disk().SetFaults(simfs.Faults{WriteLatency: delay, SyncLatency: delay, MetadataLatency: delay})
	h.Do(func() {
		check(os.MkdirAll("/data/old/logs", 0o700))
		f := must(os.Create("/data/new"))
		must(f.Write(randomBytes(20_000)))
		check(os.Rename("/data/new", "/data/log"))
		check(os.Symlink("log", "/data/link"))
		check(unix.Lstat("/data/link", new(unix.Stat_t)))
		check(os.RemoveAll("/data/old"))
		syscall.Sync()
		mapped := must(syscall.Mmap(int(f.Fd()), 0, 4096, syscall.PROT_READ, syscall.MAP_SHARED))
		observe(mapped)
		must(f.WriteAt(randomBytes(30_000), 5000))
	})
	h.PowerLoss()
	h.Boot(nil)
	h.Do(func() {
		for _, entry := range must(os.ReadDir("/data")) {
			observe(must(entry.Info()).ModTime())
			observe(must(os.ReadFile("/data/" + entry.Name())))
		}
	})
}

func runPrograms(w *dst.World) {
	w.Program("cat", func() int {
		must(io.Copy(os.Stdout, os.Stdin))
		return 0
	})
	w.Host("a").Do(func() {
		cat := exec.Command("cat")
		cat.Stdin = bytes.NewReader(randomBytes(100_000))
		observe(must(cat.Output()))

		blocked := exec.Command("cat")
		must(blocked.StdinPipe())
		check(blocked.Start())
		check(blocked.Process.Signal(syscall.SIGTERM))
		observe(blocked.Wait())
	})
}

// appendSynced appends data to a log file. It may fail under Chaos.
func appendSynced(data io.Reader) error {
	f, err := os.OpenFile("/var/lib/log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, data)
	return errors.Join(err, f.Sync(), f.Close())
}
