package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// wakingRead returns the read from a socket that has led to access i, or nil. It follows the work back
// through channels and go statements.
func (d *delay) wakingRead(i int) *event.SharedAccess {
	senders := d.senders()
	for {
		current := &d.accesses[i]
		if current.Go == d.late { // it has passed on a token, and no work
			return nil
		}
		if current.Read != nil {
			return current
		}
		if send, ok := senders[i]; ok {
			i = send
			continue
		}
		patience := prompt // for the disk
		previous := d.previous(i, current.Go)
		if previous < 0 {
			return d.readOfParent(i)
		}
		if d.accesses[previous].Kind == sched.AccessReceive {
			patience = instant
		}
		if current.At-d.accesses[previous].At > patience { // a timer has woken it
			return nil
		}
		i = previous
	}
}

// previous returns the last access of a goroutine before access i, or -1.
func (d *delay) previous(i int, goroutine uint32) int {
	for j, a := range slices.Backward(d.accesses[:i]) {
		if a.Go == goroutine {
			return j
		}
	}
	return -1
}

// readOfParent returns the read for which a goroutine was started, given its first access. It returns nil
// unless its parent has just made exactly one.
func (d *delay) readOfParent(i int) *event.SharedAccess {
	first := d.accesses[i]
	reads := filter(d.accesses[:i], func(a event.SharedAccess) bool {
		return a.Go == first.Parent && a.Read != nil && first.At-a.At < instant
	})
	if len(reads) != 1 {
		return nil
	}
	return &reads[0]
}

// senders maps the access that follows a receive to the send that it has probably taken: the oldest one
// on any of its channels.
func (d *delay) senders() map[int]int {
	senders := map[int]int{}
	queues := map[uintptr][]int{}     // of sends, by channel
	awaited := map[uint32][]uintptr{} // the channels of each goroutine's latest receive
	for i, a := range d.accesses {
		channels := awaited[a.Go]
		isNextCase := a.Kind == sched.AccessReceive && i > 0 && d.accesses[i-1].Go == a.Go
		if !isNextCase || slices.Contains(channels, a.Object) {
			ready := filter(channels, func(c uintptr) bool { return len(queues[c]) > 0 })
			if len(ready) > 0 {
				c := slices.MinFunc(ready, func(x, y uintptr) int { return queues[x][0] - queues[y][0] })
				senders[i] = queues[c][0]
				queues[c] = queues[c][1:]
			}
			delete(awaited, a.Go)
		}
		switch {
		case a.Kind == sched.AccessReceive:
			awaited[a.Go] = append(awaited[a.Go], a.Object)
		case a.Kind == sched.AccessSend && a.At >= d.from-accessMargin:
			queues[a.Object] = append(queues[a.Object], i)
		}
	}
	return senders
}

// messagesOf returns the messages that a host has got by a read, which may be nil.
func (q *inquiry) messagesOf(a *event.SharedAccess, host string) []*event.Event {
	if a == nil {
		return nil
	}
	read := a.Read
	list := filter(q.received(host, a.At), func(m *event.Event) bool {
		fromSender := m.Src == read.Src || read.Src == "" && m.Proto == "udp"
		return fromSender && strings.HasSuffix(m.Dst, fmt.Sprint(":", read.Port))
	})
	slices.SortStableFunc(list, func(a, b *event.Event) int { return cmp.Compare(a.End, b.End) })
	fresh := filter(list, func(m *event.Event) bool { return m.End > read.Previous })
	switch {
	case read.Src == "" && len(fresh) != 1: // datagrams wait in a queue
		return last(list[:min(read.Nth+1, len(list))], 1)
	case len(fresh) == 0: // the rest of a message
		return last(list, 1)
	}
	return fresh
}
