package sched

import (
	"cmp"
	"slices"
	"time"
)

// maxTimeouts bounds the result of Machine.Timeouts.
const maxTimeouts = 16

// Timeouts returns the distinct times left on some queued events, the most recently set first, and
// then on the machine's Go timers, the earliest first. It omits times beyond the world's limit.
func (m *Machine) Timeouts(events []*Event) []time.Duration {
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
func (m *Machine) timers() []int64 {
	due := make([]int64, rtPendingTimers(m.w.rt, m.id, nil))
	rtPendingTimers(m.w.rt, m.id, due)
	return due
}
