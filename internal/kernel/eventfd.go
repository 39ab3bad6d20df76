//go:build linux && (amd64 || arm64)

package kernel

import (
	"math"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/sched"
)

// An eventfd is a counter: write adds to it, and read takes what there is
// (eventfd(2)).
type eventfd struct {
	n         uint64
	semaphore bool // EFD_SEMAPHORE: read takes one at a time
}

// sysEventfd is eventfd2 and, with no flags, eventfd.
func (p *Process) sysEventfd(c *Call, flags int) (uintptr, syscall.Errno) {
	const semaphore = 1 // EFD_SEMAPHORE
	if flags&^(semaphore|syscall.O_CLOEXEC|syscall.O_NONBLOCK) != 0 {
		return 0, syscall.EINVAL
	}
	f := &file{
		kind: kindEvent, owner: p, flags: syscall.O_RDWR | flags&syscall.O_NONBLOCK,
		event: &eventfd{n: uint64(uint32(c.Arg[0])), semaphore: flags&semaphore != 0},
	}
	return p.enterNew(f, flags&syscall.O_CLOEXEC != 0)
}

// events says that the counter can be read if it is not zero, and written if at
// least 1 can be added.
func (e *eventfd) events() (ev uint32) {
	if e.n > 0 {
		ev |= syscall.EPOLLIN
	}
	if e.n < math.MaxUint64-1 {
		ev |= syscall.EPOLLOUT
	}
	return ev
}

// readEvent takes the counter, or one from it.
func (p *Process) readEvent(c *Call, f *file, b []byte) (uintptr, syscall.Errno) {
	e := f.event
	switch {
	case len(b) < 8:
		return 0, syscall.EINVAL
	case e.n > 0:
	case f.blocking():
		return 0, p.waitFor(c, f, 0)
	default:
		return 0, syscall.EAGAIN
	}
	n := e.n
	if e.semaphore {
		n = 1
	}
	e.n -= n
	sched.CopyOut(unsafe.Pointer(&b[0]), bytesOf(&n))
	f.changedBy(epollOut)
	return 8, 0
}

// writeEvent adds a number, which waits as long as the counter would overflow.
// Its greatest value is 2⁶⁴-2.
func (p *Process) writeEvent(c *Call, f *file, b []byte) (uintptr, syscall.Errno) {
	if len(b) < 8 {
		return 0, syscall.EINVAL
	}
	var n uint64
	sched.CopyIn(bytesOf(&n), unsafe.Pointer(&b[0]))
	e := f.event
	switch {
	case n == math.MaxUint64:
		return 0, syscall.EINVAL
	case n < math.MaxUint64-e.n: // stays below the greatest number
	case f.blocking():
		return 0, p.waitFor(c, f, 0)
	default:
		return 0, syscall.EAGAIN
	}
	e.n += n
	f.changedBy(epollIn)
	return 8, 0
}

// A timerfd counts how often a timer has expired since it was last read
// (timerfd_create(2)).
//
// A periodic timer has no event of the simulation for each period. After it has
// expired once, it rests until it is read, and what it missed is computed then.
// So a timer that nobody reads costs nothing, and does not keep the world from
// being idle.
type timerfd struct {
	f        *file
	clock    int // it counts by this one; see clock
	event    sched.Event
	due      int64 // when it expires next, on the host's monotonic clock; 0: disarmed
	interval int64
	ticks    uint64 // expirations to be read, as far as they are counted

	wall      bool // it waits for a time of the wall clock (TFD_TIMER_ABSTIME and CLOCK_REALTIME)
	cancel    bool // TFD_TIMER_CANCEL_ON_SET
	cancelled bool // the wall clock was set since, and no read has reported it
	moved     int  // the last step of the wall clock that it has followed
}

// sysTimerfdCreate is timerfd_create(2). The two clocks for alarms can wake a
// machine from suspension, which does not happen here, so they are as the
// ordinary ones.
func (p *Process) sysTimerfdCreate(c *Call) (uintptr, syscall.Errno) {
	clock, flags := int(int32(c.Arg[0])), int(c.Arg[1])
	if flags&^(syscall.O_CLOEXEC|syscall.O_NONBLOCK) != 0 {
		return 0, syscall.EINVAL
	}
	switch clock {
	case clockRealtime, clockMonotonic, clockBoottime, 8, 9: // CLOCK_REALTIME_ALARM, CLOCK_BOOTTIME_ALARM
	default:
		return 0, syscall.EINVAL
	}
	f := &file{kind: kindTimer, owner: p, flags: syscall.O_RDWR | flags&syscall.O_NONBLOCK}
	if clock == 8 {
		clock = clockRealtime
	}
	if clock == 9 {
		clock = clockBoottime
	}
	f.timer = &timerfd{f: f, clock: clock}
	return p.enterNew(f, flags&syscall.O_CLOEXEC != 0)
}

// timerOf returns the timer of a descriptor.
func (p *Process) timerOf(fd uintptr) (*timerfd, syscall.Errno) {
	f := p.lookup(fd)
	switch {
	case f == nil || f.flags&oPath != 0:
		return nil, syscall.EBADF
	case f.kind != kindTimer:
		return nil, syscall.EINVAL
	}
	return f.timer, 0
}

// An itimerspec is struct itimerspec: a period, and the first expiration.
type itimerspec struct{ interval, value syscall.Timespec }

// valid reports whether a struct timespec is one that calls accept as a
// timeout.
func valid(ts *syscall.Timespec) bool { return ts.Sec >= 0 && ts.Nsec >= 0 && ts.Nsec < 1e9 }

// nanos returns a time in nanoseconds. Beyond 2³² seconds it is cut: no run
// lasts so long, and the sum with the current time must not overflow.
func nanos(ts *syscall.Timespec) int64 { return min(ts.Sec, 1<<32)*1e9 + ts.Nsec }

// sysTimerfdSettime is timerfd_settime(2). A first expiration of zero disarms
// the timer; one in the past expires at once.
func (p *Process) sysTimerfdSettime(c *Call) (uintptr, syscall.Errno) {
	var its itimerspec
	if errno := get(&its, c.Ptr[2]); errno != 0 {
		return 0, errno
	}
	flags := int(int32(c.Arg[1]))
	const absolute, cancelOnSet = 1, 2
	if flags&^(absolute|cancelOnSet) != 0 || !valid(&its.interval) || !valid(&its.value) {
		return 0, syscall.EINVAL
	}
	t, errno := p.timerOf(c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	old := t.left()
	now := p.m.sm.Monotonic()
	t.due, t.ticks, t.interval = 0, 0, nanos(&its.interval)
	// A time of the clock becomes a time from now: what is stored in due is
	// always on the monotonic clock, and stepped corrects it when the wall
	// clock is set.
	if d := nanos(&its.value); d != 0 {
		if flags&absolute != 0 {
			base, _ := p.clock(t.clock)
			d -= base
		}
		t.due = now + max(d, 0)
	}
	t.wall = flags&absolute != 0 && t.clock == clockRealtime
	// TFD_TIMER_CANCEL_ON_SET means something only for a time of the wall
	// clock.
	t.cancel, t.cancelled = t.wall && flags&cancelOnSet != 0, false
	t.arm()
	if c.Ptr[3] != nil {
		return 0, put(c.Ptr[3], &old)
	}
	return 0, 0
}

// sysTimerfdGettime is timerfd_gettime(2).
func (p *Process) sysTimerfdGettime(c *Call) (uintptr, syscall.Errno) {
	t, errno := p.timerOf(c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	left := t.left()
	return 0, put(c.Ptr[1], &left)
}

// left returns the time until the next expiration, and the period.
func (t *timerfd) left() (its itimerspec) {
	its.interval = syscall.NsecToTimespec(t.interval)
	if now := t.f.owner.m.sm.Monotonic(); t.due > now {
		its.value = syscall.NsecToTimespec(t.due - now)
	} else if t.due != 0 && t.interval > 0 {
		its.value = syscall.NsecToTimespec(t.interval - (now-t.due)%t.interval)
	}
	return its
}

// arm schedules the event of the next expiration, if the timer is armed.
func (t *timerfd) arm() {
	p := t.f.owner
	w := p.k.w
	if t.due == 0 {
		w.Cancel(&t.event)
		return
	}
	w.Schedule(&t.event, p.after(t.due-p.m.sm.Monotonic()), t)
}

// after returns the time of the world at which d nanoseconds of the host's
// clock will have passed: what a program calls ten seconds is more or less if
// its clock drifts.
func (p *Process) after(d int64) int64 { return p.k.w.Now() + p.virtual(d) }

// virtual converts a duration on the host's clock to one of the world's time.
// It rounds up: nobody must be woken before the clock of the host has come
// there.
func (p *Process) virtual(d int64) int64 {
	if ppb := p.m.sm.Rate(); ppb != 0 && d > 0 {
		return int64(math.Ceil(float64(d) * (1e9 / (1e9 + float64(ppb)))))
	}
	return max(d, 0)
}

// Fire runs when the timer is due.
func (t *timerfd) Fire() {
	if t.f.owner.m.sm.Monotonic() < t.due { // the clock's rate has changed since
		t.arm()
		return
	}
	// The first expiration is counted here. Of a periodic timer, due stays at
	// this time, from which readTimer computes the others.
	t.ticks = 1
	if t.interval == 0 {
		t.due = 0
	}
	t.f.changedBy(epollIn)
}

// events makes a cancelled timer readable too, so that its reader finds out.
func (t *timerfd) events() uint32 {
	if t.ticks > 0 || t.cancelled {
		return syscall.EPOLLIN
	}
	return 0
}

// readTimer returns the number of expirations, and sets the next one of a
// periodic timer that rested.
func (p *Process) readTimer(c *Call, f *file, b []byte) (uintptr, syscall.Errno) {
	t := f.timer
	switch {
	case len(b) < 8:
		return 0, syscall.EINVAL
	case t.cancelled:
		t.cancelled = false
		return 0, syscall.ECANCELED
	case t.ticks > 0:
	case f.blocking():
		return 0, p.waitFor(c, f, 0)
	default:
		return 0, syscall.EAGAIN
	}
	n := t.ticks
	t.ticks = 0
	// The periods that have passed since the timer went off count as well. The
	// next one keeps to the rhythm, however late the read is.
	if t.interval > 0 && t.due != 0 {
		missed := (p.m.sm.Monotonic() - t.due) / t.interval
		n += uint64(missed)
		t.due += (missed + 1) * t.interval
		t.arm()
	}
	sched.CopyOut(unsafe.Pointer(&b[0]), bytesOf(&n))
	return 8, 0
}

// stepped is called when the wall clock was set forward by d. Timers that wait
// for a time of the wall clock now expire earlier by that; relative ones are
// not affected (timerfd_create(2)).
func (m *Machine) stepped(d int64) {
	m.steps++
	for _, q := range m.processes() {
		for _, slots := range [][]slot{q.std, q.high} {
			for i := range slots {
				f := slots[i].f
				if f == nil || f.kind != kindTimer || !f.timer.wall {
					continue
				}
				t := f.timer
				if t.moved != m.steps { // it may have several descriptors
					t.moved = m.steps
					t.step(d)
				}
			}
		}
	}
}

// step moves an expiration by a step of the wall clock.
func (t *timerfd) step(d int64) {
	if t.due != 0 {
		t.due = max(t.due-d, 1) // 0 would disarm it
		t.arm()
	}
	if t.cancel {
		t.cancelled = true
		t.f.changedBy(epollIn)
	}
}
