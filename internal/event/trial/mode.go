package trial

import (
	"strconv"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A Mode holds the settings that determine a run, besides its seed and plan.
type Mode struct {
	Schedule string // the scheduling strategy; "" leaves it to the seed
	Profile  string `json:",omitempty"` // of Chaos; likewise
	Stalls   Stalls
	Start    time.Duration // if not 0, by how much a tool sets the wall clock ahead, in place of its own choice

	// Avoid holds the faults that the run leaves out, as valid [point.Needs], or is "".
	Avoid string `json:",omitempty"`

	Focus Focus `json:",omitzero"`

	// Thorough makes the waits and experiments of the ready-made checks that a large run would leave out. The run is
	// the same until its faults have ended.
	Thorough bool `json:",omitempty"`
}

// A Focus is the failure that a rerun is to show. If another one comes first, the run is repeated with all
// others set aside, so that none hides it.
type Focus struct {
	cause.Symptom
	Alone bool // the others are set aside
}

// Excludes reports whether the focus sets a failure aside. A runaway ends its run in any case.
func (c *Focus) Excludes(f *event.Failure) bool {
	if !c.Alone || !f.Kind.Repeats() || f.Kind == event.Runaway {
		return false
	}
	shown := *f
	shown.HideSecrets()
	return !c.Same(cause.Of(&shown))
}

// Avoided returns the faults of Avoid.
func (m Mode) Avoided() point.Needs {
	if m.Avoid == "" {
		return nil
	}
	list, _ := point.ParseNeeds(m.Avoid) // it was checked where the user gave it
	return list
}

// Avoiding returns m with further faults to leave out.
func (m Mode) Avoiding(more point.Needs) Mode {
	list := m.Avoided()
	for _, n := range more {
		list = list.With(n)
	}
	m.Avoid = list.String()
	return m
}

// Stalls says which goroutines stall. In the zero value, that is left to Chaos.
type Stalls struct {
	Set bool // all may stall, for up to Max
	Max time.Duration
}

// StallsUpTo returns the setting for a bound on stalls. Zero disables them.
func StallsUpTo(d time.Duration) Stalls { return Stalls{true, d} }

// ParseMaxStall parses a bound on stalls: a duration, or a boolean for the default bound or none.
func ParseMaxStall(text string) (time.Duration, error) {
	if on, err := strconv.ParseBool(text); err != nil {
		return time.ParseDuration(text)
	} else if on {
		return sched.DefaultMaxStall, nil
	}
	return 0, nil
}
