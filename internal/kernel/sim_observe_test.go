//go:build dstsim && linux && (amd64 || arm64)

package kernel_test

import (
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/internal/kernel/filecall"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// A callLog records file calls as lines, with inodes numbered in order of appearance.
type callLog struct {
	lines  []string
	inodes map[uint64]int
}

func (l *callLog) add(_ *sched.Machine, c filecall.Call) {
	line := strings.TrimSpace(c.Op.String() + " " + c.Path + " " + c.To)
	if c.Inode != 0 {
		if l.inodes[c.Inode] == 0 {
			l.inodes[c.Inode] = len(l.inodes) + 1
		}
		line += fmt.Sprintf(" #%d", l.inodes[c.Inode])
	}
	if c.WriteOnly {
		line += " write-only"
	}
	if c.Dir {
		line += " dir"
	}
	if c.Off != 0 || c.Size != 0 {
		line += fmt.Sprintf(" %d+%d", c.Off, c.Size)
	}
	if len(c.Data) > 0 {
		line += fmt.Sprintf(" %.8s(%d)", c.Data, len(c.Data))
	}
	if c.Err != 0 {
		line += " " + unix.ErrnoName(c.Err)
	}
	if c.Pending {
		line += " pending"
	}
	l.lines = append(l.lines, line)
}

// wantCalls runs program in /tmp and checks the reported calls. It also checks that the fingerprint
// and the number of inodes are the same without an observer.
func wantCalls(t *testing.T, faults simfs.Faults, program func(), want string) {
	t.Helper()
	run := func(observe func(*sched.Machine, filecall.Call)) (uint64, int64) {
		w := sched.New(1)
		k := kernel.New(w, simnet.New(w))
		defer k.Close()
		k.ObserveFile = observe
		var m *kernel.Machine
		if err := w.Run(func() {
			sched.Enter()
			m = k.NewMachine("a", nil)
			p := m.Boot(kernel.Options{Dir: "/tmp"})
			sched.Leave()
			m.Disk().SetFaults(faults)
			done := make(chan bool)
			p.Go(func() { program(); close(done) })
			<-done
		}); err != nil {
			t.Fatal(err)
		}
		return w.Fingerprint(), m.Disk().Created()
	}
	log := callLog{inodes: map[uint64]int{}}
	fingerprint, inodes := run(log.add)
	if got := strings.Join(log.lines, "\n"); got != strings.TrimSpace(want) {
		t.Errorf("got\n%s\nwant%s", got, want)
	}
	if f, n := run(nil); f != fingerprint || n != inodes {
		t.Errorf("fingerprint %x and %d inodes with an observer, %x and %d without", fingerprint, inodes, f, n)
	}
}

func TestObserveNames(t *testing.T) {
	wantCalls(t, simfs.Faults{}, func() {
		_, _ = os.Open("no/such//file")
		_ = os.Mkdir("d/", 0o700)
		_ = os.Symlink("../d", "d/self")
		f, _ := os.Create("d/self/./a")
		_, _ = os.Create("d/a")
		_ = unix.Rename("d/a", "../tmp/b")
		_ = os.Link("b", "c")
		_ = os.Remove("c")
		_ = f.Sync()
		_ = os.Remove("b")
		_ = f.Sync()
		_, _ = os.Stat("d/self")
		_, _ = os.Lstat("d/self")
		d, _ := os.Open("d")
		_, _ = d.Readdirnames(1)
		_ = d.Sync()
		_ = unix.Mkdirat(int(d.Fd()), "self", 0o700)
		_ = unix.Unlinkat(unix.AT_FDCWD, "/var/lib/x", -1) // fails before it fills /var
		_, _ = os.Stat("/usr/lib")
		unix.Sync()
	}, `
open /tmp/no/such/file ENOENT
mkdir /tmp/d #1 dir
link /tmp/d /tmp/d/self #1 dir
create /tmp/d/a #2
truncate /tmp/d/a #2
rename /tmp/d/a /tmp/b #2
link /tmp/b /tmp/c #2
remove /tmp/c #2
sync /tmp/b #2
remove /tmp/b #2
sync /tmp/c #2
stat /tmp/d #1 dir
stat /tmp/d/self #3
open /tmp/d #1 dir
list /tmp/d #1 dir
sync /tmp/d #1 dir
mkdir /tmp/d/self #3 EEXIST
remove /var/lib/x EINVAL
stat /usr/lib #4 dir
sync / #5 dir`)
}

func TestObserveContent(t *testing.T) {
	wantCalls(t, simfs.Faults{}, func() {
		f, _ := os.Create("a")
		fd := int(f.Fd())
		_, _ = f.WriteString(strings.Repeat("x", 5000))
		_, _ = unix.Pwritev(fd, [][]byte{[]byte("ab"), nil, []byte("cd")}, 1)
		_, _ = f.Read(make([]byte, 10))
		_ = f.Truncate(6)
		log, _ := os.OpenFile("a", os.O_WRONLY|os.O_APPEND, 0)
		_, _ = log.WriteString("end")
		_, _ = f.Seek(2, io.SeekStart)
		to, _ := os.Create("b")
		_, _ = unix.CopyFileRange(fd, nil, int(to.Fd()), new(int64(4094)), 100, 0)
		pair, _ := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0)
		_, _ = unix.Sendfile(pair[0], fd, new(int64(4)), 100)
		_ = unix.Close(pair[1])
		_, _ = unix.Sendfile(pair[0], fd, new(int64(4)), 100)
		_ = unix.Fallocate(fd, 0, 10, 90)
		mem, _ := unix.Mmap(fd, 0, 100, unix.PROT_WRITE, unix.MAP_SHARED)
		_ = unix.Msync(mem, unix.MS_ASYNC)
		_ = unix.Msync(mem, unix.MS_SYNC)
		_ = unix.FcntlFlock(f.Fd(), unix.F_SETLK, &unix.Flock_t{Type: unix.F_WRLCK})
		_ = unix.Flock(fd, unix.LOCK_EX)
		time.AfterFunc(time.Second, func() { _ = f.Close() })
		_ = unix.Flock(int(log.Fd()), unix.LOCK_EX)
	}, `
create /tmp/a #1
write /tmp/a #1 0+5000 xxxxxxxx(5000)
write /tmp/a #1 1+4 abcd(4)
read /tmp/a #1 5000+0
truncate /tmp/a #1 0+6
open /tmp/a #1 write-only
write /tmp/a #1 6+3 end(3)
create /tmp/b #2
read /tmp/a #1 2+7
write /tmp/b #2 4094+7 bcdxend(7)
read /tmp/a #1 4+5
truncate /tmp/a #1 0+100
read /tmp/a #1 0+100
sync /tmp/a #1
lock /tmp/a #1
lock /tmp/a #1
lock /tmp/a #1`)
}

func slowDisk() simfs.Faults {
	delay := simnet.Uniform(time.Millisecond, time.Second)
	return simfs.Faults{WriteLatency: delay, SyncLatency: delay, MetadataLatency: delay, WriteError: 1}
}

func TestObserveSlowDisk(t *testing.T) {
	wantCalls(t, slowDisk(), func() {
		f, _ := os.Create("a")
		_, _ = f.WriteString("abc")
		_ = f.Sync()
	}, `
open /tmp/a pending
create /tmp/a #1
write /tmp/a #1 0+3 abc(3) pending
write /tmp/a #1 0+3 abc(3) EIO
sync /tmp/a #1 pending
sync /tmp/a #1`)
}

func TestObserveOnlyTheDisk(t *testing.T) {
	wantCalls(t, slowDisk(), func() {
		_, _ = os.ReadFile("/proc/sys/kernel/random/uuid")
		_, _ = os.ReadDir("/proc/self/fd")
		_ = os.WriteFile("/dev/null", []byte("x"), 0)
		_ = os.WriteFile("/dev/stdout", []byte("x"), 0)
		_, _ = unix.Mmap(-1, 0, 100, unix.PROT_READ, unix.MAP_ANON|unix.MAP_PRIVATE)
		_, _, _ = syscall.Syscall(syscall.SYS_OPENAT, 0, 0, 0)
		_ = unix.Mkfifo("fifo", 0o600)
		f, _ := os.OpenFile("fifo", os.O_RDWR, 0)
		_, _ = f.WriteString("x")
	}, `
create /tmp/fifo #1`)
}
