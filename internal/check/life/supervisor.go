package life

import (
	"slices"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/event"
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
	warmUpTime = 30 * time.Second // for which a server may refuse work after a fault, or after it starts to listen
	listenTime = time.Minute      // for which Faults.Wait expects a server to listen again

	// recoveryTime bounds how long after a fault one host's recovery excuses another's exit. Without
	// it, two crash loops would excuse each other forever.
	recoveryTime = 2 * time.Minute

	// Patience is how long Faults.Wait waits for all hosts. It outlasts every excuse by recovery.
	Patience = 2*recoveryTime + listenTime

	loopLength = 5 // failures in a row that make a crash loop
)

// A World is what a [Supervisor] observes.
type World interface {
	Elapsed() time.Duration
	Faulty() bool    // a fault of Chaos, the network or a disk is in effect
	Hiccups() uint64 // grows with each [Hiccup]
}

// A Machine is what a [Supervisor] observes of a host.
type Machine interface {
	Paused() bool
	Pauses() hook.Pauses                   // of the latest boot
	Listened() (at time.Duration, ok bool) // when the latest boot first listened on a port
}

// A Supervisor tracks what the processes of one world live through. It changes nothing in the world.
// Like everything in this package, it is used in kernel context.
type Supervisor struct {
	World     World
	services  []*Service
	troubled  []*Service    // those that were ever paused, signaled, stopped or restarted
	reports   []*report     // on endings that the test has not examined
	healed    time.Duration // when Chaos last ended
	deadline  time.Duration // until when recovering hosts excuse exits
	aftermath time.Duration // until when the processes that lived through a fault count as recovering
	watched   time.Duration // see Watch

	Excuses
	failedLate []string   // see Exits
	unexposed  []*Process // that have failed without having lived through anything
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

	onBadDisk bool // a fault of its disk allowed the latest process to end
}

// A Process is one boot of a service.
type Process struct {
	Began    bool     // its packages are initialized
	Opened   bool     // the library of Embed is ready
	Stopping bool     // it has the grace period of Host.Stop
	Exposure Exposure // at most Fault: see BadDisk
	End      *Ending  // nil while it is alive
	Verdict  Verdict  // on End

	// These serve the check Stops.
	Overdue func() // if set, called before the kill at the end of the grace period
	OnEnd   func() // if set, called when the process ends, while its goroutines still exist

	// OnGiveUp, if set, is called with the stack of a call of http.Server.Shutdown that times out.
	OnGiveUp func([]event.Frame)

	service      *Service
	main         Main
	booted       time.Duration
	hiccups      uint64           // of the world, when the process last observed them
	exposedAt    time.Duration    // when its Exposure was last renewed
	disconnected bool             // a fault may have broken one of its connections
	recovering   bool             // it follows an outage, and the world has not settled since
	signals      []syscall.Signal // that the test has sent
	askedUntil   time.Duration    // when the last request to terminate expires
	outage       bool             // it was ended from outside, which is a fault until the next boot
	diskFailed   *time.Duration   // when its disk last did, or nil
	diskRotted   bool
	dialed       []*Service // see Dialed

	// These are set when it ends.
	output   Output
	report   *report
	failures int        // of its service in a row, up to this one; 0 if it has not failed by itself
	replica  string     // the first host with its main
	awaited  []*Service // see precedes
	expected bool       // the test has examined its end
}

// Add returns the service of a new host.
func (s *Supervisor) Add(host string, m Machine) *Service {
	v := &Service{sup: s, host: host, machine: m}
	s.services = append(s.services, v)
	return v
}

// Boot returns the service's next process. The machine has just booted.
func (v *Service) Boot(main Main) *Process {
	s, last := v.sup, v.process
	p := &Process{service: v, main: main, booted: s.World.Elapsed(), hiccups: s.World.Hiccups()}
	v.process = p
	p.recovering = last != nil && (last.outage || last.Restarting() && !v.job)
	if p.recovering && last.outage {
		s.extend()
	}
	if main != NoMain {
		p.observe()
	}
	return p
}

// Repurpose notes that the host has another main, which need not be a server.
func (v *Service) Repurpose() { v.server, v.unstable = false, false }

// observe raises the process's exposure to the present state of the world.
func (p *Process) observe() {
	s := p.service.sup
	faulty := s.World.Faulty()
	if faulty {
		s.Aftermath()
	}
	for _, other := range s.troubled {
		switch q := other.process; {
		case q == p:
		case q.disrupted():
			faulty = true
		case q.stillRecovering():
			p.expose(Recovery)
		}
	}
	p.observeHiccups()
	if s.World.Elapsed() < s.aftermath && slices.ContainsFunc(s.services, p.survivor) {
		p.expose(Recovery)
	}
	if faulty {
		p.expose(Fault)
		s.extend()
	}
}

func (p *Process) observeHiccups() {
	count := p.service.sup.World.Hiccups()
	if count > p.hiccups {
		p.hiccups = count
		p.expose(Hiccup)
	}
}

// survivor reports whether another service has a process that has lived through a fault. It may be
// recovering without a restart, as a cluster does during an election.
func (p *Process) survivor(other *Service) bool {
	q := other.process
	return q != p && q.End == nil && q.Exposure >= Fault && (q.main != NoMain || other.listened())
}

func (p *Process) expose(e Exposure) {
	p.Exposure = max(p.Exposure, e)
	p.exposedAt = max(p.exposedAt, p.service.sup.World.Elapsed())
}

// extend lets recovering hosts excuse exits for the next recoveryTime.
func (s *Supervisor) extend() { s.deadline = s.World.Elapsed() + recoveryTime }

// Fault notes that a fault begins. A setting, such as a disk's latency, concerns only processes that
// have begun to run: for the others it is a part of their surroundings.
func (s *Supervisor) Fault(setting bool) {
	s.Aftermath()
	s.exposeAll(setting)
}

// Aftermath notes that a fault has been in effect until now.
func (s *Supervisor) Aftermath() { s.aftermath = s.World.Elapsed() + warmUpTime }

func (s *Supervisor) exposeAll(setting bool) {
	for _, v := range s.services {
		if p := v.process; p.End == nil && (p.Began || !setting) {
			p.expose(Fault)
		}
	}
}

// Disrupt notes that the test or Chaos pauses or stops the process, which is a fault for all hosts.
func (p *Process) Disrupt() {
	if v := p.service; p.main != NoMain || v.server || v.listened() {
		v.track()
		v.sup.exposeAll(false)
	}
}

func (v *Service) track() {
	if !slices.Contains(v.sup.troubled, v) {
		v.sup.troubled = append(v.sup.troubled, v)
	}
}

// DiskFault notes that the process's disk is faulty at this moment.
func (p *Process) DiskFault(rots bool) {
	p.expose(Fault)
	p.diskFailed, p.diskRotted = new(p.service.sup.World.Elapsed()), p.diskRotted || rots
}

// BadDisk reports whether a past fault of its disk still allows the process to stop. Rot does not
// expire, since the process may read the damaged data at any time.
func (p *Process) BadDisk() bool {
	v := p.service
	return p.diskRotted || p.diskFailed != nil && v.machine.Pauses().Running(*p.diskFailed, v.sup.World.Elapsed()) <= diskTime
}

// Healed notes that Chaos has ended.
func (s *Supervisor) Healed() { s.healed = s.World.Elapsed() }

// Signal notes that the test sends the process a signal.
func (p *Process) Signal(sig syscall.Signal) {
	if !slices.Contains(p.signals, sig) {
		p.signals = append(p.signals, sig)
	}
	if sig == syscall.SIGTERM || sig == syscall.SIGINT || sig == syscall.SIGQUIT {
		p.service.track()
		p.askedUntil = p.service.sup.World.Elapsed() + signalTime
	}
}

// Circumstances adds what is known about the process to c, for an ending at this moment. On entry,
// c.Serving says only whether a workload is in progress, and c.Exposure whether the disk is bad.
func (p *Process) Circumstances(e Ending, c Circumstances) Circumstances {
	v := p.service
	if e.ByItself() && e.Failed() {
		p.observe()
	}
	c.Main, c.Policy, c.Starting = p.main, v.Policy, !p.Began
	c.Expired = p.expired()
	if !c.Expired {
		c.Exposure = max(c.Exposure, p.Exposure)
	}
	c.Looping = v.streak+1 >= loopLength && !p.stayedUp(0)
	comingBack := c.Chaos == Ended && p.recovering && v.server && !p.stayedUp(0)
	c.Serving = c.Serving && (v.server || v.listened()) || comingBack
	starting := !v.listened() && p.age() <= excuseTime
	if c.Chaos >= Bystander && e.Failed() && starting && slices.ContainsFunc(v.sup.services, p.precedes) {
		c.Exposure = max(c.Exposure, Recovery)
	}
	switch {
	case p.Stopping:
		c.Asked = Stop
	case v.sup.World.Elapsed() < p.askedUntil || e.Signal != 0 && slices.Contains(p.signals, e.Signal):
		c.Asked = Signal
	}
	return c
}

// precedes reports whether the process booted before another service had started to listen. Under
// Chaos, hosts start in any order, as they do in a deployment.
func (p *Process) precedes(other *Service) bool {
	at, ok := other.machine.Listened()
	q := other.process
	return q != p && q.main != NoMain && q.End == nil && (!ok || at > p.booted)
}

// Finish records the end of the process, and lets the other processes see it.
func (p *Process) Finish(e Ending, c Circumstances) {
	v, s := p.service, p.service.sup
	if p.OnEnd != nil {
		p.OnEnd()
	}
	if e.ByItself() && e.Failed() && p.age() > excuseTime {
		s.failedLate = append(s.failedLate, v.host)
	}
	p.noteUnexposed(e, c)
	p.countFailure(e, c)
	if !slices.ContainsFunc(s.troubled, func(v *Service) bool { return v.process.unsettled() }) {
		for _, v := range s.troubled {
			v.process.recovering = false
		}
		if lastFault := s.aftermath - warmUpTime; s.World.Elapsed() >= lastFault+stableTime {
			s.aftermath = 0
		}
	}
	if p.stayedUp(0) {
		v.streak = 0
	}
	p.End, p.Verdict = &e, Judge(e, c)
	v.server = v.server || v.listened()
	v.unstable = v.unstable || e.ByItself() && e.Failed()
	succeeded := e.ByItself() && !e.Failed() && !c.ZeroIsFailure
	v.job = p.Restarting() && succeeded && c.Asked == Nothing
	if p.Restarting() {
		v.streak++
		v.track()
	}
	switch {
	case !e.ByItself() || c.Asked != Nothing:
		if p.outage = e.Cause != Replaced && (p.main != NoMain || v.server); p.outage {
			p.Disrupt()
		}
	case p.Restarting() && !v.job:
		if c.Exposure != Recovery {
			s.extend()
		}
		if c.Exposure == Fault && c.Chaos == NoChaos { // the end of a scripted fault goes unreported
			s.Aftermath()
		}
		for _, other := range s.services {
			if q := other.process; q.End == nil && p.stillRecovering() {
				q.expose(Recovery)
			}
		}
	}
}

// Backoff returns how long the service waits before it restarts.
func (v *Service) Backoff() time.Duration {
	return min(firstBackoff<<min(v.streak-1, 10), maxBackoff)
}

// looping reports whether the service keeps failing soon after it starts. A new main that has not
// failed is in no loop, although the streak continues: Host.Boot may have passed the same main again.
func (v *Service) looping() bool {
	if v.streak < loopLength || v.job || !v.unstable {
		return false
	}
	p := v.process
	if p.Restarting() {
		return true
	}
	serves := v.listened() || p.Opened
	return p.End == nil && !serves && !p.stayedUp(0)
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

// silent reports whether a service that has listened before has yet to do so again.
func (v *Service) silent() bool { return v.server && !v.listened() }

func (p *Process) age() time.Duration { return p.service.sup.World.Elapsed() - p.booted }

// uptime returns for how long the process has run and, if it is a server, listened.
func (p *Process) uptime() time.Duration {
	if at, ok := p.service.machine.Listened(); ok {
		return p.service.sup.World.Elapsed() - at
	} else if p.service.server {
		return 0
	}
	return p.age()
}

// stayedUp reports whether the process has been up for stableTime after the given time.
func (p *Process) stayedUp(after time.Duration) bool {
	return min(p.uptime(), p.service.sup.World.Elapsed()-after) >= stableTime
}

// disrupted reports whether the test or Chaos keeps the process from working.
func (p *Process) disrupted() bool {
	asked := p.Stopping || p.service.sup.World.Elapsed() < p.askedUntil
	return p.outage || p.End == nil && (asked || p.service.machine.Paused())
}

// stillRecovering reports whether the state of the process excuses the exit of another.
func (p *Process) stillRecovering() bool {
	s := p.service.sup
	if s.World.Elapsed() >= s.deadline || p.service.job {
		return false
	}
	return p.Restarting() || p.End == nil && p.recovering && p.uptime() < warmUpTime
}

// unsettled reports whether the process is part of a recovery that may not be over.
func (p *Process) unsettled() bool {
	return p.outage || !p.service.job && (p.Restarting() || p.End == nil && p.recovering && !p.stayedUp(0))
}
