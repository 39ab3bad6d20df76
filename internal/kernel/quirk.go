//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"time"

	"github.com/dstkit/dst/sched"
)

// quirk returns 0 if the machine lacks a quirk, and otherwise a random key for its details.
func (m *Machine) quirk(q sched.Quirk) uint64 { return m.sm.Quirk(q) }

// ReusesInodes reports whether the machine has that quirk.
func (m *Machine) ReusesInodes() bool { return m.quirk(sched.ReusedInodes) != 0 }

// tick returns the resolution of file timestamps and of the coarse clocks, in nanoseconds.
func (m *Machine) tick() int64 {
	key := m.quirk(sched.CoarseTimes)
	switch {
	case key == 0:
		return 1
	case key%4 == 0:
		return int64(time.Millisecond) // CONFIG_HZ=1000
	}
	return int64(4 * time.Millisecond) // CONFIG_HZ=250
}

// ClockLag returns how far the coarse wall clock is behind the exact one. Ticks are aligned with
// seconds, so that a timestamp is never older than an earlier result of time(2).
func (m *Machine) ClockLag() int64 { return m.sm.Wall() % m.tick() }

// fileTime returns the timestamp that a file gets if it changes now.
func (p *Process) fileTime() int64 { return p.now() - p.m.ClockLag() }

const firstPID = 1000

// nextPID returns the ID that the next process or thread will get. On a real machine, other processes
// leave gaps, and the IDs wrap around.
func (m *Machine) nextPID() int {
	const span = 4_000_037 // below pid_max, and a prime, so that every stride visits all IDs
	if m.pids == 0 {
		return firstPID
	}
	stride := 1 + int(m.quirk(sched.ScatteredPIDs)%(span/4))
	return firstPID + m.pids*stride%span
}

func (m *Machine) takePID() int {
	pid := m.nextPID()
	m.pids++
	return pid
}

// The units in which Linux passes a large write to the reader of a stream.
const (
	ethernetUnit = 1448  // a TCP segment with timestamps
	loopbackUnit = 32741 // half of the initial window
	unixUnit     = 36544 // see sendUnixStream
)

// readSize returns how many of size bytes a read from a socket may return. The models deliver a write
// at once, but a real reader may run when only its first units have arrived.
//
// Only reads through Go's poller are cut. Other event loops may conclude from a short read that the
// buffer is empty (epoll(7)).
func (p *Process) readSize(f *file, size int) int {
	if f.measured || len(f.polls) == 0 || len(f.watches) > 0 {
		return size
	}
	unit, unread := f.arrivals()
	if unread == 0 {
		return size
	}
	now := p.k.w.Now()
	remote := unit == ethernetUnit
	// Between hosts, writes in quick succession share segments.
	const longestGap = int64(100 * time.Microsecond)
	if f.drainedAt != 0 && (!remote || now-f.drainedAt > longestGap) {
		f.burst = 0
	}
	// Within a host, all data has arrived when the write returns. Only a waiting reader is earlier.
	arriving := (remote || f.awaited) && now-f.arrivedAt < int64(time.Millisecond)
	offset := f.burst % unit
	boundaries := (offset + min(size, unread) - 1) / unit
	if f.kind == kindUnix {
		offset, boundaries = f.unix.nextBoundary(min(size, unread))
	}
	if arriving && boundaries > 0 {
		if units := p.arrivedUnits(f, boundaries); units > 0 {
			size = units*unit - offset
		}
	}
	f.burst += min(size, unread)
	f.drainedAt = 0
	if size >= unread {
		f.drainedAt = now
		f.awaited = false
	}
	return size
}

// nextBoundary returns how much of the first queued message has been read. It counts one boundary if a
// read goes beyond that message, and the message is a full unit. A Unix socket never splits a small write.
func (u *unixSock) nextBoundary(size int) (offset, boundaries int) {
	m := u.queue[0]
	if len(m.b) == unixUnit && m.read+size > unixUnit {
		return m.read, 1
	}
	return m.read, 0
}

// arrivedUnits returns at which of a read's boundaries between units it is cut, from 1, or else 0.
func (p *Process) arrivedUnits(f *file, boundaries int) int {
	key := p.m.quirk(sched.ShortReads)
	if key == 0 {
		return 0
	}
	// The first large read is always cut, and later ones less and less, so bulk transfers stay fast.
	const often = 4
	draws := sched.NewStream(key + uint64(f.largeReads))
	cut := draws.N(often+int(f.largeReads)) < often
	f.largeReads++
	if !cut {
		return 0
	}
	return 1 + draws.N(boundaries)
}

// arrivals returns the unit in which a socket receives a stream, and how many of its bytes are unread.
func (f *file) arrivals() (unit, unread int) {
	switch {
	case f.kind == kindUnix && f.unix.kind == syscall.SOCK_STREAM:
		n, _ := f.unix.nextSize() // 0 for a listener
		return unixUnit, int(n)
	case f.kind != kindStream:
		return 1, 0
	}
	t := f.sock.tcp
	if peer := t.RemoteAddr().Addr(); peer.IsLoopback() || peer == t.LocalAddr().Addr() {
		return loopbackUnit, t.Unread()
	}
	return ethernetUnit, t.Unread()
}

// missesReadiness reports whether a close overtakes a readiness that came just before it.
func (pd *pollDesc) missesReadiness() bool {
	if !pd.k.w.Quirks {
		return pd.k.lazy
	}
	return pd.p.m.quirk(sched.LatePoller) != 0
}

// Slack implements [sched.Timeout]. Real deadlines are timers of the runtime.
func (*pollHalf) Slack() time.Duration { return sched.RuntimeSlack }

// Slack implements [sched.Timeout].
func (*bothDeadlines) Slack() time.Duration { return sched.RuntimeSlack }

// Slack implements [sched.Timeout].
func (wp *WaitPoint) Slack() time.Duration {
	if wp.disk {
		return 0
	}
	return sched.KernelSlack
}
