package script

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/custom"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// A Scenario is the state of a dst.Scenario. Its fields are used in kernel context, and so are the
// methods up to finish.
type Scenario struct {
	Fault  string        // the name of the method that chose it, or ""
	Do     func()        // of dst.Scenario.Do
	Custom *custom.Fault // of dst.Scenario.Inject
	Others []string      // of a partition
	Counts bool          // its visits go to Outcome.Visits

	w        *Scenarios
	place    event.Frame
	previous *Scenario // of Then, or nil
	trigger  point.Trigger
	phase    phase
	latest   uint64 // the number of the last call at a point before the fault began
	misfit   string // why the fault could not happen, or ""
	over     chan struct{}
}

// A phase says how far a scenario has come.
type phase uint8

const (
	awaiting phase = iota // its point
	due                   // its fault has yet to begin
	begun
)

// Edit changes the scenario's step for a method of dst.Scenario.
func (s *Scenario) Edit(method string, change func(*point.Step)) error {
	if s.phase != awaiting {
		return fmt.Errorf("the point %v has already been reached; call %s in the same statement as At", s.trigger.Place, method)
	}
	step := s.trigger.Step
	change(&step)
	if err := step.Check(); err != nil {
		return err
	}
	s.trigger.Step = step
	return nil
}

// visited starts the scenario's fault if v is its point.
func (s *Scenario) visited(v *track.Visit, verdict *point.Verdict) {
	ready := s.previous == nil || s.previous.phase == begun && s.previous.latest != s.w.points.Calls
	if !ready || v.Err != 0 {
		return
	}
	if s.Counts && s.trigger.Matches(&v.Visit) {
		s.w.out.Visits = append(s.w.out.Visits, s.w.sw.Elapsed())
	}
	if s.phase != awaiting || !s.trigger.Reached(&v.Visit) {
		return
	}
	at, release := *v, func() {}
	s.phase, s.misfit = due, s.unfit(v)
	if s.trigger.Stall > 0 {
		s.trigger.Stall = s.w.points.Stall(s.trigger.Stall)
		s.w.points.Held(s.trigger.Action)
		before, after := s.trigger.StallTimes()
		wake := verdict.Suspend()
		wakeLater := func() {
			pausesOwnHost := s.trigger.Kind == point.Pause && len(s.trigger.Hosts) == 0
			if pausesOwnHost && !s.w.Host(at.Host).Paused() { // a diagnosis has omitted the pause
				after = 0
			}
			s.w.sw.After(after, wake)
		}
		s.w.sw.After(before, func() { s.begin(&at, nil, wakeLater) })
		return
	}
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
	case k.OnConnection() && k != point.Delay && v.Connection == nil:
		return "needs a TCP connection, but the message is a datagram; use Drop, Duplicate or Delay"
	case k.OnDatagram() && v.Connection != nil:
		return "needs a datagram, but the message is on a TCP connection; use BlackHole, Reset or Delay"
	case k == point.Reject:
		return v.Obstacle()
	case k == point.EndSession && !s.w.Host(v.Connection.Server).EndsSessions():
		return fmt.Sprintf("needs a ready-made server, such as one of simpostgres, but %q is none; use Truncate(0)", v.Connection.Server)
	}
	return ""
}

// begin begins the fault, and then calls release. The verdict is nil unless the call is waiting for it.
func (s *Scenario) begin(v *track.Visit, verdict *point.Verdict, release func()) {
	w, a := s.w, s.trigger.Action
	s.phase, s.latest = begun, w.points.Calls
	var (
		stopping []func()
		end      func()
	)
	if a.Kind == point.Delay && v.Connection == nil {
		a.Kind = point.Late
	}
	if s.misfit == "" && a.Kind != "" {
		w.Logf("scenario: %s %v", s.Fault, s.trigger.Place)
		w.points.Acted(&track.Act{Action: a, Site: v.Site})
		switch {
		case a.Kind == point.Inject:
			end = s.inject(release)
		case a.Kind == point.Apply:
			end = s.apply(v, verdict)
		case a.Kind.OnCall() || a.Kind.OnConnection():
			s.disrupt(v, verdict, a)
		default:
			stopping, end = s.interrupt()
		}
	}
	if a.Kind != point.Custom && a.Kind != point.Inject {
		release()
	}
	w.Go(func() { s.finish(release, stopping, end) })
}

// inject begins a custom fault with functions, and calls release. Its result, which may be nil, ends the fault.
func (s *Scenario) inject(release func()) (end func()) {
	host := cmp.Or(cmp.Or(s.trigger.Hosts...), s.trigger.Host)
	if !s.w.sw.Injects(point.ClassCustom, func() string { return s.Custom.HitHost(host) }, host) {
		release()
		return nil
	}
	return s.Custom.Start(host, release, func() {})
}

// apply is like inject, for a fault that a stand-in asks about.
func (s *Scenario) apply(v *track.Visit, verdict *point.Verdict) (end func()) {
	if !s.w.sw.Injects(point.ClassCustom, func() string { return s.Custom.HitRequest(&v.Visit) }, v.Host) {
		return nil
	}
	verdict.Applies = true
	if s.trigger.For == 0 {
		return nil
	}
	return s.Custom.Cover(s.trigger.Place)
}

// disrupt begins a fault on the call or the connection of a visit.
func (s *Scenario) disrupt(v *track.Visit, verdict *point.Verdict, a point.Action) {
	w, c := s.w, v.Connection
	injects := func(class sched.Class, clause string, hosts ...string) bool {
		return w.sw.Injects(class, func() string { return clause }, hosts...)
	}
	switch {
	case a.Kind == point.Fail:
		if injects(sched.ClassDisk, fmt.Sprintf("%s's disk failed a call with %s", v.Host, point.ErrorName(a.Err)), v.Host) {
			verdict.Err = a.Err
			verdict.Partial = true
			if v.Call.Excludes(verdict.Err) {
				w.Note("the scenario's call needed no new block, so ext4 would not fail it with ENOSPC")
			}
			w.Host(s.trigger.Host).Excuse(false)
		}
	case a.Kind == point.Reject:
		if injects(sched.ClassConnection, v.Rejected(a.SQL), c.Client, c.Server) {
			v.Reject(verdict, a.SQL)
		}
	case a.Kind == point.Drop:
		verdict.Drop = injects(sched.ClassNetwork, fmt.Sprintf("the datagram %q from %s was dropped", v.Subject, v.Host), v.Host)
	case a.Kind.OnDatagram():
		if injects(sched.ClassNetwork, chaos.Diverted(v, a), v.Host) {
			chaos.Divert(w.net, verdict, a, fmt.Sprint("scenario: datagram ", w.points.Calls))
		}
	case a.Kind != point.EndSession || injects(sched.ClassConnection, fmt.Sprintf("a %v was ended by the server", c), c.Client, c.Server):
		a.Keep = min(a.Keep, v.Size-1)
		chaos.Disrupt(w.net, w.Host(c.Server), c, v.Client, a)
	}
}

// interrupt begins a fault on hosts. It returns the waits for those that are stopping, and what ends
// the fault.
func (s *Scenario) interrupt() (stopping []func(), end func()) {
	kind := s.trigger.Kind
	hosts := slices.DeleteFunc(s.w.Hosts(), func(h chaos.Host) bool { return !s.hits(h) })
	if kind == point.Partition {
		return nil, s.partition()
	} else if kind != point.Custom {
		for _, h := range hosts {
			if await := s.w.Interrupt(h, kind); await != nil {
				stopping = append(stopping, await)
			}
		}
	}
	return stopping, func() {
		for _, h := range hosts {
			s.w.Restore(h, kind)
		}
	}
}

// hits reports whether a fault on hosts applies to h.
func (s *Scenario) hits(h chaos.Host) bool {
	t := &s.trigger
	return slices.Contains(t.Hosts, h.String()) || len(t.Hosts) == 0 && h.String() == t.Host
}

// partition separates the scenario's hosts from its others, and returns what reconnects them.
func (s *Scenario) partition() (end func()) {
	var near, far []string
	for _, h := range s.w.Hosts() {
		if s.hits(h) {
			near = append(near, h.String())
		} else if len(s.Others) == 0 || slices.Contains(s.Others, h.String()) {
			far = append(far, h.String())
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
func (s *Scenario) finish(release func(), stopping []func(), end func()) {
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
		s.Do()
	}
	for _, await := range stopping {
		await()
	}
	if step.For > 0 {
		if time.Sleep(step.For); end != nil { //dst:ignore wallclock virtual: it runs in a world
			inKernel(end)
		}
	}
}

// patience is how long Wait waits for a point, in virtual time.
const patience = 10 * time.Minute

// Wait implements dst.Scenario.Wait. It returns the failure if a point is not reached.
func (s *Scenario) Wait() *event.Failure {
	if s.previous != nil {
		if f := s.previous.Wait(); f != nil {
			return f
		}
	}
	select {
	case <-s.over:
	case <-time.After(patience): //dst:ignore wallclock virtual: it runs in a world
		if f, reached := s.verdict(); !reached {
			return f
		}
		<-s.over
	}
	s.w.AwaitRecovery()
	return nil
}

// verdict returns a failure if the scenario's fault has not happened. A rerun that leaves out
// operations or faults need not reach the point.
func (s *Scenario) verdict() (f *event.Failure, reached bool) {
	sched.Enter()
	defer sched.Leave()
	f = &event.Failure{Kind: event.ToolError, Place: s.place}
	switch t, how := &s.trigger, s.w.request; {
	case s.misfit != "":
		f.Message = fmt.Sprintf("%v: %s at the point %v %s", s.place, s.Fault, t.Place, s.misfit)
	case s.phase == begun || how.Plan != nil || how.Change != (trial.Change{}):
		return nil, s.phase != awaiting
	case len(s.w.out.SetAside) > 0: // it may be the reason, and no pattern sets a ToolError aside
		return nil, s.phase != awaiting
	case s.phase == due:
		f.Message = fmt.Sprintf("%v: the body returned before the fault at the point %v began; call the scenario's Wait", s.place, t.Place)
	case t.Seen > 0:
		f.Message = fmt.Sprintf("%v: the scenario's point %v was reached %s, but Nth is %d", s.place, t.Place, text.Count(t.Seen, "time"), t.Nth)
	default:
		f.Message = fmt.Sprintf("%v: the scenario's point %v was never reached", s.place, t.Place)
		f.Detail = s.w.pointsOf(t.Host)
	}
	return f, s.phase != awaiting
}
