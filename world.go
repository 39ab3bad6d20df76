package dst

import (
	"time"

	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/simtime"
)

// A World is one simulated run: hosts, the network between them, time, and
// everything random, all following from one seed. [Run] makes it, and ends it
// when body returns. Its methods are called from goroutines of the world only:
// that of body, and those of hosts. After its end a World answers [World.Seed],
// [World.Steps], [World.Elapsed] and [World.Fingerprint]; anything else panics.
type World world.World

func (w *World) impl() *world.World { return (*world.World)(w) }

// Seed returns the seed that everything in the world follows from.
func (w *World) Seed() uint64 { return w.impl().Seed() }

// Steps returns how many scheduling steps the world has made.
func (w *World) Steps() uint64 { return w.impl().Steps() }

// Elapsed returns the virtual time since the world began.
func (w *World) Elapsed() time.Duration { return w.impl().Elapsed() }

// Fingerprint returns a hash over every step so far: two runs of one seed agree
// on it at any point, or they are not the same run.
func (w *World) Fingerprint() uint64 { return w.impl().Fingerprint() }

// Clocks sets the clocks of all hosts, those to be declared too, right and then
// wrong as s says: each has an offset and a drift of its own, and a daemon that
// corrects it. They follow from the seed and the host's name. The zero Spread sets
// all clocks right; HealAll leaves them as they are. It panics if s makes no sense.
func (w *World) Clocks(s simtime.Spread) { w.impl().Clocks(s) }

// Logf adds a line to the run's log, with the virtual time and the host of the
// calling goroutine. The log is shown if the seed fails, or with -dst.v=2.
func (w *World) Logf(format string, args ...any) { w.impl().Logf(format, args...) }
