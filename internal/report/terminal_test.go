package report

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
)

func TestSummaryHasTheCommandThatContinues(t *testing.T) {
	r := &Report{Printed: true, Continue: "dst test -dst.shrink=5m", Diagnosis: new(Diagnosis), Failures: make([]event.Failure, 1)}
	if got := Blocks([]*Report{r}); !strings.Contains(got, r.Continue) {
		t.Errorf("got\n%s", got)
	}
}
