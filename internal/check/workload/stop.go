package workload

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/check/inventory"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// idleBeforeStop precedes the stop that confirms a failed one. The Shutdown of net/http waits up to
// 5 seconds for a connection that a client has dialed and not yet used.
const idleBeforeStop = 6 * time.Second

// checkStops stops the hosts. A host may need another one to stop well, as to leave a cluster. So an
// appeal confirms a failed stop by a run in which that host stops first.
func (c *Clients) checkStops() {
	w := c.w
	w.persist(time.Minute, func() bool { return !w.retrying() })
	sched.Enter()
	hosts := w.CheckedHosts()
	dialed := w.dialed()
	sched.Leave()
	if i := slices.IndexFunc(hosts, func(h Host) bool { return h.String() == w.terms.StopsFirst }); i >= 0 {
		time.Sleep(idleBeforeStop) //dst:ignore wallclock virtual: it runs in a world
		hosts = slices.Concat(hosts[:i], hosts[i+1:], hosts[i:i+1])
	}
	for _, h := range slices.Backward(hosts) {
		if !slices.Contains(w.terms.StopsWell, h.String()) {
			c.checkStop(h, dialed)
		}
	}
}

func (c *Clients) checkStop(h Host, dialed map[dial]bool) {
	w := c.w
	var gaveUp []event.Frame // the call of http.Server.Shutdown that has abandoned a client
	sched.Enter()
	b, checked := h.Life(), h.UnderTest() != nil && h.HasMain() && !h.Paused()
	signal, grace := h.StopPolicy()
	if checked {
		w.stopping = true
		began := w.sw.Elapsed()
		b.OnEnd = func() { w.noteAbandonedWait(h, began) }
		b.OnGiveUp = func(call []event.Frame) {
			if !w.awaitsOnlyPeers(h, dialed) {
				gaveUp = call
				return
			}
			w.Warn(notice.StopWaitsForPeers.With(event.Innermost(call)))
		}
		b.Overdue = func() {
			f := c.failure("stop of "+h.String(), "host %s is still running %v after %s", h.String(), grace, h.StopSignal())
			f.Host = h.String()
			w.stopUnlessKnown(w.Blame(f, h.MainGoroutine()))
		}
	} else if b.Stopping && b.End != nil && b.End.FailedStop(signal) {
		w.Warn(notice.StopByTest.With(notice.Host(h.String())))
	}
	sched.Leave()
	if !checked {
		return
	}
	h.Stop()
	if f := c.stopFailure(h, b, signal, gaveUp); f != nil {
		w.fatalUnlessKnown(*f)
	}
}

// A dial is a connection from one host to a port of another.
type dial struct {
	client, server string
	port           uint16
}

// dialed returns the connections that the hosts under test hold as clients. It is called in kernel context.
func (w *Checker) dialed() map[dial]bool {
	all := map[dial]bool{}
	for _, h := range w.CheckedHosts() {
		p := h.UnderTest()
		if p == nil {
			continue
		}
		for _, d := range p.Descriptors() {
			if c := d.Connection; c != nil && d.Client && c.Server != c.Client {
				all[dial{c.Client, c.Server, c.ServerAddr.Port()}] = true
			}
		}
	}
	return all
}

// awaitsOnlyPeers reports whether all connections that a stopping host is draining come from peers:
// hosts that it has itself dialed on the same port. Replicas keep streams and spare connections to each
// other, and must survive their loss anyway, so they are owed no patience. It is called in kernel context.
func (w *Checker) awaitsOnlyPeers(h Host, dialed map[dial]bool) bool {
	listening, _ := w.net.Lookup(h.String()).Listening()
	found := false
	for _, d := range h.UnderTest().Descriptors() {
		c := d.Connection
		if c == nil || d.Client {
			continue
		}
		port := c.ServerAddr.Port()
		// Shutdown closes its listeners first, so an open one belongs to another server.
		if slices.ContainsFunc(listening, func(a netip.AddrPort) bool { return a.Port() == port }) {
			continue
		}
		if !dialed[dial{h.String(), c.Client, port}] {
			return false
		}
		found = true
	}
	// Shutdown polls only twice a second, so it can time out after the last connection has ended.
	return found || hasPeer(h, dialed)
}

func hasPeer(h Host, dialed map[dial]bool) bool {
	for d := range dialed {
		if d.client == h.String() && dialed[dial{d.server, d.client, d.port}] {
			return true
		}
	}
	return false
}

// noteAbandonedWait warns if a process ends while its shutdown, which began at the given time, has long
// been waiting for a WaitGroup. A timeout has then cut the wait short. It is called in kernel context.
func (w *Checker) noteAbandonedWait(h Host, began time.Duration) {
	const long = time.Second
	p := h.UnderTest()
	if p == nil || w.Failed() || w.sw.Elapsed()-began < long {
		return
	}
	for _, g := range inventory.New(w.sw).Goroutines(p.Scheduled()) {
		if g.State == "sync.WaitGroup.Wait" && g.Since >= began && w.sw.Elapsed()-g.Since >= long {
			w.Warn(notice.StopGaveUp.With(notice.Host(h.String()), event.Innermost(g.Frames)))
		}
	}
}

// stopFailure returns the failure for a process that the check has stopped, or nil.
func (c *Clients) stopFailure(h Host, b *life.Process, signal syscall.Signal, gaveUp []event.Frame) *event.Failure {
	sched.Enter()
	defer sched.Leave()
	if b.End == nil {
		return nil
	}
	if !b.End.FailedStop(signal) && gaveUp == nil {
		if b.End.CanceledWork() {
			c.w.Warn(notice.StopCanceledWork.With(notice.Host(h.String()), text.WithoutNumbers(b.End.Text)))
		}
		return nil
	}
	if b.HadBadDisk() { // Close is right to report a write that has failed earlier
		c.w.Warn(notice.StopOnBadDisk.With(notice.Host(h.String())))
		return nil
	}
	how := "it " + strings.ReplaceAll(b.End.Text, "\n", "; ")
	if gaveUp != nil {
		how = fmt.Sprintf("http.Server.Shutdown (%v) gave up on a request that was still running, and %s", gaveUp[0], how)
	}
	f := c.failure("failed stop of "+h.String(), "host %s did not stop cleanly after %s: %s", h.String(), h.StopSignal(), how)
	if f.Kind, f.Host = event.EarlyExit, h.String(); b.End.Err == nil {
		h.LastOutput().AddTo(&f)
	}
	c.w.facts.FailedStop = &f
	return &f
}
