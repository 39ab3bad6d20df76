package life

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event"
)

// A report is the failure or notice for an ending. It counts when the run is over, unless the test
// has examined that ending.
type report struct {
	event.Failure
	process *Process
	boot    int     // see Subject
	culprit *report // on a crash loop that fails the seed along with this ending, or nil
	polled  bool    // Host.Running makes up for it
	retried bool    // a later boot that reaches main makes up for it
	expired bool    // it fails the seed only because its excuse is too old
	excused bool    // it would fail the seed in a healthy world

	notice notice.Notice // if the ending does not fail the seed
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

// Report records the failure or notice that the verdict of a finished process calls for, if any.
// Saved failures are recognized by the wording of their messages.
func (p *Process) Report(who Subject, c Circumstances) {
	s, host := p.service.sup, p.service.host
	r := &report{Failure: event.Failure{Kind: event.EarlyExit, Host: host, ReplicaOf: who.ReplicaOf}, process: p, boot: who.Boot}
	r.At = s.World.Elapsed()
	r.Logged = who.Logged
	p.report = r
	p.replica = cmp.Or(who.ReplicaOf, host)
	p.service.onBadDisk = c.Exposure == BadDisk
	if p.Verdict.Seed == Continues && p.blamesOldRot(c) {
		r.notice = notice.ExitAfterRot.With(notice.Host(host))
		s.reports = append(s.reports, r)
	}
	main, reason := "main of", "main returned"
	if who.Program != "" {
		main = "program " + who.Program + " on"
	}
	if p.End.Cause != Returned {
		reason = Status(p.End.Code, p.End.Signal)
	}
	r.Message = fmt.Sprintf("%s host %s failed (%s)", main, host, reason)
	switch {
	case p.Verdict.Seed == Continues || p.Verdict.Seed == Fails:
		return
	case p.Verdict.Seed == Unexpected:
		r.explain(who, c, reason)
		// Whatever excuses the exit of this process may excuse the loop too.
		if q := p.culprit(); q != nil && c.Exposure < Recovery && !q.service.onBadDisk {
			r.culprit = q.report
		}
	case !p.End.Failed():
		r.notice = notice.StoppedServing.With(notice.Host(host), reason)
	case p.Restarting():
		r.notice = notice.ExitRestarted.With(main, notice.Host(host), reason)
		r.excused = c.Policy == OnFailure
	case c.Late:
		r.notice = notice.ExitAfterBody.With(main, notice.Host(host), reason)
	default:
		r.notice = notice.ExitStayedDown.With(main, notice.Host(host), reason)
		r.retried = true
	}
	s.reports = append(s.reports, r)
}

// explain words the failure for an unexpected ending.
func (r *report) explain(who Subject, c Circumstances, reason string) {
	switch {
	case c.Starting:
		r.Message = fmt.Sprintf("%s never ran: host %s ended during package initialization (%s)", cmp.Or(who.Task, "main"), r.Host, reason)
		if r.retried = who.Task == ""; who.Program == "" {
			r.Detail = "Every host initializes all packages of the test binary, with its own environment (Host.Env) and disk.\n" +
				"With dst.Main, a host initializes only those of its program.\n"
		}
	case who.Task != "" && c.Task == Unstarted:
		r.Message = fmt.Sprintf("%s never ran: host %s ended (%s)", who.Task, r.Host, reason)
		r.polled = who.Awaited && !r.process.End.Failed()
	case who.Task != "":
		r.Message = fmt.Sprintf("%s did not finish: host %s ended (%s)", who.Task, r.Host, reason)
	default:
		r.Detail = r.history()
		if c.Policy == Never {
			r.Detail += "With RestartNever, no fault excuses an exit.\n"
		}
		if c.Expired && c.Policy == OnFailure {
			r.Detail += fmt.Sprintf("A fault excuses an exit for %v, and the last one was longer ago.\n", excuseTime)
			r.retried = !c.supervised()
			r.expired = true
		}
	}
	r.Detail += "If the process is meant to end here, check Host.Err afterwards.\n"
}

// history returns a line about the ending, and the failures that led up to it.
func (r *report) history() string {
	line := fmt.Sprintf("Boot %d ended at %.6fs.", r.boot, r.At.Seconds())
	if n := r.process.failures; n >= shortestLoop {
		line += fmt.Sprintf(" The host is in a crash loop: it has failed %d times in a row without staying up in between.", n)
	}
	return line + "\n"
}

// An Output is the end of what a host has written.
type Output struct {
	Line  string // that identifies an exit, usually the last
	Words string // see [cause.LastWords]
	Quote string // the message that explains an exit
	Tail  string // the last few lines, if there are several

	Clause       string // has Quote, for a failure's message
	FormerClause string // as earlier releases worded it, or "" if they did not differ
}

// AddTo adds the output to a failure.
func (out Output) AddTo(f *event.Failure) {
	if out.FormerClause != "" {
		f.Former = cmp.Or(f.Former, f.Message) + out.FormerClause
	}
	f.Message += out.Clause
	f.Detail += out.Tail
}

// Quote adds the process's last output to its report.
func (p *Process) Quote(out Output) { p.output = out }

func (r *report) failure() event.Failure {
	f := r.Failure
	r.process.output.AddTo(&f)
	return f
}

// withOutput adds the process's last output to a notice.
func (p *Process) withOutput(n notice.Notice) notice.Notice {
	if p.output.Quote == "" {
		return n
	}
	return n.Detailed("last output: " + p.output.Quote)
}

// Examined notes that the test knows how the process ended.
func (p *Process) Examined() {
	p.expected = p.End != nil
	s := p.service.sup
	s.reports = slices.DeleteFunc(s.reports, func(r *report) bool { return r.process == p })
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
	return r.excused && slices.ContainsFunc(s.Inexcusable, r.process.exit().Like)
}

// Conclude returns the failures and notices of a run that is over. A failure has the time of its ending.
func (s *Supervisor) Conclude() (failures []event.Failure, notices []notice.Notice) {
	for _, r := range s.reports {
		switch {
		case r.process.Verdict.Seed == Unexpected:
			failures = append(failures, r.failure())
		case s.isInexcusable(r):
			r.Detail = "No fault excuses this exit, since it also happens in a run without faults.\n"
			failures = append(failures, r.failure())
		default:
			notices = append(notices, r.process.withOutput(r.notice))
		}
	}
	for _, r := range s.reports {
		if r.culprit != nil && !r.culprit.process.expected {
			failures = r.culprit.addLoop(failures)
		}
	}
	for _, v := range s.troubled {
		switch {
		case !v.looping():
		case v.onBadDisk:
			notices = append(notices, v.process.withOutput(notice.ExitOnBadDisk.With(notice.Host(v.host))))
		default:
			notices = append(notices, notice.CrashLoop.With(notice.Host(v.host)))
		}
	}
	return failures, notices
}
