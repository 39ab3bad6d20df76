package life

import (
	"slices"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/witness"
	"github.com/dstkit/dst/simnet"
)

// All of these are virtual time.
const (
	firstBackoff = 100 * time.Millisecond
	maxBackoff   = 5 * time.Second

	// A process has stayed up once it has run for stableTime. A function that has never exited needs
	// only functionTime, so that most tests without programs do not pay for idle time.
	stableTime   = 10 * time.Second
	functionTime = time.Second

	diskTime   = 30 * time.Second // within which a process may stop because its disk has failed
	signalTime = 30 * time.Second // within which an exit answers SIGTERM, SIGINT or SIGQUIT

	// recoveryTime is how long a host may still fail requests after its trouble, as in an election or a
	// replay of its log. The kernel cannot see that. It matters only to processes that boot in this time.
	recoveryTime = time.Minute

	// Patience is how long a process may take to come back.
	Patience = 5 * time.Minute

	loopLength = 5 // failures in a row that make a crash loop
)

// A World is what a [Supervisor] observes.
type World interface {
	Elapsed() time.Duration
	Faulty() bool             // a custom fault, or one of the network, is in effect
	Damaged(host string) bool // a fault of the host's disk is in effect, or the disk has rotted
}

// A Machine is what a [Supervisor] observes of a host.
type Machine interface {
	Paused() bool
	Pauses() witness.Pauses                // of the latest boot
	Listened() (at time.Duration, ok bool) // when the latest boot first listened on a port
	Stack() *simnet.Stack
}

// A Supervisor tracks what the processes of one world live through. It changes nothing in the world.
// Like everything in this package, it is used in kernel context.
type Supervisor struct {
	World       World
	Inexcusable []Exit // that a fault-free run has had

	services   []*Service
	byHost     map[string]*Service
	faults     []Fault
	reports    []*report     // on endings that the test has not examined
	unprovoked []*Process    // that have failed without an excuse
	healed     time.Duration // when Chaos last ended
}

// A Service is what a host keeps from one boot to the next.
type Service struct {
	Policy Policy

	sup      *Supervisor
	host     string
	machine  Machine
	process  *Process // the latest
	ended    *Process // the latest that has ended, or nil
	server   bool     // an earlier process has listened
	unstable bool     // an earlier process has failed by itself
	job      bool     // the previous process ended successfully, and was restarted
	streak   int      // processes in a row that were restarted before they had stayed up

	dependencies []*Service // of the earlier processes
	excused      *Process   // the latest whose ending was excused, until another one has stayed up; or nil
	givenUp      bool       // it has not come back, which has failed the seed
}

// A Process is one boot of a service.
type Process struct {
	Began    bool    // its packages are initialized
	Stopping bool    // it has the grace period of Host.Stop
	End      *Ending // nil while it is alive
	Verdict  Verdict // on End

	// These describe the latest request to terminate.
	StopSignal syscall.Signal // or 0
	StopBegan  time.Duration
	Shutdowns  []*Shutdown // since then

	service    *Service
	main       Main
	booted     time.Duration
	follows    bool             // an earlier process of the host has run
	recovering bool             // it follows an outage or a failure
	signals    []syscall.Signal // that the test has sent
	outage     bool             // it was ended from outside, which is a fault until the next boot
	diskFailed *time.Duration   // when its disk last did, or nil
	diskRotted bool

	// These are set when it ends.
	output    Output
	report    *report
	failures  int    // of its service in a row, up to this one
	replica   string // the first host with its main
	expected  bool   // the test has examined its end
	onBadDisk bool   // a fault of its disk allowed it to end
}

// A Shutdown is a call of http.Server.Shutdown.
type Shutdown struct {
	Call     event.Frame
	Busy     func() bool // reports whether a client's request is still running
	TimedOut bool
	GaveUp   bool // it was busy then, and not for lack of a network
}

// Add returns the service of a new host.
func (s *Supervisor) Add(host string, m Machine) *Service {
	v := &Service{sup: s, host: host, machine: m}
	s.services = append(s.services, v)
	if s.byHost == nil {
		s.byHost = map[string]*Service{}
	}
	s.byHost[host] = v
	return v
}

// Boot returns the service's next process. The machine has just booted.
func (v *Service) Boot(main Main) *Process {
	v.sup.Observe()
	p := &Process{service: v, main: main, booted: v.sup.World.Elapsed()}
	if last := v.process; last != nil {
		p.follows = last.follows || last.End.Cause != Replaced && (last.main != NoMain || v.server)
		p.recovering = last.outage || last.Restarting() && !v.job
	}
	v.process = p
	return p
}

// Repurpose notes that the host has another main, which need not be a server.
func (v *Service) Repurpose() {
	v.server = false
	v.unstable = false
	v.excused = nil
}

// Healed notes that Chaos has ended.
func (s *Supervisor) Healed() { s.healed = s.World.Elapsed() }

// Stop notes that the process gets a signal that asks it to terminate.
func (p *Process) Stop(sig syscall.Signal) {
	p.StopSignal = sig
	p.StopBegan = p.service.sup.World.Elapsed()
}

// Signal notes that the test sends the process a signal.
func (p *Process) Signal(sig syscall.Signal) {
	if !slices.Contains(p.signals, sig) {
		p.signals = append(p.signals, sig)
	}
	if sig == syscall.SIGTERM || sig == syscall.SIGINT || sig == syscall.SIGQUIT {
		p.Stop(sig)
	}
}

// Terminating reports whether the process is answering a request to terminate.
func (p *Process) Terminating() bool {
	return p.Stopping || p.StopSignal != 0 && p.service.sup.World.Elapsed() < p.StopBegan+signalTime
}

// Circumstances adds what is known about the process to c, for an ending at this moment. On entry,
// c.Needed says only whether a workload or Chaos is under way.
func (p *Process) Circumstances(e Ending, c Circumstances) Circumstances {
	v := p.service
	v.sup.Observe()
	c.Main = p.main
	c.Policy = v.Policy
	c.Troubled = v.troubled(p.booted)
	c.Initializing = !p.Began
	c.Starting = !v.listened()
	c.Looping = v.streak+1 >= loopLength && !p.stayedUp(0)
	comingBack := c.UnderChaos && p.recovering && !p.stayedUp(0)
	c.Needed = !c.Late && (c.Needed && v.isServer() || comingBack && v.server)
	switch {
	case p.Stopping:
		c.Asked = Stop
	case p.Terminating() || e.Signal != 0 && slices.Contains(p.signals, e.Signal):
		c.Asked = Signal
	}
	return c
}

// Finish records the end of the process.
func (p *Process) Finish(e Ending, c Circumstances) {
	v, s := p.service, p.service.sup
	if p.stayedUp(0) {
		v.streak = 0
		v.excused = nil
	}
	p.End, p.Verdict = &e, Judge(e, c)
	p.onBadDisk = c.BadDisk
	failed := e.ByItself() && c.Asked == Nothing && (e.Failed() || p.Verdict.Seed != Continues)
	if failed {
		p.countFailure()
	}
	if failed && !c.Troubled && !c.BadDisk {
		s.unprovoked = append(s.unprovoked, p)
	}
	if failed && p.Verdict.Seed == Excused {
		v.excused = p
	}
	v.dependencies = v.needs()
	v.ended = p
	v.server = v.isServer()
	v.unstable = v.unstable || failed
	v.job = p.Restarting() && e.ByItself() && c.Asked == Nothing && !failed
	if p.Restarting() {
		v.streak++
	}
	isFromOutside := !e.ByItself() || c.Asked != Nothing
	p.outage = isFromOutside && e.Cause != Replaced && (p.main != NoMain || v.server)
}

func (p *Process) countFailure() {
	p.failures = 1
	if last := p.service.ended; last != nil && !p.stayedUp(0) {
		p.failures += last.failures
	}
}

// needs returns the services that any process of the host has depended on.
func (v *Service) needs() []*Service {
	list := slices.Clone(v.dependencies)
	for _, d := range v.machine.Stack().Dependencies() {
		if other := v.sup.byHost[d.Host]; other != nil && !slices.Contains(list, other) {
			list = append(list, other)
		}
	}
	return list
}

// Backoff returns how long the service waits before it restarts.
func (v *Service) Backoff() time.Duration {
	return min(firstBackoff<<min(v.streak-1, 10), maxBackoff)
}

// Booted returns the time at which the process started.
func (p *Process) Booted() time.Duration { return p.booted }

// Restarting reports whether the process has ended, and its service is about to restart.
func (p *Process) Restarting() bool { return p.Verdict.Host == Restart }

// Done reports whether the process has ended, and its host is to stay down when the world heals.
func (p *Process) Done() bool { return p.Verdict.Host == Done }

// KeepDown cancels the restart that is due. The process then counts as ended from outside.
func (p *Process) KeepDown() { p.outage, p.Verdict.Host = true, Down }

func (v *Service) listened() bool {
	_, ok := v.machine.Listened()
	return ok
}

func (v *Service) isServer() bool { return v.server || v.listened() }

// silent reports whether a service that has listened before has yet to do so again.
func (v *Service) silent() bool { return v.server && !v.listened() }

// servingSince returns from when the process has run and, if it is a server, listened. That is the
// present if it has yet to listen.
func (p *Process) servingSince() time.Duration {
	if at, ok := p.service.machine.Listened(); ok {
		return at
	}
	if p.service.server {
		return p.service.sup.World.Elapsed()
	}
	return p.booted
}

func (p *Process) age() time.Duration { return p.service.sup.World.Elapsed() - p.booted }

func (p *Process) uptime() time.Duration { return p.service.sup.World.Elapsed() - p.servingSince() }

// stayedUp reports whether the process has been up for stableTime after the given time.
func (p *Process) stayedUp(after time.Duration) bool {
	return min(p.uptime(), p.service.sup.World.Elapsed()-after) >= stableTime
}

// disrupted reports whether the test or Chaos keeps the process from working.
func (p *Process) disrupted() bool {
	return p.outage || p.End == nil && (p.Terminating() || p.service.machine.Paused())
}
