package firsttest

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/service/discover"
)

func TestFailureOfSecondSeed(t *testing.T) {
	test := &Test{seen: new(discover.Observation), again: &discover.Observation{Failure: "deadlock"}}
	if got, want := test.Summary(), "did not serve under a second seed: deadlock"; !strings.Contains(got, want) {
		t.Errorf("got the summary %q, want it to contain %q", got, want)
	}
}
