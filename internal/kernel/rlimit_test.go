//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/dstkit/dst/sched"
)

func TestFileSizeLimitAsOnLinux(t *testing.T) {
	onBoth(t, func(a *side) {
		_, dir := a.arena(t)
		f := a.open("open", syscall.SYS_OPENAT, dir, cstr("f"), syscall.O_RDWR|syscall.O_CREAT, 0o600)
		large := a.open("open", syscall.SYS_OPENAT, dir, cstr("large"), syscall.O_RDWR|syscall.O_CREAT, 0o600)
		const most = 1 << 24 // more than the test's own output
		a.do("grow", syscall.SYS_FTRUNCATE, large, 2*most)
		var old, now rlimit
		a.do("set", syscall.SYS_PRLIMIT64, 0, syscall.RLIMIT_FSIZE, ptr(&rlimit{most, ^uint64(0)}), ptr(&old))
		a.do("get", syscall.SYS_GETRLIMIT, syscall.RLIMIT_FSIZE, ptr(&now))
		a.logf("limit: %d", now.cur)
		b := make([]byte, 10)
		a.do("across", syscall.SYS_PWRITE64, f, bytesPtr(b), len(b), most-4)
		a.do("beyond", syscall.SYS_PWRITE64, f, bytesPtr(b), len(b), most)
		a.do("nothing", syscall.SYS_PWRITE64, f, bytesPtr(b), 0, most)
		a.do("overwrite", syscall.SYS_PWRITE64, large, bytesPtr(b), len(b), most)
		a.do("grow", syscall.SYS_FTRUNCATE, f, most+1)
		a.do("shrink", syscall.SYS_FTRUNCATE, large, most+1)
		a.do("allocate", syscall.SYS_FALLOCATE, f, 0, most, 1)
		a.do("reserve", syscall.SYS_FALLOCATE, f, unix.FALLOC_FL_KEEP_SIZE, most, 1)
		a.do("restore", syscall.SYS_SETRLIMIT, syscall.RLIMIT_FSIZE, ptr(&old))
		a.do("beyond", syscall.SYS_PWRITE64, f, bytesPtr(b), len(b), most)
	})
}

func TestSleepClocksAsOnLinux(t *testing.T) {
	onBoth(t, func(a *side) {
		for _, clock := range []int{clockThreadCPU, clockMonotonicRaw, clockRealtimeCoarse, clockMonoCoarse} {
			a.do("sleep", syscall.SYS_CLOCK_NANOSLEEP, clock, 0, ptr(&syscall.Timespec{}), 0)
		}
	})
}

func TestNothingIsIgnoredSilently(t *testing.T) {
	p, _ := newProcess(t, Options{})
	var got []string
	p.k.Unsupported = func(_ *sched.Machine, _, detail string) { got = append(got, detail) }
	a := &side{t: t, p: p}
	udp := a.open("socket", syscall.SYS_SOCKET, syscall.AF_INET, syscall.SOCK_DGRAM, 0)
	tcp := a.open("socket", syscall.SYS_SOCKET, syscall.AF_INET, syscall.SOCK_STREAM, 0)
	low := ptr(&rlimit{1, 1})
	open := func(path string) []any { return []any{atFDCWD, cstr(path)} }
	for _, c := range []struct {
		trap  uintptr
		args  []any
		errno syscall.Errno
		gap   string
	}{
		{syscall.SYS_SETRLIMIT, []any{unix.RLIMIT_AS, low}, syscall.EPERM, "RLIMIT_AS"},
		{syscall.SYS_SETRLIMIT, []any{unix.RLIMIT_NPROC, low}, 0, "RLIMIT_NPROC is accepted but has no effect"},
		{syscall.SYS_SETRLIMIT, []any{unix.RLIMIT_CORE, low}, 0, ""},
		{syscall.SYS_PRCTL, []any{unix.PR_SET_CHILD_SUBREAPER, 1}, syscall.EINVAL, "PR_SET_CHILD_SUBREAPER"},
		{syscall.SYS_PRCTL, []any{unix.PR_SET_DUMPABLE}, 0, ""},
		{syscall.SYS_PRCTL, []any{unix.PR_GET_DUMPABLE}, syscall.EINVAL, "PR_GET_DUMPABLE"},
		{syscall.SYS_SETPRIORITY, []any{0, 0, 5}, 0, "a priority is accepted but has no effect"},
		{syscall.SYS_RT_SIGACTION, nil, syscall.ENOSYS, "signal handlers; use package os/signal"},
		{syscall.SYS_WAIT4, []any{-1, 0, syscall.WUNTRACED}, syscall.ECHILD, "waiting for a child to stop or continue is accepted but has no effect"},
		{syscall.SYS_SENDTO, []any{udp, 0, 0, unix.MSG_MORE}, syscall.EOPNOTSUPP, "MSG_MORE on a UDP socket"},
		{syscall.SYS_SENDTO, []any{tcp, 0, 0, unix.MSG_FASTOPEN}, syscall.EOPNOTSUPP, "MSG_FASTOPEN"},
		{syscall.SYS_OPENAT, open("/proc/vmstat"), syscall.ENOENT, "the file /proc/vmstat"},
		{syscall.SYS_OPENAT, open("proc/1000/smaps"), syscall.ENOENT, "the file /proc/PID/smaps"},
		{syscall.SYS_OPENAT, open("/sys/class/net"), syscall.ENOENT, "the file /sys/class/net"},
		{syscall.SYS_OPENAT, open("/proc/77/stat"), syscall.ENOENT, ""},
		{syscall.SYS_OPENAT, open("/proc/self/fd/9"), syscall.ENOENT, ""},
		{syscall.SYS_OPENAT, open("/dev/shm/lock"), syscall.ENOENT, ""},
		{syscall.SYS_OPENAT, open("/data"), syscall.ENOENT, ""},
	} {
		got = nil
		want := slices.DeleteFunc([]string{c.gap}, func(gap string) bool { return gap == "" })
		_, errno := a.sys(c.trap, c.args...)
		if errno != c.errno || !slices.Equal(got, want) {
			t.Errorf("%s: got %v and %q, want %v and %q", Name(c.trap), errno, got, c.errno, want)
		}
	}
}
