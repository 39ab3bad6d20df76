package requests

import (
	"github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
)

// saveFixture records a hunt, in a build with the tag dstfixtures. See testdata/README.md.
var saveFixture = func(*Hunt) error { return nil }

// A Fixture holds the outcomes from which tests judge and rank the findings of a hunt again.
type Fixture struct {
	Outcomes []*wire.Outcome // the other fields have indexes into this; the first is nil
	Requests []FixtureRequest
	Trials   []FixtureTrial // of the confirmed findings

	Repeated  []int
	Headers   []string
	JobTables []string
}

// A FixtureRequest is a request in the survey.
type FixtureRequest struct {
	Title string
	Clean int
}

// A FixtureTrial is a sighting.
type FixtureTrial struct {
	Trial
	Kind    judge.Kind // of a leak, which takes many runs to judge; otherwise ""
	Varying []judge.Place

	Clean, Outcome, Retry int
	Serial                [2][2]int
}
