package dst

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/chaos"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/life"
	"github.com/dstkit/dst/internal/point"
	"github.com/dstkit/dst/internal/point/track"
	"github.com/dstkit/dst/internal/text"
	"github.com/dstkit/dst/internal/trial"
	"github.com/dstkit/dst/sched"
)

// visited starts the scenario's fault if v is its point. It is called in kernel context.
func (s *Scenario) visited(v *track.Visit, verdict *point.Verdict) {
	ready := s.phase == awaiting && (s.previous == nil || s.previous.phase == begun && s.previous.latest != s.w.points.Calls)
	if !ready || v.Err != 0 || !s.trigger.Reached(&v.Visit) {
		return
	}
	at, release := *v, func() {}
	s.phase, s.misfit = due, s.unfit(v)
	switch a, in := &s.trigger.Action, &s.w.injector; {
	case s.trigger.Later > 0:
	case a.Kind == "" || a.Kind.OnCall() || a.Kind.OnConnection():
		s.strike(&at, verdict)
	case in.change.Postpone != in.count+1: // else a diagnosis wants to know what happens next
		release = verdict.Suspend()
	}
	s.w.body.Go(func() { s.run(&at, release) })
}

// unfit returns why the fault cannot happen at a visit, or "".
func (s *Scenario) unfit(v *track.Visit) string {
	switch k := s.trigger.Kind; {
	case k.OnConnection() && v.Connection == nil:
		return "needs a TCP connection, but the message is a datagram; use Drop"
	case k == point.Drop && v.Connection != nil:
		return "needs a datagram, but the message is on a TCP connection; use BlackHole or Reset"
	case k == point.EndSession && !s.w.lookup(v.Connection.Server).endsSessions():
		return fmt.Sprintf("needs a ready-made server, such as one of simpostgres, but %q is none; use Truncate(0)", v.Connection.Server)
	}
	return ""
}

// strike begins a fault on a call or a connection, or only notes any other. It is called in kernel
// context, with a nil verdict if the call has continued.
func (s *Scenario) strike(v *track.Visit, verdict *point.Verdict) {
	w, a := s.w, s.trigger.Action
	s.phase, s.latest = begun, w.points.Calls
	if s.misfit != "" || a.Kind == "" {
		return
	}
	w.event(nil, "scenario: %s %v", s.fault, s.trigger.Place)
	w.points.Acted(&track.Act{Action: a, Site: v.Site})
	injects := func(class sched.Class, clause string) bool {
		return w.sw.Injects(class, func() string { return clause }, v.Host)
	}
	switch c := v.Connection; {
	case a.Kind == point.Fail && injects(sched.ClassDisk, fmt.Sprintf("%s's disk failed a call with %s", v.Host, point.ErrorName(a.Err))):
		verdict.Err, s.host.current.Exposure = a.Err, life.BadDisk
	case a.Kind == point.Drop && injects(sched.ClassNetwork, fmt.Sprintf("the datagram %q from %s was dropped", v.Subject, v.Host)):
		verdict.Drop = true
	case a.Kind == point.EndSession && !w.sw.Injects(sched.ClassConnection, func() string { return fmt.Sprintf("a %v was ended by the server", c) }, c.Client, c.Server):
	case a.Kind.OnConnection():
		server := w.lookup(c.Server)
		a.Keep = min(a.Keep, v.Size-1)
		chaos.Disrupt(w.net, chaosHost{server.m, server}, c, v.Client, a)
	}
}

// run is the goroutine of a scenario whose point has been reached. It calls release, in kernel
// context, when the fault has begun.
func (s *Scenario) run(v *track.Visit, release func()) {
	defer close(s.over)
	sched.Enter()
	step, pending := s.trigger.Step, s.phase == due
	sched.Leave()
	if !pending {
		return
	}
	time.Sleep(step.Later) //dst:ignore wallclock virtual: it runs in a world
	sched.Enter()
	s.strike(v, nil)
	hosts := []*Host{s.host}
	if step.Hosts != nil {
		hosts = nil
		for _, name := range step.Hosts {
			hosts = append(hosts, s.w.lookup(name))
		}
	}
	sched.Leave()
	end := s.begin(step.Kind, hosts, release)
	if step.For > 0 && end != nil {
		time.Sleep(step.For) //dst:ignore wallclock virtual: it runs in a world
		end()
	}
}

// begin begins a fault that applies to hosts, and returns what ends it, or nil.
func (s *Scenario) begin(kind point.Kind, hosts []*Host, release func()) (end func()) {
	var stopping []*wait
	defer func() { // even if the function of Do has called t.FailNow
		sched.Enter()
		release()
		sched.Leave()
		for _, t := range stopping {
			t.park("a scenario's Stop")
		}
	}()
	each := func(f func(*Host)) {
		for _, h := range hosts {
			f(h)
		}
	}
	switch kind {
	case point.Crash:
		each((*Host).Crash)
	case point.PowerLoss:
		each((*Host).PowerLoss)
	case point.Stop:
		each(func(h *Host) {
			if t := h.beginStop(); t != nil {
				stopping = append(stopping, t)
			}
		})
	case point.Pause:
		each((*Host).Pause)
		return func() { each((*Host).Resume) }
	case point.Partition:
		return s.partition(hosts)
	case point.Custom:
		s.do()
		fallthrough
	default:
		return nil
	}
	return func() {
		sched.Enter()
		defer sched.Leave()
		each((*Host).revive)
	}
}

// partition separates hosts from the scenario's others, and returns what reconnects them.
func (s *Scenario) partition(hosts []*Host) (end func()) {
	sched.Enter()
	defer sched.Leave()
	var near, far []string
	for _, h := range s.w.hosts {
		if slices.Contains(hosts, h) {
			near = append(near, h.name)
		} else if len(s.others) == 0 || slices.Contains(s.others, h.name) {
			far = append(far, h.name)
		}
	}
	s.w.net.Partition(near, far)
	return func() {
		for _, a := range near {
			for _, b := range far {
				s.w.net.Mend(a, b)
				s.w.net.Mend(b, a)
			}
		}
	}
}

// verdict returns a failure if the scenario's fault has not happened. A rerun that leaves out
// operations or faults need not reach the point.
func (s *Scenario) verdict() (f event.Failure, failed, reached bool) {
	sched.Enter()
	defer sched.Leave()
	f = event.Failure{Kind: event.ToolError, Place: s.place}
	switch t, how := &s.trigger, s.w.request; {
	case s.misfit != "":
		f.Message = fmt.Sprintf("%v: %s at the point %v %s", s.place, s.fault, t.Place, s.misfit)
	case s.phase != awaiting || how.Plan != nil || how.Change != (trial.Change{}):
		return f, false, s.phase != awaiting
	case t.Seen > 0:
		f.Message = fmt.Sprintf("%v: the scenario's point %v was reached %s, but Nth is %d", s.place, t.Place, text.Count(t.Seen, "time"), t.Nth)
	default:
		f.Message = fmt.Sprintf("%v: the scenario's point %v was never reached", s.place, t.Place)
		f.Detail = s.w.pointsOf(s.host)
	}
	return f, true, s.phase != awaiting
}

// pointsOf lists the points that a host has reached, for a failure.
func (w *World) pointsOf(h *Host) string {
	const most = 40
	tallies := slices.DeleteFunc(w.points.Tallies(), func(t point.Tally) bool { return t.Host != h.name })
	if len(tallies) == 0 {
		return h.name + " has sent no message to another host and used no file since the first call of At or Chaos"
	}
	slices.SortFunc(tallies, func(a, b point.Tally) int { return a.Compare(b.Name) })
	lines := []string{"since the first call of At or Chaos, these points were reached:"}
	for _, t := range tallies[:min(most, len(tallies))] {
		lines = append(lines, fmt.Sprintf("    %v (%s)", t.Name, text.Count(t.Visits, "time")))
	}
	if len(tallies) > most {
		lines = append(lines, fmt.Sprintf("    and %d more, which -dst.points lists", len(tallies)-most))
	}
	return strings.Join(lines, "\n")
}

// checkScenarios runs when the body has returned, and reports the first scenario that has not happened.
func (w *World) checkScenarios() {
	sched.Enter()
	scenarios, failed := w.scenarios, w.failed
	sched.Leave()
	for _, s := range scenarios {
		if f, missed, _ := s.verdict(); missed && !failed {
			w.report(true, f)
			return
		}
	}
}
