package world

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/workload"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/custom"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/fault/script"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// faults holds what injects faults into a world. It is used in kernel context.
type faults struct {
	w         *World
	chaos     *chaos.Engine  // the last, or nil
	hosts     []chaos.Host   // those of the world
	points    *track.Tracker // nil until Chaos or a scenario needs it
	scenarios *script.Scenarios
	custom    custom.Faults
	paste     paste
	injector  injector
	avoided   point.Needs // see Avoid

	watcher func(*track.Visit, *point.Verdict) // of a [Lab], or nil
}

// newChaos installs an engine that is ready to run.
func (fs *faults) newChaos(c chaos.Config) *chaos.Engine {
	w := fs.w
	sched.Enter()
	defer sched.Leave()
	c.Custom, c.Avoided = fs.custom, fs.avoided
	c.KeepsDamage = w.checker.Has(workload.Recovers | workload.NoLeaks)
	c.Mode, c.Listed, c.Scenario = w.request.Mode, listedFaults(w.request.Plan), w.request.Scenario
	c.LoadEnd = w.request.LoadEnd(w.sw.Elapsed())
	engine, err := chaos.New(adapter{w}, w.sw, w.net, fs.trackPoints(point.All), fs.chaos, c)
	if err != nil {
		panic("dst: Chaos: " + err.Error())
	}
	fs.setChaos(engine)
	engine.SetDefaults()
	return engine
}

func (fs *faults) setChaos(engine *chaos.Engine) {
	fs.chaos.Tally(&fs.w.out.Faults)
	fs.chaos = engine
}

// listedFaults returns the faults that a plan keeps, or nil if it is nil or keeps all.
func listedFaults(p *trial.Plan) []sched.Decision {
	if p == nil || p.KeepsAll(sched.ChooseFault) {
		return nil
	}
	return slices.DeleteFunc(append([]sched.Decision{}, p.Keep...), func(d sched.Decision) bool { return d.Choice != sched.ChooseFault })
}

// trackPoints starts to name fault points, unless it has, and adds to the operations whose visits
// are passed on. It is called in kernel context.
func (fs *faults) trackPoints(wanted point.Op) *track.Tracker {
	w := fs.w
	if fs.points == nil {
		fs.points = track.New(w.net, w.IsS3)
		fs.points.Visited, fs.points.Locate, fs.points.History = fs.visited, w.request.Points, w.out.History
		fs.points.KeepSQL = w.request.Statements
		fs.points.Change = w.request.Change.Stall
		fs.points.Held = fs.held
		w.sys.trackPoints(fs.points)
	}
	fs.points.Wanted |= wanted
	return fs.points
}

// visited passes a visit to a hunt, to a lab, to the test's scenarios, and then to Chaos.
func (fs *faults) visited(v *track.Visit, verdict *point.Verdict) {
	if fs.w.request.Visited != nil {
		fs.w.request.Visited(v, verdict)
	}
	if fs.watcher != nil {
		fs.watcher(v, verdict)
	}
	fs.scenarios.Visit(v, verdict)
	if fs.chaos.Running() {
		fs.chaos.Visit(v, verdict)
	}
}

func (fs *faults) held(a point.Action) {
	if fs.w.recorder != nil {
		fs.w.recorder.Held(a)
	}
}

// closePoints is called when an attempt at the run has ended.
func (fs *faults) closePoints() {
	if fs.points == nil {
		return
	}
	if fs.points.Close(); fs.w.request.Points {
		fs.w.out.Points = fs.points.Tallies()
	}
}

func (fs *faults) healAll() {
	if fs.chaos != nil {
		fs.chaos.Heal()
	}
	fs.custom.Heal()
	fs.w.net.Heal()
	for _, h := range fs.w.hosts {
		h.revive()
		h.resume()
	}
}

// An injector numbers the scripted faults and the kills of a run, records them, and applies the
// change that a diagnosis requests. It implements [sched.Observer].
type injector struct {
	w     *World
	count int
}

// An injection is a fault that is due.
type injection struct {
	event.Injection
	omit  bool
	delay time.Duration
}

// next numbers a fault. It is called in kernel context.
func (in *injector) next() *injection {
	in.count++
	c, due := in.w.request.Change, &injection{Injection: event.Injection{At: in.w.sw.Elapsed()}}
	due.omit = in.count == c.Omit || c.OmitFrom > 0 && in.count >= c.OmitFrom
	if in.count == c.Postpone {
		due.delay = c.By
	}
	if r := in.w.recorder; r != nil && !in.w.status.failed && !in.w.checker.Repeating() {
		r.Run.Injections = append(r.Run.Injections, &due.Injection)
	}
	return due
}

// script is next for a fault that the calling goroutine requests.
func (in *injector) script(class sched.Class, hosts []string, clause string) *injection {
	due := in.next()
	if class == sched.ClassLink && in.w.request.Change.KeepLinks {
		due.omit = false
	}
	due.omit = in.w.checker.ScriptedFault(class, hosts) || due.omit
	in.w.out.OmittedFaults = in.w.out.OmittedFaults || due.omit
	if class != sched.ClassLink {
		in.w.out.Faults.Scripted |= point.FamilyOf(class)
		in.w.out.NoteFault()
		in.w.out.Work.Faults++
	}
	if class == sched.ClassDisk { // the class does not tell delays from errors
		in.w.out.Faults.Scripted |= point.DiskErrors
	}
	if r := in.w.recorder; r != nil && !due.omit {
		due.Fault = r.Add(r.Locate(event.Event{Kind: event.Script, Class: class, Hosts: hosts, Text: clause}))
	}
	return due
}

func (in *injector) Injects(class sched.Class, hosts []string, clause string) bool {
	byChaos := in.w.faults.chaos.Acting()
	if byChaos && class != sched.ClassConnection { // one fault of Chaos may break any number of connections
		return true
	}
	if !byChaos && in.script(class, hosts, clause).omit {
		return false
	}
	f := life.Fault{Class: class, Hosts: hosts}
	switch class {
	case point.ClassCustom:
		f.Lasts = in.w.faults.hasCustom
	case sched.ClassDisk:
		f.Lasts = in.w.hosts.lookup(hosts[0]).diskFails
	}
	in.w.supervisor.Fault(f)
	return true
}

func (in *injector) Decided(d sched.Decision) {
	if r := in.w.recorder; r != nil {
		r.Decided(d)
	}
}

// spare keeps the avoided faults away from a new disk.
func (fs *faults) spare(d *simfs.Disk) {
	selector := func(f point.Family) func(string) bool {
		if fs.avoided.Families()&f == 0 {
			return nil
		}
		return func(path string) bool { return fs.avoided.Selects(f, &point.Name{Op: point.Write, Subject: path}) }
	}
	d.Undisturbed = selector(point.DiskErrors)
	d.WrittenBack = selector(point.LostData)
}

// mutate makes the world wrong on purpose.
func (fs *faults) mutate(m trial.Mutation) {
	if m == trial.DuplicateUDP {
		fs.w.net.Twice = func() bool { fs.w.out.Noticed++; return true }
	}
}

// mutate is called when the host boots with a main, in kernel context.
func (h *Host) mutate() {
	w := h.w
	deafen := func(kind simfs.Kind) {
		h.Disk().Deafen(func(k simfs.Kind) bool {
			if k == kind {
				w.out.Noticed++
			}
			return k == kind
		})
	}
	switch w.request.Mutation {
	case trial.NoFileSync:
		deafen(simfs.Regular)
	case trial.NoDirSync:
		deafen(simfs.Directory)
		h.Disk().SetModel(simfs.Any)
	case trial.ResetDisk:
		if h.first == nil || h.Disk().Snapshot().Digest() == h.first.Digest() {
			return
		}
		w.out.Noticed++
		h.Disk().Restore(h.first)
	}
}

// remember is called when main is about to begin.
func (h *Host) remember() {
	if h.w.request.Mutation == trial.ResetDisk && h.first == nil {
		sched.Enter()
		h.first = h.Disk().Snapshot()
		sched.Leave()
	}
}
