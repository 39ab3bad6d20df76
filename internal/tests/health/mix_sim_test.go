//go:build dst

package health

import (
	"testing"

	"github.com/dstkit/dst"
)

// The wrong result needs a long run of one operation, so it shows only in a narrowed mix.
func TestNarrowedMixHidesNoWrongResult(t *testing.T) {
	run := func(check func(w *dst.World, clients *dst.Clients, longest int)) func(*dst.World) {
		return func(w *dst.World) {
			streak := 0
			longest := 0
			query := op("query", func() error {
				streak++
				longest = max(longest, streak)
				return nil
			})
			other := op("other", func() error {
				streak = 0
				return nil
			})
			clients := w.Host("app").Clients(dst.Workload{Clients: 1, Checks: dst.Recovers}, query, other)
			clients.Wait()
			check(w, clients, longest)
		}
	}
	judge := func(w *dst.World, _ *dst.Clients, longest int) {
		if longest > 40 {
			w.Failf("wrong result")
		}
	}
	countAndJudge := func(w *dst.World, clients *dst.Clients, longest int) {
		w.Logf("%d others", clients.Succeeded("other"))
		judge(w, clients, longest)
	}
	dst.Run(t, run(judge), dst.Seeds(50), dst.ExpectFailure("wrong result"))
	dst.Run(t, run(countAndJudge), dst.Seeds(50), dst.ExpectFailure("wrong result"))
}
