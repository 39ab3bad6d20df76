package report

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
)

// The cause of a panic has its error only if it has a line.
func TestCauseWithoutAnErrorResemblesAny(t *testing.T) {
	crash := point.Needs{{Family: point.Crashes}}
	located := &Cause{Faults: crash, Line: "log.go:7", Error: "the session has no leader"}
	if !located.Resembles(&Cause{Faults: crash}, event.Panic) {
		t.Error("one panic has two causes")
	}
	if located.Resembles(&Cause{Faults: crash, Error: "cannot open an empty index"}, event.Panic) {
		t.Error("two errors have one cause")
	}
}

func TestSummaryHasTheCommandThatContinues(t *testing.T) {
	r := &Report{Printed: true, Continue: "dst test -dst.shrink=5m", Diagnosis: new(Diagnosis), Failures: make([]event.Failure, 1)}
	if got := Blocks([]*Report{r}); !strings.Contains(got, r.Continue) {
		t.Errorf("got\n%s", got)
	}
}
