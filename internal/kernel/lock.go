//go:build linux && (amd64 || arm64)

package kernel

import (
	"math"
	"syscall"

	"github.com/dstkit/dst/simfs"
)

// Linux has three kinds of advisory locks on files, and programs use them all:
//
//   - POSIX locks (fcntl, F_SETLK) belong to a process. They cover ranges,
//     are lost when the process closes any descriptor of the file, and are
//     not inherited by children. Waiting for one can fail with EDEADLK.
//   - OFD locks (fcntl, F_OFD_SETLK) are the same for an open file
//     description: they end with its last descriptor.
//   - flock(2) locks the whole file for an open file description, and
//     ignores the other two.
//
// None of them survives the process or a crash of the machine, and none is
// mandatory.
//
//	                     POSIX               OFD                     flock
//	belongs to           the process         the description         the description
//	covers               a range             a range                 the file
//	ends with            any close of the    the last descriptor     the last descriptor
//	                     file, or the end
//	a child has it       no                  yes, shared             yes, shared
//	deadlock is found    yes                 no                      no

// A fileState is what the kernel keeps of a regular file or directory while
// somebody has a lock or a mapping of it. It hangs at the inode as Attached,
// and goes when it is empty.
//
// There are two kinds of locks, which do not see each other, as on Linux
// (flock(2), Notes): those of fcntl on ranges of bytes, and those of flock on
// the whole file.
type fileState struct {
	node    *simfs.Inode
	records []recordLock
	flocks  []flockLock
	waiting []*file // open files with calls that wait for a lock of this inode
	memory  *memory
}

// stateOf returns the inode's state. If there is none, it is made with create,
// and nil without. It is nil, too, if something else is attached: a pipe or a
// Unix socket.
func stateOf(n *simfs.Inode, create bool) *fileState {
	s, _ := n.Attached.(*fileState)
	if s == nil && create && n.Attached == nil {
		s = &fileState{node: n}
		n.Attached = s
	}
	return s
}

// tidy removes the state when nothing is left in it.
func (s *fileState) tidy() {
	if len(s.records) == 0 && len(s.flocks) == 0 && len(s.waiting) == 0 && s.memory == nil {
		s.node.Attached = nil
	}
}

// A recordLock is a lock of fcntl on the bytes from start up to end. Its owner
// is a process (POSIX locks, with f nil) or an open file description (OFD
// locks, with p nil). Locks of one owner never overlap: see set.
type recordLock struct {
	p          *Process
	f          *file
	write      bool
	start, end int64
}

// A flockLock is a lock of flock(2), which belongs to an open file description.
type flockLock struct {
	f     *file
	write bool
}

// wake lets all calls that wait for a lock of the file try again.
func (s *fileState) wake() {
	waiting := s.waiting
	s.waiting = nil
	for _, f := range waiting {
		f.wakeAll()
	}
}

// conflict returns a lock of another owner that is incompatible with l, or nil.
// Two read locks are compatible.
func (s *fileState) conflict(l recordLock) *recordLock {
	for i := range s.records {
		o := &s.records[i]
		if (o.p != l.p || o.f != l.f) && (o.write || l.write) && o.start < l.end && l.start < o.end {
			return o
		}
	}
	return nil
}

// owned returns a lock that the owner of l has in its range, or nil.
// F_OFD_GETLK with F_UNLCK asks for that.
func (s *fileState) owned(l recordLock) *recordLock {
	for i := range s.records {
		o := &s.records[i]
		if o.p == l.p && o.f == l.f && o.start < l.end && l.start < o.end {
			return o
		}
	}
	return nil
}

// set replaces what the owner of l has in its range: by l, or by nothing with
// unlock. That may split one lock in two, or shorten it. Neighbours of the same
// type become one (fcntl(2), "Advisory record locking").
func (s *fileState) set(l recordLock, unlock bool) {
	// The list is built anew. It can grow by two at most: by l, and by the
	// second half of a lock that is split.
	kept := make([]recordLock, 0, len(s.records)+2)
	for _, o := range s.records {
		switch {
		case o.p != l.p || o.f != l.f || o.end < l.start || l.end < o.start:
			kept = append(kept, o)
			continue
		case !unlock && o.write == l.write: // they overlap or touch
			l.start, l.end = min(l.start, o.start), max(l.end, o.end)
			continue
		}
		// What lies before the range stays, and so does what lies behind it.
		if o.start < l.start {
			left := o
			left.end = min(o.end, l.start)
			kept = append(kept, left)
		}
		if o.end > l.end {
			right := o
			right.start = max(o.start, l.end)
			kept = append(kept, right)
		}
	}
	if !unlock {
		kept = append(kept, l)
	}
	s.records = kept
	s.wake()
}

const notLockable = "locking a descriptor that is not a regular file or directory"

// sysRecordLock serves the lock commands of fcntl(2): POSIX locks, which other
// processes of the host respect, and OFD locks.
func (p *Process) sysRecordLock(c *Call, f *file, cmd int) (uintptr, syscall.Errno) {
	var fl syscall.Flock_t
	if errno := get(&fl, c.Ptr[2]); errno != 0 {
		return 0, errno
	}
	ofd := cmd >= fOfdGetlk
	query := cmd == syscall.F_GETLK || cmd == fOfdGetlk
	lockable := f.kind == kindDisk && f.node != nil
	switch {
	case !lockable && !query:
		return p.refuse(c, syscall.EBADF, notLockable)
	case ofd && fl.Pid != 0:
		return 0, syscall.EINVAL
	}
	// The range is relative to the start of the file, its offset or its end, as
	// for lseek(2).
	var base int64
	switch fl.Whence {
	case 0:
	case 1:
		base = f.off
	case 2:
		if lockable {
			base = f.node.Size()
		}
	default:
		return 0, syscall.EINVAL
	}
	l := recordLock{p: p, write: fl.Type == syscall.F_WRLCK}
	if ofd {
		l.p, l.f = nil, f
	}
	// A length of zero means up to the end of the file, however far it grows; a
	// negative one means the bytes before the start.
	l.start = base + fl.Start
	switch {
	case fl.Len > 0:
		if l.start > math.MaxInt64-fl.Len {
			return 0, syscall.EOVERFLOW
		}
		l.end = l.start + fl.Len
	case fl.Len < 0:
		l.start, l.end = l.start+fl.Len, l.start
	default:
		l.end = math.MaxInt64
	}
	switch {
	case l.start < 0:
		return 0, syscall.EINVAL
	case fl.Type != syscall.F_RDLCK && fl.Type != syscall.F_WRLCK && (fl.Type != syscall.F_UNLCK || cmd == syscall.F_GETLK):
		return 0, syscall.EINVAL
	case query:
	case fl.Type == syscall.F_RDLCK && !f.readable(), fl.Type == syscall.F_WRLCK && !f.writable():
		return 0, syscall.EBADF
	}
	if !lockable { // programs ask about standard input, to learn whether there are OFD locks
		fl.Type = syscall.F_UNLCK
		return 0, put(c.Ptr[2], &fl)
	}
	s := stateOf(f.node, true)
	if s == nil {
		return 0, syscall.EINVAL
	}
	defer s.tidy()
	unlock := fl.Type == syscall.F_UNLCK
	var other *recordLock
	switch {
	case !unlock:
		other = s.conflict(l)
	case query:
		other = s.owned(l)
	}
	switch {
	// F_GETLK returns the lock that is in the way, or the request itself with
	// F_UNLCK if there is none.
	case query && other == nil:
		fl.Type = syscall.F_UNLCK
		return 0, put(c.Ptr[2], &fl)
	case query:
		// An OFD lock has no process: its pid is -1.
		fl = syscall.Flock_t{Type: syscall.F_RDLCK, Start: other.start, Pid: -1}
		if other.write {
			fl.Type = syscall.F_WRLCK
		}
		if other.end != math.MaxInt64 {
			fl.Len = other.end - other.start
		}
		if other.p != nil {
			fl.Pid = int32(other.p.pid)
		}
		return 0, put(c.Ptr[2], &fl)
	case other != nil && (cmd == syscall.F_SETLKW || cmd == fOfdSetlkw):
		if !ofd && other.p.waitsForLockOf(p) {
			return 0, syscall.EDEADLK
		}
		// For the search for deadlocks, the wait records whose lock it is for.
		errno := p.waitLock(c, f, s)
		if !ofd {
			p.block.holder = other.p
		}
		return 0, errno
	case other != nil:
		return 0, syscall.EAGAIN
	}
	// POSIX locks end when the process closes the file, whatever the
	// description: see unlockAll.
	f.flock = f.flock || ofd
	s.set(l, unlock)
	return 0, 0
}

// waitsForLockOf reports whether the process waits for a POSIX lock that by
// has, or for one of a process that itself waits for by: then by must not wait
// for p (EDEADLK in fcntl(2)). OFD locks have no owner that could wait, and are
// not checked, as on Linux.
func (p *Process) waitsForLockOf(by *Process) bool {
	for range maxLockChain {
		if p == nil || p == by {
			return p == by
		}
		var next *Process
		for _, wp := range p.points {
			if wp.holder != nil {
				next = wp.holder
				break
			}
		}
		p = next
	}
	return false
}

// maxLockChain is how far Linux follows the chain of waiting processes.
const maxLockChain = 10

// waitLock makes the call wait until the file's locks change.
func (p *Process) waitLock(c *Call, f *file, s *fileState) syscall.Errno {
	s.waiting = append(s.waiting, f)
	return p.waitFor(c, f, 0)
}

// sysFlock is flock(2).
func (p *Process) sysFlock(c *Call) (uintptr, syscall.Errno) {
	how := int(c.Arg[1])
	op := how &^ syscall.LOCK_NB
	switch op {
	case syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_UN:
	default:
		return 0, syscall.EINVAL
	}
	f := p.lookup(c.Arg[0])
	if f == nil || f.flags&oPath != 0 {
		return 0, syscall.EBADF
	}
	if f.kind != kindDisk {
		return p.refuse(c, syscall.EBADF, notLockable)
	}
	s := stateOf(f.node, true)
	if s == nil {
		return 0, syscall.EINVAL
	}
	defer s.tidy()
	// A description has one lock at most. To ask for the one that it has is no
	// change.
	l := flockLock{f, op == syscall.LOCK_EX}
	for i, o := range s.flocks {
		if o.f != f {
			continue
		}
		if op != syscall.LOCK_UN && o.write == l.write {
			return 0, 0
		}
		// Changing a lock gives up the old one first, and somebody else may get
		// the file in between. flock(2) warns that this is not atomic.
		s.flocks = append(s.flocks[:i], s.flocks[i+1:]...)
		s.wake()
		break
	}
	if op == syscall.LOCK_UN {
		return 0, 0
	}
	for _, o := range s.flocks {
		if o.write || l.write {
			if how&syscall.LOCK_NB != 0 {
				return 0, syscall.EAGAIN
			}
			return 0, p.waitLock(c, f, s)
		}
	}
	s.flocks = append(s.flocks, l)
	f.flock = true
	return 0, 0
}

// unlock ends the locks of an open file description when it is released.
func (f *file) unlock() {
	s := stateOf(f.node, false)
	if s == nil {
		return
	}
	// Most files are never locked, and a look at the list would cost every
	// close.
	if f.flock {
		for i, o := range s.flocks {
			if o.f == f {
				s.flocks = append(s.flocks[:i], s.flocks[i+1:]...)
				break
			}
		}
		s.set(recordLock{f: f, end: math.MaxInt64}, true)
	}
	// A closed file must not be woken, nor kept in memory by the list.
	for i := 0; i < len(s.waiting); {
		if s.waiting[i] == f {
			s.waiting = append(s.waiting[:i], s.waiting[i+1:]...)
		} else {
			i++
		}
	}
	s.tidy()
}

// unlockAll ends the process's POSIX locks on a file, which happens whenever it
// closes any descriptor of that file (fcntl(2)).
func (p *Process) unlockAll(n *simfs.Inode) {
	s := stateOf(n, false)
	if s == nil {
		return
	}
	for _, o := range s.records {
		if o.p == p {
			s.set(recordLock{p: p, end: math.MaxInt64}, true)
			break
		}
	}
	s.tidy()
}
