package dst

import (
	"cmp"
	"flag"
	"os"
	"testing"

	"github.com/dstkit/dst/internal/sweep"
)

// RunWorlds runs body in n worlds, without a subtest for each. What a step costs depends on
// the schedule, so it is the simplest, unless -dst.schedule says otherwise.
func RunWorlds(t testing.TB, n int, body func(*World)) {
	t.Helper()
	how := sweep.Request{Schedule: cmp.Or(flag.Lookup("dst.schedule").Value.String(), os.Getenv("DST_SCHEDULE"), "uniform")}
	s := &simulation{body: body}
	for i := range n {
		if o := s.Run(uint64(i+1), how); len(o.Failures) > 0 {
			t.Fatalf("seed %d: %s\n%s", i+1, o.Failures[0].Text, o.Failures[0].Stack)
		}
	}
}
