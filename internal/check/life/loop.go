package life

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/event"
)

// A crash loop makes the hosts that depend on it exit too, and it is chance whose excuse ends first.
// The connections that processes have dialed show where the loop began.

const shortestLoop = 2 // failures in a row that a report calls a crash loop

// Dialed notes that the process has tried to connect to a service.
func (p *Process) Dialed(v *Service) {
	if v != p.service && !slices.Contains(p.dialed, v) {
		p.dialed = append(p.dialed, v)
	}
}

// countFailure is called when the process ends.
func (p *Process) countFailure(e Ending, c Circumstances) {
	v := p.service
	if e.ByItself() && e.Failed() && c.Asked == Nothing {
		p.failures = 1
		if v.ended != nil && !p.stayedUp(0) {
			p.failures += v.ended.failures
		}
	}
	v.ended = p
}

// loopExit returns the latest process that has ended if the service is in a crash loop, or else nil.
func (v *Service) loopExit() *Process {
	recovered := v.process.End == nil && (v.process.main == NoMain || v.process.stayedUp(0))
	if v.ended == nil || v.ended.failures < shortestLoop || recovered {
		return nil
	}
	return v.ended
}

// loops returns the latest exit of each crash loop that the process depends on, also through other hosts.
func (p *Process) loops() []*Process {
	reached := []*Process{p}
	for i := 0; i < len(reached); i++ {
		for _, v := range reached[i].dialed {
			if q := cmp.Or(v.loopExit(), v.process); !slices.Contains(reached, q) {
				reached = append(reached, q)
			}
		}
	}
	return slices.DeleteFunc(reached[1:], func(q *Process) bool { return q != q.service.loopExit() })
}

// culprit returns the first of the process's loops that depends on no other, or nil.
func (p *Process) culprit() *Process {
	for _, q := range p.loops() {
		if len(q.loops()) == 0 {
			return q
		}
	}
	return nil
}

// Blame returns a line about the crash loop behind an ending that fails the seed, or "".
func (p *Process) Blame() string {
	if p.Verdict.Seed < Unexpected {
		return ""
	}
	q := p.culprit()
	if q == nil {
		return ""
	}
	return fmt.Sprintf("host %s exited while host %s was in a crash loop", p.service.host, q.service.host)
}

// addLoop adds the failure for an exit in a crash loop, in place of the later ones with its message.
func (r *report) addLoop(failures []event.Failure) []event.Failure {
	loop := r.failure()
	loop.Detail = r.history() + r.process.output.Tail
	i := slices.IndexFunc(failures, func(f event.Failure) bool { return f.Message == loop.Message })
	switch {
	case i < 0:
		return append(failures, loop)
	case loop.At < failures[i].At:
		failures[i] = loop
	}
	return failures
}
