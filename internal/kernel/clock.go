//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"time"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// These are the clocks of clock_gettime(2), which package syscall does not
// name.
const (
	clockRealtime       = 0
	clockMonotonic      = 1
	clockProcessCPU     = 2
	clockThreadCPU      = 3
	clockMonotonicRaw   = 4
	clockRealtimeCoarse = 5
	clockMonoCoarse     = 6
	clockBoottime       = 7
	clockTAI            = 11
	timerAbstime        = 1
)

// uptime is how long a host had been up when the world began. Programs compute
// the time of boot from it, and some take an uptime of zero for an error.
const uptime = int64(time.Hour)

// clock reads one of the clocks of clock_gettime(2). Hosts are never suspended,
// so CLOCK_BOOTTIME is CLOCK_MONOTONIC; CLOCK_TAI is the wall clock, as on a
// system where nobody has set the offset.
//
//	                                 drifts with the host   is set by programs and tests
//	CLOCK_REALTIME, CLOCK_TAI        yes                    yes
//	CLOCK_MONOTONIC, CLOCK_BOOTTIME  yes                    no
//	the clocks of processor time     no                     no
func (p *Process) clock(id int) (int64, syscall.Errno) {
	switch id {
	case clockRealtime, clockTAI:
		return p.now(), 0
	case clockMonotonic, clockMonotonicRaw, clockBoottime:
		return p.m.sm.Monotonic() - sched.Epoch + uptime, 0
	case clockRealtimeCoarse:
		return p.fileTime(), 0
	case clockMonoCoarse:
		now, errno := p.clock(clockMonotonic)
		return now - now%p.m.tick(), errno
	case clockProcessCPU, clockThreadCPU:
		if p.guest != nil {
			return p.guest.CPUTime(), 0
		}
		return p.k.w.Now() - sched.Epoch, 0
	}
	return 0, syscall.EINVAL
}

// sysClockGettime is clock_gettime(2). Package time does not come this way: the
// runtime's clock is that of the host already.
func (p *Process) sysClockGettime(c *Call) (uintptr, syscall.Errno) {
	now, errno := p.clock(int(int32(c.Arg[0])))
	if errno != 0 {
		return 0, errno
	}
	ts := syscall.NsecToTimespec(now)
	return 0, put(c.Ptr[1], &ts)
}

// sysClockGetres is clock_getres(2): all but the coarse clocks count nanoseconds.
func (p *Process) sysClockGetres(c *Call) (uintptr, syscall.Errno) {
	id := int(int32(c.Arg[0])) //nolint:gosec // the argument is a C int
	if _, errno := p.clock(id); errno != 0 || c.Ptr[1] == nil {
		return 0, errno
	}
	ts := syscall.NsecToTimespec(1)
	if id == clockRealtimeCoarse || id == clockMonoCoarse {
		ts.Nsec = p.m.tick()
	}
	return 0, put(c.Ptr[1], &ts)
}

// sysGettimeofday is gettimeofday(2). The time zone is obsolete, and UTC.
func (p *Process) sysGettimeofday(c *Call) (uintptr, syscall.Errno) {
	if c.Ptr[1] != nil {
		var zone [2]int32
		if errno := put(c.Ptr[1], &zone); errno != 0 {
			return 0, errno
		}
	}
	if c.Ptr[0] == nil {
		return 0, 0
	}
	tv := syscall.NsecToTimeval(p.now())
	return 0, put(c.Ptr[0], &tv)
}

// sysSleep is nanosleep, and clock_nanosleep with a clock and flags. Nothing
// interrupts a sleep, so the remaining time is never written.
func (p *Process) sysSleep(c *Call, arg int, clock int, flags uintptr) (uintptr, syscall.Errno) {
	if p.resumed {
		if p.expired || p.k.w.Now() >= p.deadline {
			return 0, 0
		}
		return 0, p.waitFor(c, nil, p.deadline)
	}
	var ts syscall.Timespec
	if errno := get(&ts, c.Ptr[arg]); errno != 0 {
		return 0, errno
	}
	switch clock {
	case clockThreadCPU, clockMonotonicRaw, clockRealtimeCoarse, clockMonoCoarse:
		return 0, syscall.EOPNOTSUPP
	}
	// The clock is also checked for a relative sleep, which does not read it.
	base, errno := p.clock(clock)
	if errno != 0 {
		return 0, errno
	}
	if ts.Sec < 0 || ts.Nsec < 0 || ts.Nsec > 999999999 {
		return 0, syscall.EINVAL
	}
	const longest = 1 << 33 // seconds; what is longer would not fit
	// The longest sleep is 272 years. A program that sleeps "for ever" passes
	// more than fits into nanoseconds.
	d := int64(min(ts.Sec, longest))*1e9 + ts.Nsec
	if flags&timerAbstime != 0 {
		d -= base
	}
	if d <= 0 {
		return 0, 0
	}
	return 0, p.waitFor(c, nil, p.after(d))
}

// sysGetrandom is getrandom(2). Its bytes come from the process's stream of the
// seed. It never blocks, as the pool of a machine that has been up for an hour
// is initialised.
func (p *Process) sysGetrandom(c *Call) (uintptr, syscall.Errno) {
	if c.Arg[2]&^7 != 0 {
		return 0, syscall.EINVAL
	}
	b, errno := buffer(c.Ptr[0], min(c.Arg[1], 1<<25-1))
	if errno != 0 {
		return 0, errno
	}
	simfs.Fill(p.rand, b)
	return uintptr(len(b)), 0
}

// setHostClock steps the wall clock of the machine, as root may (CAP_SYS_TIME).
// Monotonic clocks do not notice.
func (p *Process) setHostClock(to int64) syscall.Errno {
	if p.creds.uid[1] != 0 {
		return syscall.EPERM
	}
	p.m.sm.StepWall(to - p.now())
	return 0
}

// sysSetClock is clock_settime and settimeofday. adjtimex is refused, even to
// ask: the test decides how a clock drifts.
func (p *Process) sysSetClock(c *Call) (uintptr, syscall.Errno) {
	switch c.Trap {
	case syscall.SYS_CLOCK_SETTIME:
		var ts syscall.Timespec
		if errno := get(&ts, c.Ptr[1]); errno != 0 {
			return 0, errno
		}
		if int32(c.Arg[0]) != clockRealtime || ts.Sec < 0 || ts.Nsec < 0 || ts.Nsec > 999999999 {
			return 0, syscall.EINVAL
		}
		return 0, p.setHostClock(ts.Nano())
	case syscall.SYS_SETTIMEOFDAY:
		if c.Ptr[0] == nil {
			return 0, 0 // a time zone, which nobody looks at
		}
		var tv syscall.Timeval
		if errno := get(&tv, c.Ptr[0]); errno != 0 {
			return 0, errno
		}
		if tv.Sec < 0 || tv.Usec < 0 || tv.Usec > 999999 {
			return 0, syscall.EINVAL
		}
		return 0, p.setHostClock(tv.Nano())
	}
	return p.refuse(c, syscall.EPERM, "clock tuning by the host; use Drift or Slew of simtime.Clock")
}
