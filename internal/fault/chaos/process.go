package chaos

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

func pause(f *fault, _ *sched.Stream) { f.pause(f.prolong(f.duration)) }

func (f *fault) pause(d time.Duration) {
	h := f.claim(process)
	f.duration, f.end = d, h.Resume
	f.describe("%v was paused", h)
	f.begin = func() {
		f.acted(point.Action{Kind: point.Pause, Hosts: f.Hosts, For: d})
		h.Pause()
	}
}

func move(f *fault, _ *sched.Stream) { f.interrupt(nil, point.Move, f.order[:1], f.duration) }

// interrupt makes f kill hosts at once, and restart them after a downtime. Unless d is nil, it may
// kill them again as an outage does.
func (f *fault) interrupt(d *sched.Stream, how point.Kind, hosts []Host, downtime time.Duration) {
	f.claimVictims(how, hosts)
	points := []crashPoint{{downtime: downtime}}
	if d != nil {
		points = f.drawRepeats(d, points[0])
		f.aimAtMessages(points[1:])
	}
	f.plan = f.side(f.Hosts) + " will " + killVerbs[how].future + " now"
	f.killAt(d, how, points, func() {})
}

// claimVictims makes f claim the hosts that it will kill.
func (f *fault) claimVictims(how point.Kind, hosts []Host) {
	f.resource, f.claimed, f.duration = process, hosts, 0
	f.Hosts, f.Text = names(hosts), killed(hosts, how)
	f.Zone = f.zoneOf(f.Hosts)
}

func crash(f *fault, d *sched.Stream)     { outage(f, d, f.order[:1], false) }
func powerLoss(f *fault, d *sched.Stream) { outage(f, d, f.order[:1], true) }
func allAtOnce(f *fault, d *sched.Stream) {
	outage(f, d, f.order, d.N(4) > 0 && !f.e.profile.sparesPower)
}

func killKind(power bool) point.Kind { return pick(power, point.PowerLoss, point.Crash) }

var killVerbs = map[point.Kind]struct{ future, past string }{
	point.Crash:     {"crash", "crashed"},
	point.Move:      {"crash", "crashed and moved to a new address"},
	point.PowerLoss: {"lose power", "lost power"},
	point.LoseDisk:  {"lose its disk", "lost its disk"},
}

func killed(hosts []Host, how point.Kind) string { return list(hosts) + " " + killVerbs[how].past }

// kill kills the claimed hosts, after any postponement that the world requests, and calls then.
func (f *fault) kill(how point.Kind, downtime time.Duration, then func()) {
	victims := func() []Host { return slices.DeleteFunc(slices.Clone(f.claimed), Host.Done) }
	kill := func() {
		if hosts := names(victims()); len(hosts) > 0 {
			f.acted(point.Action{Kind: how, Hosts: hosts, For: downtime})
		}
		for _, h := range victims() {
			f.e.world.Logf("fault %d: %s", f.Number, killed([]Host{h}, how))
			if f.takeDown(h, how); how == point.Move && !h.Running() {
				h.Move()
			}
		}
		then()
	}
	var delay time.Duration
	for _, h := range victims() {
		delay = max(delay, f.e.world.Postponement(h))
	}
	if f.postponed += delay; delay > 0 {
		f.after(delay, kill)
	} else {
		kill()
	}
}

// takeDown kills h, and counts that.
func (f *fault) takeDown(h Host, how point.Kind) {
	switch {
	case how == point.PowerLoss:
		f.powerLosses++
	case how != point.LoseDisk && h.Running():
		f.crashes++
	}
	f.e.world.Kill(h, how, f.Number)
}

// A crashPoint times one kill. Most bugs need a crash during or just after a write, an fsync or
// a message. Those windows are short, so most crash points are triggered by one of them.
type crashPoint struct {
	onDisk    bool
	onMessage bool
	op        point.Op      // of the triggering call
	nth       int           // among the calls of that operation, from 1
	fraction  float64       // of the call's duration that passes first; may exceed 1
	delay     time.Duration // added to that
	timeout   time.Duration // after which the kill happens without a trigger
	downtime  time.Duration
}

func drawCrashPoint(d *sched.Stream, m pace) crashPoint {
	p := crashPoint{onDisk: d.N(4) > 0, op: point.Sync, nth: [...]int{1, 1, 1, 1, 2, 2, 3, 5}[d.N(8)]}
	p.fraction, p.delay = 1.5*d.Float64(), time.Duration(d.N(300_000))
	if d.N(4) == 0 {
		p.op = point.Write
	}
	p.timeout, p.downtime = m.patience(d), m.duration(d)
	return p
}

func (p crashPoint) String() string {
	when := pick(p.timeout == 0, "now", "after "+text.Span(p.timeout))
	var triggers []string
	if p.onDisk {
		triggers = append(triggers, fmt.Sprint(pick(p.op == point.Sync, "fsync ", "write "), p.nth))
	}
	if p.onMessage {
		triggers = append(triggers, "a message")
	}
	if len(triggers) > 0 {
		when = fmt.Sprintf("at %s (or %s)", strings.Join(triggers, " or "), when)
	}
	return fmt.Sprintf("%s for %v", when, text.Span(p.downtime))
}

// await calls reached once, when the first claimed host gets to p.
func (f *fault) await(d *sched.Stream, p crashPoint, reached func()) {
	watched, calls, fired := f.e.activityOf(f.claimed[0]), 0, false
	fire := func() {
		if !fired {
			fired = true
			watched.onDisk = nil
			reached()
		}
	}
	if p.onDisk {
		watched.onDisk = func(op point.Op, verdict *point.Verdict) {
			if op == p.op {
				if calls++; calls == p.nth {
					verdict.Takes = func(takes time.Duration) { f.after(time.Duration(p.fraction*float64(takes))+p.delay, fire) }
				}
			}
		}
	}
	switch {
	case p.onMessage:
		f.atMessage(d, f.claimed[0], p.timeout, anyMessage, func(*simnet.Connection) { fire() })
	case p.timeout > 0:
		f.after(p.timeout, fire)
	default:
		fire()
	}
}

// aimAtMessages moves some crash points of a host that uses the network to its messages. If it has
// not written to its disk, all points that wait for a disk call also wait for a message.
func (f *fault) aimAtMessages(points []crashPoint) {
	h, d := f.claimed[0], f.e.draws("crash at message", f.index)
	communicates := f.e.activityOf(h).done[1]&point.Network != 0
	for i := range points {
		switch p := &points[i]; {
		case !writesDisk(h):
			p.onMessage = p.onDisk
		case communicates && d.N(4) == 0:
			p.onMessage, p.onDisk = true, false
		}
	}
}

// outage kills hosts together and restarts them, up to four times: a faulty recovery often shows
// only in the next one.
func outage(f *fault, d *sched.Stream, hosts []Host, power bool) {
	points := f.drawRepeats(d, drawCrashPoint(d, f.e.profile.pace))
	f.claimVictims(killKind(power), hosts)
	verb := pick(power, "lose power", "crash")
	var links []link
	peers := slices.DeleteFunc(slices.Clone(f.e.targets()), func(h Host) bool { return slices.Contains(hosts, h) })
	// During a partition, clients may get responses that no peer knows about. Without a disk, that is
	// the main way to lose acknowledged data.
	odds := d.N(6)
	isolates := odds == 0 || odds == 1 && !writesDisk(hosts[0])
	mayPartition := f.e.config.Kinds&(1<<partitionsBit) != 0
	if isolates && mayPartition && len(peers) > 0 {
		f.aimAtMessages(points[1:]) // a message would cut the partition short
		for _, peer := range peers {
			links = append(links, twoWay(hosts, []Host{peer})...)
		}
		f.Text = partitioned(hosts, peers) + " ahead of a scheduled " + pick(power, "power loss", "crash")
		verb = "be partitioned from " + list(peers) + ", then " + verb
	} else if f.aimAtMessages(points); !points[0].onDisk && !points[0].onMessage {
		points[0].timeout = 0
	}
	f.plan = fmt.Sprintf("%s will %s %s", list(hosts), verb, strings.Join(names(points), ", then "))
	cut, heal := f.cutter(links)
	f.killAt(d, killKind(power), points, heal)
	kill := f.begin
	f.begin = func() { cut(); f.e.boot(hosts...); kill() }
}

// drawRepeats returns a crash point followed by up to three more.
func (f *fault) drawRepeats(d *sched.Stream, first crashPoint) []crashPoint {
	points := []crashPoint{first}
	for f.e.config.MaxFaults == 0 && len(points) < 4 && d.N(2) == 1 {
		points = append(points, drawCrashPoint(d, f.e.profile.pace))
	}
	return points
}

// killAt makes f kill and restart its claimed hosts at each of some points. It calls heal after each
// kill, and at the end.
func (f *fault) killAt(d *sched.Stream, how point.Kind, points []crashPoint, heal func()) {
	hosts := f.claimed
	var next func()
	next = func() {
		p := points[0]
		points = points[1:]
		restart := func() { f.e.boot(hosts...); next() }
		if len(points) == 0 {
			restart = func() { f.e.finish(f) }
		}
		f.await(d, p, func() {
			f.kill(how, p.downtime, func() {
				f.site = nil // the next kill has its own
				heal()
				f.after(p.downtime, restart)
			})
		})
	}
	f.begin = next
	f.end = func() {
		heal()
		f.e.activityOf(hosts[0]).onDisk = nil
		f.e.boot(hosts...)
	}
}

// storm kills a host repeatedly, each time soon after it has started.
func storm(f *fault, d *sched.Stream) {
	h := f.claim(process)
	cycles := make([]struct {
		kill, boot time.Duration
		power      bool
	}, 2+d.N(6))
	var at time.Duration
	for i := range cycles {
		c := &cycles[i]
		c.kill, c.power = at, d.N(2) == 1 && !f.e.profile.sparesPower
		c.boot = at + between(d, 10*time.Microsecond, f.e.profile.long/8)
		at = c.boot + between(d, 10*time.Microsecond, f.e.profile.long/8)
	}
	f.Text, f.duration = killed(f.claimed, killKind(cycles[0].power)), cycles[len(cycles)-1].boot
	f.plan = fmt.Sprintf("%v will crash or lose power %d times in %v", h, len(cycles), text.Span(f.duration))
	f.end = func() { f.e.boot(h) }
	f.begin = func() {
		for _, c := range cycles {
			f.after(c.kill, func() { f.kill(killKind(c.power), c.boot-c.kill, func() {}) })
			f.after(c.boot, f.end)
		}
	}
}
