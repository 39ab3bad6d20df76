package hunt

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/inhost/wire"
)

// confirm runs failing seeds again, to check that the seed decides the failure.
func (t *Test) confirm(ctx context.Context) {
	reruns := map[uint64]*seed{} // subtests share seeds
	for _, c := range t.suspects() {
		for _, s := range c.best() {
			again, err := reruns[s.number], error(nil)
			if again == nil {
				again, err = t.runAgain(ctx, t.request(), s.number, 0)
			}
			if reruns[s.number] = again; err != nil {
				t.lost = fmt.Sprintf("cannot run seed %d again: %v", s.number, err)
				return
			}
			same := func(r wire.Case) bool { return r.Name == s.Name && r.Failure != nil && cause(r.Failure) == c.cause }
			if c.reproduced = slices.ContainsFunc(again.results(t.name), same); again.fingerprint != s.fingerprint {
				c.diverged = true
				c.Notes = []string{"Runs of one seed differ, so the rerun may pass. Look for state that outlives a run, or an address used as a number (dstvet -sim)."}
			}
			if c.reproduced {
				c.show(s)
				break
			}
		}
	}
}

// runAgain runs one seed, and spends about so long on the diagnosis of its failure.
func (t *Test) runAgain(ctx context.Context, req wire.Request, number uint64, diagnosis time.Duration) (*seed, error) {
	ctx, cancel := context.WithTimeout(ctx, longest+2*diagnosis+margin*t.perSeed) //dst:ignore wallclock a command, outside of worlds
	defer cancel()
	seeds, err := t.pkg.run(ctx, req, number, number, fmt.Sprint("DST_SHRINK=", diagnosis))
	if err != nil {
		return nil, err
	}
	return seeds[0], nil
}
