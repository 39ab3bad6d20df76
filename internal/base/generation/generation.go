// Package generation names the earlier behavior of the simulator that a saved file needs.
//
// A change of runs needs no new [Feature] if the scenarios of older files, or a search, still find their
// bugs. Each feature keeps a copy of old behavior for good.
package generation

// A Generation is the simulator of the releases that wrote one version of saved failures, and has that
// version's number.
type Generation uint8

// Current is the generation of all new runs.
const Current Generation = 0

// A Feature is a change of runs. Its value is the first generation that has it.
type Feature uint8

// Numbers are the random numbers and the order of maps. Before, consecutive numbers were correlated.
const Numbers Feature = 10

// These features came with faults at lines.
const (
	Profiles        Feature = 11 // of Chaos, with rounds, and seeds with more or no power losses
	LineFaults      Feature = 11
	Sequences       Feature = 11
	Sequels         Feature = 11
	CallerTargets   Feature = 11 // the changes of a file have targets for each caller
	LastingDamage   Feature = 11 // it excuses a host for good, and is limited to a minority
	PartialWrites   Feature = 11 // a full disk may store a part of the data
	CutShutdowns    Feature = 11
	StrictIsolation Feature = 11 // a kill follows a partition only if Kinds has partitions
	CachedTimeZone  Feature = 11 // reading the time zone is no use of the disk
)

// These features came with quirks.
const (
	Quirks          Feature = 12 // where Linux or Go may do one of several things, the seed chooses
	Allocations     Feature = 12 // a full disk fails only the calls that need space, which have their own targets
	Portfolio       Feature = 12 // the profiles of Chaos have equal shares
	StrictDegrading Feature = 12 // Degraded keeps to Kinds, and prefers hosts that are not ready
	ExposedClients  Feature = 12 // the connections of Clients to network-only hosts get faults
	Zones           Feature = 12
	SparedFiles     Feature = 12 // a server's own setup gets no faults
	PromptDeath     Feature = 12 // a goroutine that its process's end has woken does not run on
	FurtherChecks   Feature = 12 // package cluster and the ready-made checks make more calls and experiments
)

// Has reports whether a generation has a feature.
func (g Generation) Has(f Feature) bool { return g == Current || g >= Generation(f) }

// Before returns the last generation without a feature.
func Before(f Feature) Generation { return Generation(f - 1) }
