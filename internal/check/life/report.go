package life

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/event"
)

// A report is the failure for an abnormal ending. Whether it counts is known when the run is over.
type report struct {
	event.Failure
	process *Process
	boot    int  // see Subject
	quotes  bool // the failure ends with the last output
	polled  bool // Host.Running makes up for it
	retried bool // a later boot that reaches main makes up for it

	failedStop   bool
	needsControl bool // it is excused, unless a fault-free run has it too
}

// A Subject names a process in a report.
type Subject struct {
	Boot    int    // of its host, from 1
	Program string // the argument of dst.Main or dst.Command, or ""
	Task    string // the function of the test that was cut short, or ""
	Awaited bool   // by Host.Do
	Logged  int    // see [event.Failure.Logged]

	ReplicaOf string // the first host with the same main, if that is another one
}

// Report records the failure that the verdict of a finished process calls for, if any. That of the
// outcome Fails is the caller's.
func (p *Process) Report(who Subject, c Circumstances) {
	s, host := p.service.sup, p.service.host
	p.replica = cmp.Or(who.ReplicaOf, host)
	if p.Verdict.Seed != Excused && p.Verdict.Seed != Unexpected {
		return
	}
	r := &report{process: p, boot: who.Boot, failedStop: c.FailedStop}
	p.report = r
	if p.End.Failure != nil && who.Task == "" {
		r.Failure = *p.End.Failure
		r.quotes = p.End.Err == nil && r.Kind == event.EarlyExit
	} else {
		r.Failure = event.Failure{Kind: event.EarlyExit, Host: host}
		r.quotes = true
		r.describe(who, c)
	}
	r.ReplicaOf = who.ReplicaOf
	r.At = s.World.Elapsed()
	r.Logged = who.Logged

	// A fault-free run has no stop by Chaos or by the test, and starts a server only once.
	failsToRestart := c.Starting && p.service.server
	needsFault := c.BadDisk || c.FailedStop || failsToRestart
	r.needsControl = p.Verdict.Seed == Excused && !needsFault && c.Policy == OnFailure
	s.reports = append(s.reports, r)
}

// describe words the failure for an exit.
func (r *report) describe(who Subject, c Circumstances) {
	end := r.process.End
	subject := "main of host " + r.Host
	if who.Program != "" {
		subject = "program " + who.Program + " on host " + r.Host
	} else if c.Main == NoMain {
		subject = "host " + r.Host
	}
	reason := "main returned"
	if end.Cause != Returned {
		reason = Status(end.Code, end.Signal)
	}
	r.Text = reason
	switch {
	case c.Initializing && r.process.Verdict.Seed == Unexpected:
		r.Text += " during package initialization"
		r.Message = fmt.Sprintf("%s never ran: host %s ended during package initialization (%s)", cmp.Or(who.Task, "main"), r.Host, reason)
		if r.retried = who.Task == ""; who.Program == "" {
			r.Detail = "Every host initializes all packages of the test binary, with its own environment (Host.Env) and disk.\n" +
				"With dst.Main, a host initializes only those of its program.\n"
		}
	case who.Task != "" && c.Task == Unstarted:
		r.Message = fmt.Sprintf("%s never ran: host %s ended (%s)", who.Task, r.Host, reason)
		r.polled = who.Awaited && !end.Failed()
	case who.Task != "":
		r.Message = fmt.Sprintf("%s did not finish: host %s ended (%s)", who.Task, r.Host, reason)
	case end.Failed():
		r.Message = fmt.Sprintf("%s failed (%s)", subject, reason)
	default:
		r.Message = fmt.Sprintf("%s stopped serving while it was needed (%s)", subject, reason)
	}
	if c.Policy == Never {
		r.Detail += "With RestartNever, no fault excuses an exit.\n"
	}
}

// history returns a line about the ending, and the failures that led up to it.
func (r *report) history() string {
	const shortestLoop = 2
	line := fmt.Sprintf("Boot %d ended at %.6fs.", r.boot, r.At.Seconds())
	if n := r.process.failures; n >= shortestLoop {
		line += fmt.Sprintf(" The host is in a crash loop: it has failed %d times in a row without staying up in between.", n)
	}
	return line + "\n"
}

// An Output is the end of what a host has written.
type Output struct {
	Line   string // usually the last
	Reason string // the message that explains an exit
	Tail   string // the last few lines, if there are several

	Clause string // quotes the message that explains an exit, for a failure's message
}

// AddTo adds the output to a failure.
func (out Output) AddTo(f *event.Failure) {
	f.Message += out.Clause
	if out.Reason != "" && f.Kind == event.EarlyExit {
		f.Text += ": " + out.Reason
	}
	f.Detail += out.Tail
}

// Quote adds the process's last output to its report.
func (p *Process) Quote(out Output) { p.output = out }

func (r *report) failure() event.Failure {
	f := r.Failure
	out := r.process.output
	if end := r.process.End; end.Cause != Exited || end.Code == 0 { // it had no error to report, so its last line is chance
		out.Reason = ""
	}
	if r.quotes {
		out.AddTo(&f)
	}
	return f
}

// Examined notes that the test knows how the process ended.
func (p *Process) Examined() {
	p.expected = p.End != nil
	s := p.service.sup
	s.reports = slices.DeleteFunc(s.reports, func(r *report) bool { return r.process == p && r.Kind != event.Panic })
}

// Polled notes that the test knows whether the process has ended, but not how.
func (p *Process) Polled() {
	if s := p.service.sup; p.End != nil {
		s.reports = slices.DeleteFunc(s.reports, func(r *report) bool { return r.process == p && r.polled })
	}
}

// ReachedMain notes that a process of the service has called its main function.
func (v *Service) ReachedMain() {
	v.sup.reports = slices.DeleteFunc(v.sup.reports, func(r *report) bool { return r.process.service == v && r.retried })
}

// HasFailure reports whether an ending fails the seed, unless the test goes on to examine it.
func (s *Supervisor) HasFailure() bool {
	fails := func(r *report) bool { return r.process.Verdict.Seed == Unexpected || s.isInexcusable(r) }
	return slices.ContainsFunc(s.reports, fails)
}

func (s *Supervisor) isInexcusable(r *report) bool {
	return r.needsControl && slices.ContainsFunc(s.Inexcusable, r.process.exit().Like)
}

// Conclude returns the failures of a run that is over. Each has the time of its ending.
func (s *Supervisor) Conclude() (failures []event.Failure) {
	for _, r := range s.reports {
		var reason string
		switch p := r.process; {
		case p.Verdict.Seed == Unexpected && r.failedStop:
			reason = "No fault excuses this stop. A test that does not need clean stops uses dst.AllChecks &^ dst.Stops.\n"
		case p.Verdict.Seed == Unexpected:
			reason = "No fault excuses this exit. If the process is meant to end here, check Host.Err afterwards.\n"
		case s.isInexcusable(r):
			reason = "No fault excuses this exit, since it also happens in a run without faults.\n"
		case p.End.Cause == Panicked && !p.onBadDisk && !p.service.isServer():
			reason = "A fault excuses a panic only in a server that is starting, and this host has never listened.\n"
		default:
			continue
		}
		f := r.failure()
		f.Detail = r.history() + reason + f.Detail
		failures = append(failures, f)
	}
	return failures
}
