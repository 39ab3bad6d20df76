//go:build linux && (amd64 || arm64)

package native

import (
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/sched"
)

// A clockID is a clock of clock_gettime(2).
type clockID int32

const (
	clockRealtime  clockID = 0
	clockMonotonic clockID = 1
	clockBoottime  clockID = 7
	clockTAI       clockID = 11
	relative       clockID = -1 // a time is a duration
)

const absoluteTime = 1 // TIMER_ABSTIME

// now reads a valid clock.
func (p *process) now(clock clockID) int64 {
	ns, _ := p.k.Clock(int(clock))
	return ns
}

// nanoseconds converts a time of the program. What lies beyond the end of any run is cut off.
func nanoseconds(ts syscall.Timespec) (int64, syscall.Errno) {
	const longest = 1 << 32
	if ts.Sec < 0 || ts.Nsec < 0 || ts.Nsec >= 1e9 {
		return 0, syscall.EINVAL
	}
	return min(ts.Sec, longest)*1e9 + ts.Nsec, 0
}

// deadline returns the virtual time of the optional timespec at addr, or 0.
func (t *thread) deadline(addr uintptr, clock clockID) (int64, syscall.Errno) {
	if addr == 0 {
		return 0, 0
	}
	ts, errno := get[syscall.Timespec](t, addr)
	if errno != 0 {
		return 0, errno
	}
	d, errno := nanoseconds(ts)
	if clock != relative {
		d -= t.p.now(clock)
	}
	return t.p.k.After(d), errno
}

// A timer is a POSIX timer, or the one of setitimer(2) and alarm(2).
type timer struct {
	p        *process
	id       int32
	clock    clockID
	info     siginfo // its signal is 0 for SIGEV_NONE
	thread   int     // that gets the signal, or 0
	event    sched.Event
	interval int64
	cpuLeft  int64 // if it counts CPU time
	overruns uint32
}

const alarmID = -1

// A setting is a struct itimerspec.
type setting struct{ interval, value syscall.Timespec }

// set starts the timer, or stops it if value is 0.
func (tm *timer) set(value, interval int64) {
	w := tm.p.sys.w
	if w.Cancel(&tm.event); tm.clock.isCPU() {
		tm.cpuLeft = value
	} else if value > 0 {
		w.Schedule(&tm.event, tm.p.k.After(value), tm)
	}
	tm.interval = interval
}

func (tm *timer) remaining() int64 {
	if !tm.event.Queued() {
		return tm.cpuLeft
	}
	return max(1, tm.event.When()-tm.p.sys.w.Now())
}

// Fire sends the timer's signal.
func (tm *timer) Fire() {
	p := tm.p
	tm.set(tm.interval, tm.interval)
	to, queue := p.thread(tm.thread), &p.pending
	if to != nil {
		queue = &to.pending
	}
	i := slices.IndexFunc(queue.list, func(info siginfo) bool { return info.code == siTimer && info.pid == tm.id })
	switch {
	case tm.info.signal == 0 || to == nil && tm.thread != 0:
	case i >= 0:
		tm.overruns++
		queue.list[i].uid = tm.overruns
	default:
		tm.overruns = 0
		p.send(to, tm.info)
	}
}

// stopTimers deletes the POSIX timers and, with all, the alarm too.
func (p *process) stopTimers(all bool) {
	p.timers = slices.DeleteFunc(p.timers, func(tm *timer) bool {
		if all || tm.id != alarmID {
			tm.set(0, 0)
			return true
		}
		return false
	})
}

func (p *process) timer(id int32) *timer {
	if i := slices.IndexFunc(p.timers, func(tm *timer) bool { return tm.id == id }); i >= 0 {
		return p.timers[i]
	}
	return nil
}

func (p *process) alarm() *timer {
	if p.timer(alarmID) == nil {
		p.timers = append(p.timers, &timer{p: p, id: alarmID, info: siginfo{signal: int32(syscall.SIGALRM), code: siKernel}})
	}
	return p.timer(alarmID)
}

// sysAlarm is alarm(2).
func (t *thread) sysAlarm(a args) (uintptr, syscall.Errno) {
	tm := t.p.alarm()
	left := tm.remaining()
	tm.set(int64(uint32(a[0]))*1e9, 0)
	return uintptr(max((left+5e8)/1e9, min(left, 1))), 0
}

// sysGetitimer is getitimer(2).
func (t *thread) sysGetitimer(a args) (uintptr, syscall.Errno) {
	const real, profiling = 0, 2
	var old [2]syscall.Timeval
	switch tm := t.p.alarm(); {
	case uint32(a[0]) > profiling:
		return 0, syscall.EINVAL
	case uint32(a[0]) == real:
		old = [...]syscall.Timeval{syscall.NsecToTimeval(tm.interval), syscall.NsecToTimeval(tm.remaining())}
	}
	return 0, putIfWanted(t, a[1], old)
}

// sysSetitimer is setitimer(2).
func (t *thread) sysSetitimer(a args) (uintptr, syscall.Errno) {
	v, errno := get[[2]syscall.Timeval](t, a[1])
	if errno != 0 {
		return 0, errno
	}
	interval, intervalErrno := nanoseconds(syscall.Timespec{Sec: v[0].Sec, Nsec: min(v[0].Usec, 1e6) * 1000})
	value, valueErrno := nanoseconds(syscall.Timespec{Sec: v[1].Sec, Nsec: min(v[1].Usec, 1e6) * 1000})
	if errno = max(intervalErrno, valueErrno); errno == 0 {
		_, errno = t.sysGetitimer(args{a[0], a[2]})
	}
	if errno == 0 && uint32(a[0]) == 0 { // the others count CPU time
		t.p.alarm().set(value, interval)
	}
	return 0, errno
}

// sysTimerCreate is timer_create(2).
func (t *thread) sysTimerCreate(a args) (uintptr, syscall.Errno) {
	const bySignal, never, toThread = 0, 1, 4
	type sigevent struct {
		value                  uintptr
		signal, notify, thread int32
	}
	p, tm := t.p, &timer{p: t.p, clock: clockID(a[0])}
	switch clock := tm.clock; {
	case clock.isCPU():
		if _, errno := t.cpuClock(clock); errno != 0 {
			return 0, errno
		}
	case clock != clockRealtime && clock != clockMonotonic && clock != clockBoottime && clock != clockTAI:
		return t.lacks(kernel.TimerClock, a[0])
	}
	for p.timer(tm.id) != nil {
		tm.id++
	}
	ev := sigevent{value: uintptr(tm.id), signal: int32(syscall.SIGALRM)}
	if a[1] != 0 {
		var errno syscall.Errno
		if ev, errno = get[sigevent](t, a[1]); errno != 0 {
			return 0, errno
		}
	}
	switch {
	case ev.notify == never:
		ev.signal = 0
	case ev.signal < 1 || ev.signal > lastSignal || setOf(syscall.Signal(ev.signal))&unblockable != 0:
		return 0, syscall.EINVAL
	case ev.notify == toThread && p.thread(int(ev.thread)) != nil:
		tm.thread = int(ev.thread)
	case ev.notify != bySignal:
		return 0, syscall.EINVAL
	}
	tm.info = siginfo{signal: ev.signal, code: siTimer, pid: tm.id, value: ev.value}
	p.timers = append(p.timers, tm)
	return 0, put(t, a[2], tm.id)
}

// sysTimer serves the calls on an existing POSIX timer.
func (t *thread) sysTimer(a args) (uintptr, syscall.Errno) {
	p, tm := t.p, t.p.timer(int32(a[0]))
	if tm == nil || tm.id == alarmID {
		return 0, syscall.EINVAL
	}
	old := setting{syscall.NsecToTimespec(tm.interval), syscall.NsecToTimespec(tm.remaining())}
	switch t.call {
	case syscall.SYS_TIMER_GETTIME:
		return 0, put(t, a[1], old)
	case syscall.SYS_TIMER_GETOVERRUN:
		return uintptr(tm.overruns), 0
	case syscall.SYS_TIMER_DELETE:
		tm.set(0, 0)
		p.timers = slices.DeleteFunc(p.timers, func(other *timer) bool { return other == tm })
		return 0, 0
	}
	s, errno := get[setting](t, a[2])
	interval, intervalErrno := nanoseconds(s.interval)
	value, valueErrno := nanoseconds(s.value)
	if errno = max(errno, intervalErrno, valueErrno); errno != 0 {
		return 0, errno
	}
	if a[1]&absoluteTime != 0 && value > 0 && !tm.clock.isCPU() {
		value = max(1, value-p.now(tm.clock))
	}
	tm.set(value, interval)
	return 0, putIfWanted(t, a[3], old)
}
