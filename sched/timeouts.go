package sched

import (
	"cmp"
	"slices"
	"time"
	"unsafe"
)

// maxTimeouts bounds the result of Machine.timeouts.
const maxTimeouts = 16

// timeouts returns the distinct times left on some queued events, the most recently set first, and
// then on the machine's Go timers, the earliest first. It omits times beyond the world's limit.
func (m *Machine) timeouts(events []*Event) []time.Duration {
	var list []time.Duration
	add := func(when int64, most int) {
		left := time.Duration(when - m.w.rt.now)
		if len(list) < most && left > 0 && when <= m.w.limit && !slices.Contains(list, left) {
			list = append(list, left)
		}
	}
	timers := m.timers()
	slices.Sort(timers)
	slices.SortFunc(events, func(a, b *Event) int { return cmp.Compare(b.seq, a.seq) })
	for _, e := range events {
		add(e.when, maxTimeouts-min(len(timers), maxTimeouts/2))
	}
	for _, when := range timers {
		add(when, maxTimeouts)
	}
	return list
}

// timers returns when the machine's pending timers of package time are due, except for tickers and
// sleeps. The timer of a channel is pending only while a goroutine is blocked on it.
//
//go:norace
func (m *Machine) timers() (due []int64) {
	if !Simulated {
		return nil
	}
	const mismatch = "sched: package runtime has other timers than this version of dst expects"
	w := (*rtWholeWorld)(unsafe.Pointer(m.w.rt))
	if w.base != uintptr(unsafe.Pointer(m.w.base().rt)) {
		panic(mismatch)
	}
	for _, entry := range w.timers.heap {
		t := entry.timer
		if t.heap != uintptr(unsafe.Pointer(&w.timers)) {
			panic(mismatch)
		}
		if p := t.process; p == nil || p.machine != m.id || p.state == processDead || t.state&timerZombie != 0 || t.period != 0 {
			continue
		}
		switch t.arg.(type) {
		case func(), chan time.Time: // that of a sleep is a goroutine
			due = append(due, t.when)
		}
	}
	return due
}

// An rtWholeWorld is the runtime's dstWorld, up to the first pointer after its timers. This package
// only reads it, while it holds the token.
type rtWholeWorld struct {
	rtWorld
	_      bool       // tookUrgent
	_      [3]uintptr // holder, engine, watcher
	_      [2]bool    // ran, served
	_      uintptr    // resume
	_      []uintptr  // runq
	_      [3]uint64  // decided, preempted, queued
	timers rtTimerHeap
	_      uint32    // lastID
	_      [2]uint64 // kernelCtx, kernelRng
	base   uintptr
}

// An rtTimerHeap is the runtime's type timers.
type rtTimerHeap struct {
	_    uintptr // mu
	heap []struct {
		timer *rtTimer
		_     int64 // when
	}
	_ [2]uint32 // len, zombies
	_ [3]uint64 // raceCtx, minWhenHeap, minWhenModified
}

// An rtTimer is the start of the runtime's type timer.
type rtTimer struct {
	_            uintptr // mu
	_, state     uint8
	_            [2]bool   // isChan, isFake
	_            [2]uint32 // blocked, rand
	when, period int64
	_            func() // f
	arg          any
	_            uintptr    // seq
	heap         uintptr    // ts
	_            *rtWorld   // dstw
	process      *rtProcess // dstp
}

// timerZombie is the bit of rtTimer.state for a timer that was stopped.
const timerZombie = 4
