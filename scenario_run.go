package dst

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// visited starts the scenario's fault if v is its point. Like the functions below, up to finish, it
// is called in kernel context.
func (s *Scenario) visited(v *track.Visit, verdict *point.Verdict) {
	ready := s.previous == nil || s.previous.phase == begun && s.previous.latest != s.w.points.Calls
	if !ready || v.Err != 0 {
		return
	}
	if s.counts && s.trigger.Matches(&v.Visit) {
		s.w.out.Visits = append(s.w.out.Visits, s.w.sw.Elapsed())
	}
	if s.phase != awaiting || !s.trigger.Reached(&v.Visit) {
		return
	}
	at, release := *v, func() {}
	s.phase, s.misfit = due, s.unfit(v)
	if k := s.trigger.Kind; s.trigger.Later == 0 && (k == "" || k.OnCall() || k.OnConnection()) {
		s.begin(&at, verdict, release)
		return
	} else if s.trigger.Later == 0 {
		release = verdict.Suspend() // a process cannot end or pause within its own call
	}
	s.w.sw.After(s.trigger.Later, func() { s.begin(&at, nil, release) })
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

// begin begins the fault, and then calls release. The verdict is nil unless the call is waiting for it.
func (s *Scenario) begin(v *track.Visit, verdict *point.Verdict, release func()) {
	w, a := s.w, s.trigger.Action
	s.phase, s.latest = begun, w.points.Calls
	var (
		stopping []*wait
		end      func()
	)
	if s.misfit == "" && a.Kind != "" {
		w.event(nil, "scenario: %s %v", s.fault, s.trigger.Place)
		w.points.Acted(&track.Act{Action: a, Site: v.Site})
		if a.Kind.OnCall() || a.Kind.OnConnection() {
			s.disrupt(v, verdict)
		} else {
			stopping, end = s.interrupt()
		}
	}
	if a.Kind != point.Custom {
		release()
	}
	w.body.Go(func() { s.finish(release, stopping, end) })
}

// disrupt begins a fault on the call or the connection of a visit.
func (s *Scenario) disrupt(v *track.Visit, verdict *point.Verdict) {
	w, a, c := s.w, s.trigger.Action, v.Connection
	injects := func(class sched.Class, clause string, hosts ...string) bool {
		return w.sw.Injects(class, func() string { return clause }, hosts...)
	}
	switch {
	case a.Kind == point.Fail:
		if injects(sched.ClassDisk, fmt.Sprintf("%s's disk failed a call with %s", v.Host, point.ErrorName(a.Err)), v.Host) {
			verdict.Err = a.Err
			s.host.current.DiskFault(false)
		}
	case a.Kind == point.Drop:
		verdict.Drop = injects(sched.ClassNetwork, fmt.Sprintf("the datagram %q from %s was dropped", v.Subject, v.Host), v.Host)
	case a.Kind != point.EndSession || injects(sched.ClassConnection, fmt.Sprintf("a %v was ended by the server", c), c.Client, c.Server):
		server := w.lookup(c.Server)
		a.Keep = min(a.Keep, v.Size-1)
		chaos.Disrupt(w.net, chaosHost{server.m, server}, c, v.Client, a)
	}
}

// interrupt begins a fault on hosts. It returns the waits for those that are stopping, and what ends
// the fault.
func (s *Scenario) interrupt() (stopping []*wait, end func()) {
	hosts := []*Host{s.host}
	if names := s.trigger.Hosts; len(names) > 0 {
		hosts = slices.DeleteFunc(slices.Clone(s.w.hosts), func(h *Host) bool { return !slices.Contains(names, h.name) })
	}
	each := func(f func(*Host)) {
		for _, h := range hosts {
			f(h)
		}
	}
	switch s.trigger.Kind {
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
		return nil, func() { each((*Host).resume) }
	case point.Partition:
		return nil, s.partition(hosts)
	}
	return stopping, func() { each((*Host).revive) }
}

// partition separates hosts from the scenario's others, and returns what reconnects them.
func (s *Scenario) partition(hosts []*Host) (end func()) {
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

// finish runs on a goroutine of the body, from the beginning of the fault to its end.
func (s *Scenario) finish(release func(), stopping []*wait, end func()) {
	inKernel := func(f func()) {
		sched.Enter()
		defer sched.Leave()
		f()
	}
	var step point.Step
	inKernel(func() { step = s.trigger.Step })
	defer close(s.over)
	if step.Kind == point.Custom {
		defer inKernel(release) // even if the function calls t.FailNow
		defer s.w.beginCheck(openDo)()
		s.do()
	}
	for _, t := range stopping {
		t.park("a scenario's Stop")
	}
	if step.For > 0 {
		if time.Sleep(step.For); end != nil { //dst:ignore wallclock virtual: it runs in a world
			inKernel(end)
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
	case s.phase == begun || how.Plan != nil || how.Change != (trial.Change{}):
		return f, false, s.phase != awaiting
	case len(s.w.out.SetAside) > 0: // it may be the reason, and no pattern sets a ToolError aside
		s.w.warn("a scenario's fault did not happen after a known failure")
		return f, false, s.phase != awaiting
	case s.phase == due:
		f.Message = fmt.Sprintf("%v: the body returned before the fault at the point %v began; call the scenario's Wait", s.place, t.Place)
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
