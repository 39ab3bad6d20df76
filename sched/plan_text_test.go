package sched

import (
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
)

func TestPlanKeepsItsCommentsWhenWrittenAgain(t *testing.T) {
	const line = "keep operation 0x5 3 0x0 0 # client 4's put 3"
	var p Plan
	if err := p.UnmarshalText([]byte(line + ", at 2s\n")); err != nil {
		t.Fatal(err)
	}
	if got, err := p.MarshalText(); err != nil || string(got) != line+"\n" {
		t.Errorf("got %q, %v", got, err)
	}
}

// Release 6924ad32 wrote the line, and kept the time as the number of a decision.
func TestPlanHoldsTheEndOfItsLoad(t *testing.T) {
	const line = "keep other 0xb279863209d6cdcd 2501 0x0 0 # the millisecond at which the faults and the load end"
	var p Plan
	if err := p.UnmarshalText([]byte(line + ": 2501, at 2.5s\n")); err != nil {
		t.Fatal(err)
	}
	if end := hook.Of(&p).LoadEnd; end != 2501*time.Millisecond || len(p.Keep) > 0 {
		t.Errorf("got the end %v and the decisions %v, want only the end 2.501s", end, p.Keep)
	}
	if got, err := p.MarshalText(); err != nil || string(got) != line+"\n" {
		t.Errorf("got %q, %v", got, err)
	}
}
