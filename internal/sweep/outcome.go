package sweep

import (
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/trial"
)

type (
	Request  = trial.Request
	Mutation = trial.Mutation
	Site     = trial.Site
	Reached  = trial.Reached
)

// An Outcome is a run as a sweep judges it.
type Outcome struct {
	*trial.Outcome
	expected []event.Failure // moved here from Failures if they match Options.Expect
	captured string          // the file that has the packets
}

// failedByT is the message of a failure reported through testing.T. Its Detail holds the test's log.
const failedByT = "t.Error, t.Fail or the like was called"

func message(f event.Failure) string {
	if f.Message == failedByT && f.Detail != "" {
		return strings.TrimSpace(f.Detail)
	}
	return f.Message
}

func (o *Outcome) Fail(message, detail string) {
	o.Outcome.Fail(event.Failure{Kind: event.ToolError, Message: message, Detail: detail})
}
