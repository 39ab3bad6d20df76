//go:build linux && (amd64 || arm64)

package native

import (
	"fmt"
	"syscall"

	"github.com/dstkit/dst/internal/kernel/native/elf"
	"github.com/dstkit/dst/internal/kernel/native/stub"
)

// A switch to the simulator costs more than most system calls. So before a thread runs, it gets the
// answers to calls that are likely to follow, and that other threads can hardly observe. Such a call
// is served at the next stop, and is no scheduling point.

// offer sets the shortcuts for the thread's next run.
func (t *thread) offer(s *stub.Shortcuts) {
	if !stub.HasEntry {
		return
	}
	p, last := t.p, &t.last
	s.Offer = stub.Offer{
		PID: uintptr(p.k.PID()), Closable: p.k.Closable(), Mask: uint64(t.mask), File: ^uintptr(0),
		NoWaiters: len(p.threads) == 1 && p.space.users == 1,
		HasMask:   t.pending.set|p.pending.set == 0,
	}
	if int(last.Result) < 0 {
		return
	}
	switch last.Number {
	case legacyOpen, syscall.SYS_OPENAT:
		t.offerFile(s, last.Result, pageSize)
	case syscall.SYS_READ:
		t.offerFile(s, uintptr(uint32(last.Args[0])), len(s.Data))
	case syscall.SYS_RT_SIGACTION:
		s.Actions, s.HasActions = p.actions, s.HasMask
	case syscall.SYS_MMAP:
		p.space.offerText(s, last)
	case syscall.SYS_MPROTECT:
		p.space.offerRELRO(s, last)
	}
}

func (t *thread) offerFile(s *stub.Shortcuts, fd uintptr, size int) {
	if o, ok := t.p.k.ReadAhead(fd, &s.Stat, s.Data[:size]); ok {
		s.File, s.End, s.AtEOF, s.HasStat, s.ReadKeepsStat = fd, uintptr(o.Size), o.AtEOF, true, o.Installed
	}
}

func expect(s *stub.Shortcuts, c stub.Call) {
	if s.Expects < stub.MaxAnswers {
		s.Expected[s.Expects] = c
		s.Expects++
	}
}

// offerText expects a loader to map the read-only segments of a file, if it has just mapped all of it.
func (s *space) offerText(to *stub.Shortcuts, last *stub.Call) {
	const flags = syscall.MAP_PRIVATE | syscall.MAP_FIXED | syscall.MAP_DENYWRITE
	m := s.at(last.Result)
	if m == nil || m.role != text || m.offset != 0 || m.start != last.Result || !m.file.patched {
		return
	}
	for _, segment := range m.file.segments {
		start, end := uintptr(segment.Offset)&^(pageSize-1), pageUp(uintptr(segment.Offset+segment.FileSize))
		if prot := protection(segment.Flags); segment.Type == elf.Load && roleOf(m.file, prot) == text && start < end && end <= m.end-m.start {
			a := args{m.start + start, end - start, prot, flags, last.Args[4], start}
			expect(to, stub.Call{Number: syscall.SYS_MMAP, Args: a, Result: a[0]})
		}
	}
}

// offerRELRO expects a loader to protect the data of all files, if it has just done so for one.
func (s *space) offerRELRO(to *stub.Shortcuts, last *stub.Call) {
	if m := s.at(last.Args[0]); m == nil || m.role != data {
		return
	}
	for i := range s.mappings {
		if start, size := s.mappings[i].relro(); size > 0 {
			expect(to, stub.Call{Number: syscall.SYS_MPROTECT, Args: args{start, size, syscall.PROT_READ}})
		}
	}
}

// serveAnswered gives the calls that the stub has answered their effects, and takes their time.
func (t *thread) serveAnswered() {
	answers := t.p.space.real.Answered()
	for i := 0; i < len(answers) && t.alive(); i++ {
		t.answer = &answers[i]
		t.stops++
		if result, _ := t.serveCall(t.answer.Number, t.answer.Args); result != t.answer.Result && t.alive() {
			t.p.sys.stop(fmt.Errorf("%s has overwritten the simulator's memory: system call %d returned %#x instead of %#x",
				t.p.name(), t.answer.Number, t.answer.Result, result))
		}
	}
	if t.answer = nil; len(t.answered) > 0 && t.alive() {
		if latency := t.answered.Latency(t.p.k); latency > 0 {
			_ = t.sleep(t.p.sys.w.Now()+int64(latency), uninterruptible, func() bool { return false }) // it times out
		}
	}
}
