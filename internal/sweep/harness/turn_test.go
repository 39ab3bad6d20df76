package harness

import (
	"testing"
	"time"

	"github.com/dstkit/dst/internal/shrink"
)

func newTask(faults int) *task {
	t := new(task)
	t.Steps = 1000
	t.Faults = faults
	return t
}

func postponedTask(faults, fruitless int, cpu time.Duration) *task {
	t := newTask(50)
	t.checkpoint = &shrink.Checkpoint{Faults: faults, Fruitless: fruitless}
	t.cpu = cpu
	return t
}

func TestNextTurnOfAMessage(t *testing.T) {
	nearlyDone := postponedTask(4, 30, time.Second)
	stuck := postponedTask(4, 300, time.Second)
	hopeless := postponedTask(10, maxFruitless, time.Second)
	costly := postponedTask(10, 30, 5*time.Minute)
	large := newTask(30)
	small := newTask(2)
	for name, tt := range map[string]struct {
		backlog     backlog
		fresh, want *task
	}{
		"a small run continues":          {backlog{stuck, nearlyDone}, large, nearlyDone},
		"a stuck one makes way":          {backlog{stuck}, large, large},
		"the only seed continues":        {backlog{stuck}, nil, stuck},
		"fruitless reruns end the turns": {backlog{hopeless}, large, nil},
		"so does much of the budget":     {backlog{costly}, large, nil},
		"a smaller seed still gets one":  {backlog{hopeless}, small, small},
	} {
		if got := tt.backlog.next(tt.fresh, 10*time.Minute); got != tt.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tt.want)
		}
	}
}
