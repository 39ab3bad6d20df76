//go:build dst

package quirks

import (
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// A variant selects a program with its planted bug, or the correct twin.
type variant int

const (
	buggy variant = iota
	correct
)

const (
	timers    = "timers fired up to 1ms late"
	inexact   = "It fails because host a had jitter in its clock readings"
	unsorted  = "It fails because host a listed a directory unsorted"
	coarse    = "It fails because host a had coarse file timestamps"
	shortRead = "a had a short read from a socket"
	seeds     = 40
)

var cases = []struct {
	name      string
	body      func(*dst.World, variant)
	diagnosis string
}{
	{"lease", onHost(renewsLease), timers},
	{"context", onHost(reportsContext), timers},
	{"deadline", onHost(readsUntilDeadline), timers},
	{"sleep", onHost(countsSleeps), "It fails because " + timers},
	{"nanosleep", onHost(countsNanosleeps), "It fails because " + timers},
	{"ticks", onHost(acceptsEveryTick), inexact},
	{"step", onHost(seesNoClockStep), inexact},
	{"ids", onHost(makesUniqueIDs), "a had two goroutines read the same time"},
	{"pool", onHost(keepsCount), "It fails because host a missed items of a sync.Pool"},
	{"segments", onHost(replaysSegments), unsorted},
	{"rename", onHost(renamesOnce), unsorted},
	{"reload", onHost(noticesChange), coarse},
	{"newer", onHost(findsNewFile), coarse},
	{"rotation", onHost(noticesRotation), "It fails because host a gave a new file the inode number of a deleted one"},
	{"pidfile", pidFile, "It fails because host a reused its process IDs after a restart"},
	{"children", childPID, "It fails because host a assigned process IDs with gaps"},
	{"remote", message("b", "tcp", "a:80", 2000), shortRead},
	{"records", records, shortRead},
	{"stream", streamOfWrites, shortRead},
	{"body", bodyAfterHeader, shortRead},
	{"loopback", message("a", "tcp", "127.0.0.1:80", 40_000), shortRead},
	{"unix", message("a", "unix", "/run/s", 40_000), shortRead},
	{"autobind", onHost(reachesAutobound), "It fails because host a gave an unnamed Unix socket a random address"},
}

func init() {
	for _, c := range cases {
		child.Tests[c.name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { c.body(w, buggy) }, dst.Seeds(seeds))
		}
	}
}

func TestChild(t *testing.T) { child.Main(t) }

func TestBugIsDiagnosed(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			child.RunIn(t, t.TempDir(), c.name, nil, "-dst.shrink=1m").Has(t, c.diagnosis)
		})
	}
}

func TestBugNeedsQuirk(t *testing.T) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { c.body(w, buggy) }, dst.Seeds(seeds), dst.NoQuirks())
		})
	}
}

func TestCorrectTwinPasses(t *testing.T) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { c.body(w, correct) }, dst.Seeds(seeds))
		})
	}
}

// onHost returns a body that fails unless a program reports success on host a.
func onHost(works func(variant) bool) func(*dst.World, variant) {
	return func(w *dst.World, v variant) {
		w.Host("a").Do(func() {
			if !works(v) {
				w.Failf("wrong result")
			}
		})
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}
