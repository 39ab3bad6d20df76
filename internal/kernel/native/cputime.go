//go:build linux && (amd64 || arm64)

package native

import "syscall"

// Computing takes no virtual time, so CPU time is nominal: each system call counts a little, and so
// does the time that a thread spends polling. Timers of CPU time never expire.

const (
	clockProcessCPU clockID = 2
	clockThreadCPU  clockID = 3

	stopTime = 1000 // nanoseconds
)

func (t *thread) cpuTime() int64 { return int64(t.stops)*stopTime + t.polling.spent }

// CPUTime returns the CPU time of all threads, including those that have ended.
func (p *process) CPUTime() int64 {
	sum := p.endedCPU
	for _, t := range p.threads {
		sum += t.cpuTime()
	}
	return sum
}

func (c clockID) isCPU() bool { return c < 0 || c == clockProcessCPU || c == clockThreadCPU }

// cpuClock reads a clock of CPU time. A negative ID, from clock_getcpuclockid(3) or
// pthread_getcpuclockid(3), has the complement of a process or thread ID above three bits of flags.
func (t *thread) cpuClock(clock clockID) (int64, syscall.Errno) {
	const ofThread, ofDescriptor = 4, 3
	id := int(^(clock >> 3))
	switch {
	case clock == clockProcessCPU:
		return t.p.CPUTime(), 0
	case clock == clockThreadCPU:
		return t.cpuTime(), 0
	case clock&ofDescriptor == ofDescriptor:
	case clock&ofThread != 0 && id == 0:
		return t.cpuTime(), 0
	case clock&ofThread != 0:
		if other := t.p.thread(id); other != nil {
			return other.cpuTime(), 0
		}
	case id == 0:
		return t.p.CPUTime(), 0
	default:
		if other := t.p.k.Guest(id); other != nil {
			return other.CPUTime(), 0
		}
	}
	return 0, syscall.EINVAL
}

// sysCPUClock is clock_gettime(2) and clock_getres(2) for a clock of CPU time.
func (t *thread) sysCPUClock(a args) (uintptr, syscall.Errno) {
	if t.poll(readingClocks); t.exited {
		return 0, syscall.EINTR
	}
	ns, errno := t.cpuClock(clockID(a[0]))
	switch {
	case errno != 0:
		return 0, errno
	case t.call == syscall.SYS_CLOCK_GETRES:
		return 0, putIfWanted(t, a[1], syscall.NsecToTimespec(1))
	}
	return 0, put(t, a[1], syscall.NsecToTimespec(ns))
}
