package chaos

import (
	"cmp"
	"slices"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// An aim describes how faults of one kind happen at fault points.
type aim struct {
	before, after point.Op // the calls at which they can
	pace          float64  // aimed faults for each timed one that they replace
	suits         func(*Engine, Host, *track.Visit) bool

	// draw fills in a fault as kind.draw does. The fault's order holds the visiting host.
	draw func(*fault, *sched.Stream, *scene)
}

// A scene is the visit at which a fault happens.
type scene struct {
	track.Visit
	verdict *point.Verdict // nil once the call has continued
}

const effects = point.Changes | point.Send

// aimKill returns the aim of a kind that kills.
func aimKill(draw func(*fault, *sched.Stream) (point.Kind, []Host)) *aim {
	return &aim{effects, effects | point.Receive, 1.25, onTarget, func(f *fault, d *sched.Stream, s *scene) {
		how, hosts := draw(f, d)
		f.cutsShutdown = f.e.mayCutShutdown(hosts, s.Op)
		if f.cutsShutdown {
			f.interrupt(nil, how, hosts, f.duration)
			return
		}
		f.interrupt(d, how, hosts, f.outlast(d, f.duration))
	}}
}

var (
	aimedCrash     = aimKill(func(f *fault, _ *sched.Stream) (point.Kind, []Host) { return point.Crash, f.order })
	aimedPowerLoss = aimKill(func(f *fault, _ *sched.Stream) (point.Kind, []Host) { return point.PowerLoss, f.order })
	aimedAllAtOnce = aimKill(func(f *fault, d *sched.Stream) (point.Kind, []Host) {
		return killKind(d.N(4) > 0 && !f.e.profile.sparesPower), f.e.targets()
	})

	aimedPause = &aim{effects, point.Receive, 1, onTarget, func(f *fault, d *sched.Stream, _ *scene) {
		f.pause(f.outlast(d, f.prolong(f.duration)))
	}}
	aimedRestart = &aim{0, effects | point.Receive, 1, onTarget, func(f *fault, d *sched.Stream, _ *scene) {
		f.begin = f.restart(f.outlast(d, f.prolong(f.duration)))
	}}

	aimedReset = &aim{point.Send, point.Network, 1, breakable, func(f *fault, d *sched.Stream, s *scene) {
		f.disrupt(s.Connection, s.Client, point.Action{Kind: resetKind(d)})
	}}
	aimedBlackHole = &aim{point.Send, point.Network, 1, breakable, func(f *fault, _ *sched.Stream, s *scene) {
		f.disrupt(s.Connection, s.Client, point.Action{Kind: point.BlackHole})
	}}
	aimedTruncation = &aim{point.Send, 0, 1, breakable, truncate}
	aimedLateReply  = &aim{point.Send, 0, 1, isReply, replyLate}
	aimedSessionEnd = &aim{point.Send, point.Receive, 1, inSession, func(f *fault, _ *sched.Stream, s *scene) {
		f.disrupt(s.Connection, s.Client, point.Action{Kind: point.EndSession})
	}}
	aimedOutage = &aim{point.Send, 0, 0.5, separable, separate}

	aimedFullDisk    = &aim{point.Write | point.Create, 0, 1, needsSpace, failCalls(syscall.ENOSPC)}
	aimedFailingDisk = &aim{point.Read | point.Write | point.Sync, 0, 1, mayFail, failCalls(syscall.EIO)}
)

func onTarget(e *Engine, h Host, _ *track.Visit) bool { return e.IsTarget(h) }

// mayFail reports whether the visit is of a target's file that may have a random error.
func mayFail(e *Engine, h Host, v *track.Visit) bool {
	spared := h.Disk().Spared
	if spared == nil || v.Call.File == nil {
		return e.IsTarget(h)
	}
	return e.IsTarget(h) && !spared(v.Call.File.Where())
}

func needsSpace(e *Engine, h Host, v *track.Visit) bool { return !v.Call.Fits && mayFail(e, h, v) }

// breakable reports whether the visit is on a connection that may be broken.
func breakable(e *Engine, h Host, v *track.Visit) bool {
	c := v.Connection
	if c == nil || c.Server == simnet.NameServer { // it is no host, and has a kind of its own
		return false
	}
	if e.spares(c.Client) || e.spares(c.Server) {
		return false
	}
	return e.isExposed(h) || e.isExposed(e.host(v.Peer))
}

func isReply(e *Engine, h Host, v *track.Visit) bool {
	return v.Role != point.Request && breakable(e, h, v)
}

func inSession(e *Engine, h Host, v *track.Visit) bool {
	return v.Role == point.Request && breakable(e, h, v) && e.host(v.Connection.Server).EndsSessions()
}

// separable reports whether the visit is of a request between an exposed host and a network-only one.
func separable(e *Engine, h Host, v *track.Visit) bool {
	if v.Role != point.Request {
		return false
	}
	peer := e.host(v.Peer)
	others := e.networkOnly()
	faces := func(a, b Host) bool { return slices.Contains(others, b) && e.isExposed(a) && e.mayCut(a) }
	return faces(h, peer) || faces(peer, h)
}

// outlast returns a long outage for a third of the faults on a server, and otherwise duration.
func (f *fault) outlast(d *sched.Stream, duration time.Duration) time.Duration {
	if d.N(3) > 0 || f.e.net.HostCounters(f.order[0].String()).PassiveOpens == 0 {
		return duration
	}
	return max(duration, f.e.drawLength(d, longOutages))
}

// separate partitions a client from the server to which it is about to send a request.
func separate(f *fault, d *sched.Stream, s *scene) {
	f.cut(twoWay(f.order, []Host{f.e.host(s.Peer)}), f.e.drawLength(d, longOutages))
}

// truncate closes a connection within the message that is about to be sent. Parsers tend to go
// wrong near the ends of a message.
func truncate(f *fault, d *sched.Stream, s *scene) {
	keep := d.N(s.Size)
	if near := d.N(min(s.Size, 8)); d.N(2) == 0 {
		keep = pick(d.N(2) == 0, near, s.Size-1-near)
	}
	f.disrupt(s.Connection, s.Client, point.Action{Kind: point.Cutoff, Keep: keep})
}

// replyLate delays a response until one of the client's timeouts has just expired, or is about to.
func replyLate(f *fault, d *sched.Stream, s *scene) {
	outage := f.e.drawLength(d, longOutages)
	delay := cmp.Or(nearTimeout(d, f.e.host(s.Peer), f.remaining), outage)
	f.disrupt(s.Connection, s.Client, point.Action{Kind: point.Delay, For: delay})
}

// nearTimeout draws a delay that ends about when a timeout of h expires. It returns 0 if none expires
// within limit.
func nearTimeout(d *sched.Stream, h Host, limit time.Duration) time.Duration {
	timeouts := slices.DeleteFunc(h.Timeouts(), func(t time.Duration) bool { return t < time.Millisecond || t >= limit })
	if len(timeouts) == 0 {
		return 0
	}
	return timeouts[d.N(1+d.N(len(timeouts)))] - 500*time.Microsecond + between(d, 100*time.Microsecond, 20*time.Millisecond)
}

// failCalls fails the call at a point. A quarter of the time, those that follow for a while fail too.
func failCalls(err syscall.Errno) func(*fault, *sched.Stream, *scene) {
	return func(f *fault, d *sched.Stream, s *scene) {
		duration := f.duration
		if f.fail(s, err); d.N(4) > 0 {
			return
		}
		bad := map[point.Op]simfs.Faults{point.Read: {ReadError: 1}, point.Write: {WriteError: 1}, point.Sync: {SyncError: 1}}[s.Op]
		if err == syscall.ENOSPC {
			bad = simfs.Faults{NoSpace: 1}
		}
		first := f.begin
		f.duration = duration
		f.disturb(bad, "%s", pick(err == syscall.ENOSPC, "was full", "failed with EIO"))
		disturb := f.begin
		f.begin = func() { first(); disturb() }
	}
}

// aimAt ties a fault that has been filled in to a visit. A fault that interrupts a process happens
// while the call is suspended, unless it is to come later.
func (f *fault) aimAt(v *track.Visit, verdict *point.Verdict, later time.Duration) {
	e, effect := f.e, f.begin
	f.site, f.plan = v.Site, f.Text+pick(v.After, ", after ", ", before ")+v.Site.String()
	switch {
	case v.Op == point.Ask:
		f.plan = f.Text // it has the point
	case effect == nil || f.resource != process || verdict == nil:
	case f.kind.custom != nil: // see fault.injectCustom
	case f.action.Kind.Interrupts() && (v.Op == point.Run || f.action.Stall > 0):
		f.stallAt(v, verdict)
	case later > 0:
		f.begin = func() { f.after(later, effect) }
	default:
		f.begin = func() {
			e.whileSuspended(verdict, func() { f.apply(effect) })
		}
	}
}

// whileSuspended holds the goroutine of a visit, and calls act from outside of its process.
func (e *Engine) whileSuspended(verdict *point.Verdict, act func()) {
	release := verdict.Suspend()
	e.sim.After(0, func() {
		act()
		release()
	})
}
