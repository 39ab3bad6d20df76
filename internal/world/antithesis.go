package world

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/check/antithesis"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
)

// assertions turns the output of the SDK into probes and failures.
type assertions struct {
	w          *World
	capture    *antithesis.Capture // of the body, or nil
	uncaptured error               // why it is nil
}

// handle handles a line of the SDK's output from h, or from the test body if h is nil. During
// the run it is called in kernel context.
func (as *assertions) handle(h *Host, line []byte) {
	w := as.w
	var record struct {
		Assert *antithesis.Assertion `json:"antithesis_assert"`
	}
	if len(bytes.TrimSpace(line)) == 0 {
		return
	}
	if err := json.Unmarshal(line, &record); err != nil {
		w.status.keep(event.Failure{Kind: event.ToolError, Message: fmt.Sprintf("%s: expected a line of JSON in $%s, found %.100q: %v", h.subject(), antithesis.Variable, line, err)})
		return
	}
	a := record.Assert
	if a == nil || a.AboutBuild() {
		return
	}
	kind, known := a.Kind()
	site := trial.Site{Kind: kind, Name: a.Message}
	switch {
	case !known:
		w.status.keep(event.Failure{Kind: event.ToolError, Message: fmt.Sprintf("%s: assertion %q has the type %q; expected always, sometimes or reachability", h.subject(), a.Message, a.Type)})
	case a.Hit:
		holds := kind == probing.Reached || kind != probing.Unreachable && a.Condition
		if _, failed := w.probes.Reach(site, holds); failed {
			place := event.CallerAt(a.Location.File, a.Location.Line)
			w.status.keep(event.Failure{
				Kind: event.FailedCheck, Grade: event.GradeCheck, Name: a.Message, Place: place, Detail: fmt.Sprintf("%.4000s", a.Details),
				Message: fmt.Sprintf("%s: assert.%s does not hold: %q at %v", h.subject(), cmp.Or(a.Display, a.Type), a.Message, place),
			})
		}
	}
}

// start starts collecting the test body's assertions, before the run.
func (as *assertions) start() {
	as.w.probes.Reach(trial.Site{Kind: probing.Antithesis}, true)
	as.capture, as.uncaptured = antithesis.Start()
}

// noteInertSDKs warns of the copies of the SDK whose assertions the run could not see.
func (as *assertions) noteInertSDKs() {
	published := false // a program from elsewhere has the SDK, so the test's packages need none
	for _, l := range as.w.programs.loads {
		build := l.program.Build
		published = published || l.program.Versioned() && antithesis.Version(build) != ""
		if remedy := antithesis.Remedy(build, linked.TestBuild); remedy != "" {
			as.w.warn(notice.ProbesUnknown.With("the assertions of "+l.name+", whose SDK is turned off", remedy))
		}
	}
	unneeded := published && errors.Is(as.uncaptured, antithesis.ErrNoSDK)
	if as.uncaptured != nil && !unneeded {
		as.w.warn(notice.ProbesUnknown.With("the Antithesis assertions in the test body", as.uncaptured))
	}
}

// conclude handles the test body's assertions, after the run.
func (as *assertions) conclude() {
	as.noteInertSDKs()
	if as.capture == nil {
		return
	}
	lines, err := as.capture.Stop()
	if err != nil {
		as.w.status.keep(event.Failure{Kind: event.ToolError, Message: "reading the test body's Antithesis assertions: " + err.Error()})
	}
	for line := range bytes.Lines(lines) {
		as.handle(nil, line)
	}
}
