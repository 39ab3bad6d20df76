package trial

import (
	"time"

	"github.com/dstkit/dst/internal/event"
)

// A WallClock describes a run whose start time was chosen by a tool, such as dst hunt.
type WallClock struct {
	Start    time.Time
	Crossing *Crossing // or nil
}

// A Crossing is the start of a year, placed next to a reading of the clock by the choice of the
// start time. It is the start of a second, minute, hour, day and month too.
type Crossing struct {
	At            time.Duration // virtual time
	Before, After []event.Frame // the nearest readings in the user's code, if any
	Follows       bool          // it is next to Before, and not to After
}
