package firsttest

import (
	"strings"
	"testing"
)

func TestFailureOfSecondSeed(t *testing.T) {
	test := &Test{seen: new(observation), again: &observation{failure: "deadlock"}}
	if got, want := test.Summary(), "did not serve under a second seed: deadlock"; !strings.Contains(got, want) {
		t.Errorf("got the summary %q, want it to contain %q", got, want)
	}
}
