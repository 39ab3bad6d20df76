package report

import (
	"fmt"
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

func TestRareCauseIsOnlyInTheTable(t *testing.T) {
	var reports []*Report
	var groups []Group
	for i := range fullBlocks + 1 {
		r := failing(fmt.Sprint("failure ", i))
		r.Seeds = make([]uint64, i+1)
		r.Seen = &Account{Facts: []Fact{{Text: fmt.Sprint("fact ", i), Linked: true}}}
		reports, groups = append(reports, r), append(groups, Group{Message: r.Summary(), Reports: []*Report{r}})
	}
	got := Results(reports, groups, Group{})
	if strings.Count(got, "failure 0") != 1 || strings.Count(got, "seen  fact") != 1 || !strings.Contains(got, "seen  fact 0") {
		t.Errorf("got\n%s", got)
	}
}
