package track

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A History is what is needed to turn the random faults of a run into a scenario.
type History struct {
	Visits []Visit
	Acts   []*Act
}

// An Act is one effect of a fault, such as one kill of a restart storm.
type Act struct {
	point.Action
	Connection *simnet.Connection // that it applies to, or nil
	Site       *Site              // that it was aimed at, or nil

	// These are set for the faults of Chaos.
	Decision sched.Decision // only Key and Nth
	Chaos    int            // see [point.Scenario]
	From     int            // the number of visits before that call of Chaos
	Start    time.Duration  // of that call

	At     time.Duration // since the world began
	Visits int           // how many preceded it
}

// Acted notes an effect that begins now. A fault that was not aimed hits the last site of its
// connection, or of the processes that it interrupts.
func (t *Tracker) Acted(a *Act) {
	kind := a.Kind
	if kind == point.Inject || kind == point.Apply {
		kind = point.Kind(a.Origin)
	}
	hit := func(s *Site) {
		if s == nil {
			return
		}
		if s.Hits == nil {
			s.Hits = map[point.Kind]uint64{}
		}
		s.Hits[kind]++
	}
	switch {
	case a.Site != nil:
		hit(a.Site)
	case a.Connection != nil:
		hit(talkOn(a.Connection).last)
	case a.Kind.Interrupts(), a.Kind == point.Move, a.Kind == point.LoseDisk:
		for _, h := range t.hosts {
			if h != nil && slices.Contains(a.Hosts, h.name) && h.boot == h.machine.Boots() {
				hit(h.last)
			}
		}
	}
	atLine := a.Site != nil && a.Site == t.line.Site
	if atLine && t.History != nil && a.Decision.Choice == sched.ChooseFault {
		t.History.Visits = append(t.History.Visits, t.line)
	}
	if a.At, a.Visits = t.net.World().Elapsed(), t.Visits(); t.History != nil {
		t.History.Acts = append(t.History.Acts, a)
	}
}

// addToHistory records a visit of the calling goroutine.
func (t *Tracker) addToHistory(v *Visit) {
	v.Function = t.function(v.Site)
	v.Caller = 0
	if v.Op&point.Network == 0 {
		v.Caller = t.Caller()
	}
	t.History.Visits = append(t.History.Visits, *v)
}

// Visits returns the number of visits in the history.
func (t *Tracker) Visits() int {
	if t.History == nil {
		return 0
	}
	return len(t.History.Visits)
}
