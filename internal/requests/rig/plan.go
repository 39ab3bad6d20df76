package rig

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/httpcall"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/selfcheck"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/launch"
	"github.com/dstkit/dst/internal/world"
)

// A planRun is a world in which package selfcheck runs a plan.
type planRun struct {
	rig
	link    *link
	plan    *wire.Plan
	calls   []*selfcheck.Call
	lab     *selfcheck.Lab // nil until the service has started
	outcome wire.Outcome
}

// runPlan returns the outcome of a command with a plan. The world judges panics and exits as it does in a test.
func runPlan(l *link, c wire.Command, programs launch.Programs, main service.Program) *wire.Outcome {
	config := world.Config{NoQuirks: true}
	err := config.ResolveLimits()
	if err != nil {
		return &wire.Outcome{Err: err.Error()}
	}
	p := new(planRun)
	how := trial.Request{Input: evenInput}
	how.Starting = func(trial.Running) { *p = planRun{rig: newRig(c.Setup), link: l, plan: c.Plan} }
	how.Wrote = p.wrote
	end := world.Simulate(func(w *world.World) {
		err = p.start((*dst.World)(w), programs, main)
		if err == nil {
			p.run()
		}
	}, config, 1, how)
	if err == nil && len(end.Failures) > 0 {
		err = p.addFailure(end.Failures[0])
	}
	if err != nil {
		return &wire.Outcome{Err: err.Error(), Output: p.output}
	}
	p.outcome.Trials = p.lab.Tried
	return &p.outcome
}

func (p *planRun) run() {
	const trials = 48
	p.service.RestartPolicy(dst.RestartOnFailure).WaitTCP(p.setup.Ports[0].Number)
	for i, c := range p.plan.Calls {
		do := func(turn *selfcheck.Turn) selfcheck.Result { return p.call(turn, i) }
		p.calls = append(p.calls, &selfcheck.Call{Name: c.Title, IsRead: c.IsRead, NotAtomic: c.NotAtomic, Do: do})
	}
	callsOf := func(indexes []int) (calls []*selfcheck.Call) {
		for _, i := range indexes {
			calls = append(calls, p.calls[i])
		}
		return calls
	}
	plan := selfcheck.Plan{Before: callsOf(p.plan.Before), Disturbed: callsOf(p.plan.Disturbed), Reads: callsOf(p.plan.Reads)}
	server.Atomically(func() {
		p.lab = selfcheck.NewLab(selfcheck.Service{
			Host: (*world.Host)(p.service), Durable: p.plan.Durable, Harmless: p.plan.Harmless,
			Pause: wire.Pause, Trials: trials, Found: p.addWrongAnswer,
		})
		if len(plan.Disturbed) == 1 {
			p.lab.Fail(plan)
		} else {
			p.lab.Race(plan)
		}
	})
}

// An exchange is the value of a call's result.
type exchange struct {
	wire.Exchange
	cookies jar // that it has set
}

// call sends a request of the list, with the captures and the cookies of those before it.
func (p *planRun) call(turn *selfcheck.Turn, index int) (result selfcheck.Result) {
	binding := &wire.Binding{Index: index}
	var cookies jar
	for _, c := range p.calls {
		if earlier, ok := turn.Earlier(c.Name); ok {
			x := earlier.Value.(exchange)
			binding.Earlier = append(binding.Earlier, x.Exchange)
			cookies = append(cookies, x.cookies...)
		}
	}
	var req *wire.Request
	server.Atomically(func() { req = p.link.exchange(&wire.Outcome{Binding: binding}).Bound })
	if req == nil {
		turn.Skip("a capture")
	}
	sent := len(cookies)
	reply := p.fetch(*req, &cookies, func() {})
	resp := reply.Last
	if !p.plan.Calls[index].IsRead { // the page after a redirect is a call of its own, and may show later writes
		resp = reply.First
	}
	server.Atomically(func() {
		header := resp.Header.Clone()
		header.Del("Content-Length")
		result = selfcheck.ResultOf(httpcall.Response{Status: resp.Status, Body: resp.Body, Header: header}, errorOf(reply.Last))
		result.Value = exchange{wire.Exchange{Index: index, Request: *req, Response: reply.Last}, cookies[sent:]}
	})
	return result
}

func errorOf(resp wire.Response) error {
	switch {
	case resp.Status == 0:
		return errors.New("no response")
	case resp.OK() && !resp.ReportsError():
		return nil
	}
	return fmt.Errorf("%w: %.200s", errors.New(fmt.Sprint(resp.Status, " ", http.StatusText(resp.Status))), resp.Body)
}

func (p *planRun) addWrongAnswer(f selfcheck.Finding) {
	t := report.Trial{Kind: "race", Summary: f.Summary, Expected: f.Expected, Found: f.Found}
	if len(f.Disturbed) == 1 && f.Disturbed[0].Error == "" {
		t.Kind = "false-success"
	} else if len(f.Disturbed) == 1 {
		t.Kind = "partial-write"
	}
	if f.Path != "" {
		t.Subjects = []string{f.Path}
	}
	for _, m := range f.Disturbed {
		x, _ := m.Value.(exchange) // a call that hangs has none
		t.Requests = append(t.Requests, p.describe(slices.Index(p.calls, m.Call), x.Response.Status))
	}
	t.Steps = []report.TrialStep{{Label: f.Place.Func(), Stack: f.Stack, Note: "← " + f.Kind, Matters: true}}
	p.outcome.Findings = append(p.outcome.Findings, wire.Finding{
		Clause: f.Clause(), Place: f.Place, Point: f.Point, Stack: f.Stack, Request: slices.Index(p.calls, f.Disturbed[0].Call), Trial: t,
	})
}

func (p *planRun) describe(index, status int) report.TrialRequest {
	return report.TrialRequest{Title: p.plan.Calls[index].Title, Line: p.plan.Calls[index].Line, Status: status}
}

// addFailure adds a finding for a failure of the world, or returns an error if that is not the service's.
func (p *planRun) addFailure(f event.Failure) error {
	kind := map[event.FailureKind]string{event.Panic: "panic", event.EarlyExit: "exit", event.TimedOut: "hang", event.Runaway: "hang"}[f.Kind]
	if kind == "" || p.lab == nil {
		return errors.New(f.Message)
	}
	blamed, stack := p.plan.Disturbed[0], ownFrames(f.Stack)
	p.outcome.Findings = append(p.outcome.Findings, wire.Finding{
		Clause: text.FirstLine(f.Message), Place: event.Innermost(stack), Point: kind, Stack: stack, Request: blamed,
		Trial: report.Trial{Kind: kind, Summary: cmp.Or(p.lab.Doing(), "at the start"), Requests: []report.TrialRequest{p.describe(blamed, 0)}, Output: p.output},
	})
	return nil
}
