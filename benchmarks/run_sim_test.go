//go:build dst

package benchmarks

import (
	"cmp"
	"flag"
	"os"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/world/bench"
)

// runWorlds runs body under seeds 1 to n, without subtests. The cost of a step depends on the
// scheduling strategy, so it uses the simplest one unless -dst.schedule selects another.
func runWorlds(t testing.TB, n int, body func(*dst.World)) {
	t.Helper()
	schedule := cmp.Or(flag.Lookup("dst.schedule").Value.String(), os.Getenv("DST_SCHEDULE"), "uniform")
	for i := range n {
		if err := bench.Run(body, uint64(i+1), schedule); err != nil {
			t.Fatal(err)
		}
	}
}
