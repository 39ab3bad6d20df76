//go:build linux && (amd64 || arm64)

package native

import (
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/kernel"
)

// A futexKey identifies a futex: by an address in a space, or by an offset in shared memory.
type futexKey struct {
	space  *space
	object objectID
	at     uintptr
}

// A futexWait is a thread's place in the queue of a futex.
type futexWait struct {
	key  futexKey
	bits uint32
}

const allBits = 1<<32 - 1

func (s *space) futexKey(addr uintptr, private bool) futexKey {
	if m := s.at(addr); !private && m != nil && m.shared && m.object != nil {
		return futexKey{object: m.object.id, at: m.offset + addr - m.start}
	}
	return futexKey{space: s, at: addr}
}

// sysFutex is futex(2), without priority inheritance.
func (t *thread) sysFutex(a args) (uintptr, syscall.Errno) {
	const (
		wait, wake, requeue, compareRequeue, wakeOp, waitBits, wakeBits = 0, 1, 3, 4, 5, 9, 10
		private, realtime                                               = 128, 256
	)
	m, s, flags := t.p.m, t.p.space, uint32(a[1])
	op, value, limit, third := flags&^(private|realtime), uint32(a[2]), int32(a[3]), uint32(a[5])
	key, other := s.futexKey(a[0], flags&private != 0), s.futexKey(a[4], flags&private != 0)
	if a[0]%4 != 0 || (op == waitBits || op == wakeBits) && third == 0 {
		return 0, syscall.EINVAL
	}
	switch op {
	case wait:
		return 0, t.waitFutex(a[0], value, futexWait{key, allBits}, a[3], relative)
	case waitBits:
		clock := clockMonotonic
		if flags&realtime != 0 {
			clock = clockRealtime
		}
		return 0, t.waitFutex(a[0], value, futexWait{key, third}, a[3], clock)
	case wake:
		return m.wakeFutex(key, max(int32(value), 1), allBits), 0
	case wakeBits:
		return m.wakeFutex(key, max(int32(value), 1), third), 0
	case compareRequeue:
		if errno := t.expect(a[0], third); errno != 0 {
			return 0, errno
		}
		fallthrough
	case requeue:
		n := m.wakeFutex(key, int32(value), allBits)
		for _, waiter := range m.waiters(key, limit, allBits) {
			waiter.futex.key = other
			n++
		}
		return n, 0
	case wakeOp:
		holds, errno := t.futexOperation(a[4], third)
		if errno != 0 {
			return 0, errno
		}
		n := m.wakeFutex(key, max(int32(value), 1), allBits)
		if holds {
			n += m.wakeFutex(other, max(limit, 1), allBits)
		}
		return n, 0
	}
	return t.lacks(kernel.FutexOperation, uintptr(op))
}

// expect fails with EAGAIN unless a futex has a value.
func (t *thread) expect(addr uintptr, value uint32) syscall.Errno {
	found, errno := get[uint32](t, addr)
	if errno == 0 && found != value {
		return syscall.EAGAIN
	}
	return errno
}

func (t *thread) waitFutex(addr uintptr, value uint32, w futexWait, timeout uintptr, clock clockID) syscall.Errno {
	due, errno := t.deadline(timeout, clock)
	if errno == 0 {
		errno = t.expect(addr, value)
	}
	if errno != 0 {
		return errno
	}
	t.futex, t.p.m.futexes = &w, append(t.p.m.futexes, t)
	errno = t.sleep(due, interruptible, func() bool { return t.futex == nil })
	t.leaveFutex()
	t.restart = errno == syscall.EINTR && due == 0
	return errno
}

func (t *thread) leaveFutex() {
	if m := t.p.m; t.futex != nil {
		t.futex, m.futexes = nil, slices.DeleteFunc(m.futexes, func(u *thread) bool { return u == t })
	}
}

// waiters returns up to most threads that wait for a futex.
func (m *machine) waiters(key futexKey, most int32, bits uint32) (list []*thread) {
	for _, t := range m.futexes {
		if t.futex.key == key && t.futex.bits&bits != 0 && len(list) < int(most) {
			list = append(list, t)
		}
	}
	return list
}

func (m *machine) wakeFutex(key futexKey, most int32, bits uint32) uintptr {
	list := m.waiters(key, most, bits)
	for _, t := range list {
		t.leaveFutex()
		t.wake()
	}
	return uintptr(len(list))
}

// futexOperation changes a futex for FUTEX_WAKE_OP, and returns the comparison of its old value.
func (t *thread) futexOperation(addr uintptr, code uint32) (bool, syscall.Errno) {
	old, errno := get[int32](t, addr)
	op, comparison, operand, bound := code>>28&7, code>>24&15, int32(code<<8)>>20, int32(code<<20)>>20
	if code>>31 != 0 {
		operand = 1 << (operand & 31)
	}
	values := [...]int32{operand, old + operand, old | operand, old &^ operand, old ^ operand}
	results := [...]bool{old == bound, old != bound, old < bound, old <= bound, old > bound, old >= bound}
	if int(op) >= len(values) || int(comparison) >= len(results) {
		return false, syscall.ENOSYS
	}
	return results[comparison], max(errno, put(t, addr, values[op]))
}

// A robustHead is a struct robust_list_head.
type robustHead struct{ first, offset, pending uintptr }

// sysSetRobustList is set_robust_list(2).
func (t *thread) sysSetRobustList(a args) (uintptr, syscall.Errno) {
	if a[1] != uintptr(len(bytesOf(&robustHead{}))) {
		return 0, syscall.EINVAL
	}
	t.robustList = a[0]
	return 0, 0
}

// releaseFutexes wakes the threads that wait for t to end, or for a robust mutex that it holds.
func (t *thread) releaseFutexes() {
	const maxHeld, hasWaiters, ownerDied = 2048, 1 << 31, 1 << 30
	p := t.p
	wakeOne := func(addr uintptr) { p.m.wakeFutex(p.space.futexKey(addr, false), 1, allBits) }
	abandon := func(addr uintptr) {
		if word, errno := get[uint32](t, addr); errno == 0 && int(word&^(hasWaiters|ownerDied)) == t.id {
			_ = put(t, addr, word&hasWaiters|ownerDied) // as in Linux, errors have nowhere to go
			wakeOne(addr)
		}
	}
	if head, errno := get[robustHead](t, t.robustList); errno == 0 {
		for n, entry := 0, head.first&^1; n < maxHeld && entry != t.robustList && errno == 0; n++ {
			abandon(entry + head.offset)
			entry, errno = get[uintptr](t, entry)
			entry &^= 1
		}
		if head.pending != 0 {
			abandon(head.pending&^1 + head.offset)
		}
	}
	if t.clearID != 0 && (!p.ended || p.space.users > 1) && put(t, t.clearID, int32(0)) == 0 {
		wakeOne(t.clearID)
	}
	t.clearID, t.robustList = 0, 0
}
