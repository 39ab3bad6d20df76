package sched

import "testing"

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
