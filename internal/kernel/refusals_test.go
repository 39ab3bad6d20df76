//go:build linux && amd64

package kernel

import (
	"slices"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/dstkit/dst/sched"
)

func TestEveryCallHasAName(t *testing.T) {
	for trap := range uintptr(unix.SYS_FILE_SETATTR + 1) {
		exists := trap <= unix.SYS_UPROBE || trap >= unix.SYS_PIDFD_SEND_SIGNAL
		if name := specOf(trap).name; exists != (name != "") {
			t.Errorf("system call %d has the name %q", trap, name)
		}
	}
}

// A misspelled name would silently stop runs.
func TestRefusalsNameWhatExists(t *testing.T) {
	var known, seen []string
	for _, spec := range &calls {
		known = append(known, spec.name)
	}
	for _, c := range slices.Concat(ioctlRequests, fcntlCommands, prctlOptions, cloneFlags, mmapFlags, mremapFlags,
		memoryAdvice, timerClocks, netlinkMessages, ipOptions, ipv6Options) {
		known = append(known, c.name)
	}
	for _, r := range refusals {
		if (r.reaction == stopRun) != (r.advice != "") {
			t.Errorf("the row of %s has the advice %q", r.names[0], r.advice)
		}
		for _, name := range r.names {
			if !slices.Contains(known, name) || slices.Contains(seen, name) {
				t.Errorf("%s is unknown, or has two rows", name)
			}
			seen = append(seen, name)
		}
	}
}

// Go code keeps the errors that it had, whatever the table says about guests.
func TestGapsOfGoCodeHaveNames(t *testing.T) {
	p, _ := newProcess(t, Options{})
	var got []string
	p.k.Unsupported = func(_ *sched.Machine, name, detail string) { got = append(got, name+": "+detail) }
	a := &side{t: t, p: p}
	fd := a.open("socket", syscall.SYS_SOCKET, syscall.AF_INET, syscall.SOCK_STREAM, 0)
	for _, c := range []struct {
		errno syscall.Errno
		gap   string
		trap  uintptr
		args  []any
	}{
		{syscall.ENOTTY, "ioctl: SIOCETHTOOL", syscall.SYS_IOCTL, []any{fd, unix.SIOCETHTOOL}},
		{syscall.ENOTTY, "ioctl: FICLONE", syscall.SYS_IOCTL, []any{fd, unix.FICLONE}},
		{syscall.EINVAL, "fcntl: F_SETLEASE", syscall.SYS_FCNTL, []any{fd, unix.F_SETLEASE}},
		{syscall.ENOPROTOOPT, "setsockopt: TCP_REPAIR", syscall.SYS_SETSOCKOPT, []any{fd, unix.SOL_TCP, unix.TCP_REPAIR, bytesPtr(make([]byte, 4)), 4}},
		{syscall.ENOSYS, "mseal: unsupported system call", unix.SYS_MSEAL, nil},
	} {
		got = nil
		if _, errno := a.sys(c.trap, c.args...); errno != c.errno || !slices.Equal(got, []string{c.gap}) {
			t.Errorf("got %v and %q, want %v and %q", errno, got, c.errno, c.gap)
		}
	}
}

func TestPersistentMemoryIsRefused(t *testing.T) {
	p, _ := newProcess(t, Options{})
	a := &side{t: t, p: p}
	fd := a.open("open", syscall.SYS_OPENAT, atFDCWD, cstr("/log"), syscall.O_RDWR|syscall.O_CREAT, 0o600)
	const unknown = 0x200000
	for _, flags := range []int{unix.MAP_SHARED_VALIDATE | unix.MAP_SYNC, unix.MAP_SHARED | unix.MAP_SYNC, unix.MAP_SHARED_VALIDATE | unknown} {
		if _, errno := a.sys(syscall.SYS_MMAP, 0, 4096, syscall.PROT_WRITE, flags, fd, 0); errno != syscall.EOPNOTSUPP {
			t.Errorf("flags %#x: got %v", flags, errno)
		}
	}
}
