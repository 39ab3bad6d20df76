package report

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
)

func failing(messages ...string) *Report {
	r := &Report{Seed: 1, Rerun: "dst test"}
	for _, m := range messages {
		r.Failures = append(r.Failures, event.Failure{Kind: event.FailedCheck, Message: m})
	}
	return r
}

func TestTitleOfAssertion(t *testing.T) {
	r := failing("x_test.go:9: \n\tError Trace:\t/src/x_test.go:9\n\tError:      \tShould be true\n\tMessages:   \tof alice")
	for _, got := range []string{r.Block(), r.Result()} {
		if !strings.Contains(got, ": x_test.go:9: of alice: Should be true\n") || strings.Contains(got, "Error Trace") {
			t.Errorf("got\n%s", got)
		}
	}
}

func TestFailuresWithOtherValuesAreOnlyCounted(t *testing.T) {
	got := failing("counter 0 is 1", "counter 1 is 2", "the sum has gone wrong", "counter 2 is 1").Block()
	if strings.Contains(got, "counter 1") || !strings.Contains(got, "the sum") || !strings.Contains(got, "and 2 more failures") {
		t.Errorf("got\n%s", got)
	}
}

func TestOneBlockForEachSymptom(t *testing.T) {
	rare, common := failing("order 7 was charged twice"), failing("order 0 was charged twice")
	rare.Seeds, common.Seeds = []uint64{1}, []uint64{2, 3}
	rare.Profile, common.Profile = "rare", "common"
	rare.Seen = &Account{Facts: []Fact{{Text: "It went twice.", Linked: true}}}
	got := Results([]*Report{rare, common}, []Group{{Message: rare.Summary(), Report: rare}}, Group{})
	if strings.Contains(got, "profile: rare") || !strings.Contains(got, "profile: common") || !strings.Contains(got, "seen  It went twice.") {
		t.Errorf("got\n%s", got)
	}
}
