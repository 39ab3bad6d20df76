package sched_test

import (
	"testing"

	"github.com/dstkit/dst/sched"
)

func TestEscapeWithoutStackPromisesNoPlace(t *testing.T) {
	err := &sched.EscapeError{What: "a goroutine woke another"}
	if got, want := err.Error(), "escape: a goroutine woke another"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
