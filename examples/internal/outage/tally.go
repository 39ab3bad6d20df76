//go:build dst

package outage

import (
	"fmt"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/ledger"
)

// A Tally is what happened in the runs of a test.
type Tally struct {
	ledger.Counts
	Runs, Losses, Crashes int
	Early                 int // processes that ended before the store was open
	Ended                 int // processes that ended themselves, after an error
	States, Whole         int // that were recovered from; losses of which they were all
	Virtual               time.Duration
}

// boots is told of a process after the first, and how the one before it ended.
func (t *Tally) boots(lost, open bool) {
	if lost {
		t.Losses++
	} else {
		t.Crashes++
	}
	if !open {
		t.Early++
	}
}

func (t *Tally) add(c ledger.Counts, virtual time.Duration) {
	t.Runs++
	t.Virtual += virtual
	t.Begun += c.Begun
	t.Acked += c.Acked
	t.Durable += c.Durable
	t.Recovered += c.Recovered
	t.Unacked += c.Unacked
	t.Forgotten += c.Forgotten
	t.Looks += c.Looks
}

func (t *Tally) String() string {
	return fmt.Sprintf("%d runs of %v: %d losses of power, %d crashes, %d before the store was open, %d processes that ended after an error; "+
		"%d transactions, %d acknowledged, %d of them durable; %d recoveries, %d transactions found that were not acknowledged, %d acknowledged and not durable gone; %d looks of readers; %d states of a disk recovered from, %d times all there were",
		t.Runs, t.Virtual, t.Losses, t.Crashes, t.Early, t.Ended, t.Begun, t.Acked, t.Durable, t.Recovered, t.Unacked, t.Forgotten, t.Looks, t.States, t.Whole)
}

// Sweep runs a plan under each seed: it has to hold. More tells what else the test
// wants to see, at the end.
func (p Plan) Sweep(t *testing.T, seeds int) {
	var tally Tally
	dst.Run(t, func(w *dst.World) {
		if err := p.Run(w, &tally); err != nil {
			w.Fatalf("%v", err)
		}
	}, dst.Seeds(seeds), dst.AllowPanics())
	t.Log(&tally)
	if n := tally.Runs; n >= 20 && (tally.Losses < n || tally.Crashes < n || tally.Recovered < 3*n || tally.Unacked == 0 || tally.Looks < n || tally.Durable < 10*n) {
		t.Errorf("that is too little in %d runs", n)
	}
}

// Broken runs a plan with a planted bug: one of the seeds must find a violation.
func (p Plan) Broken(t *testing.T, seeds int) {
	dst.Run(t, func(w *dst.World) {
		if err := p.Run(w, new(Tally)); err != nil {
			w.Fatalf("violation: %.1500v", err)
		}
	}, dst.Seeds(seeds), dst.AllowPanics(), dst.ExpectFailure("violation: "))
}
