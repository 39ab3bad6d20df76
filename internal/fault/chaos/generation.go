package chaos

// A generation is the Chaos of some releases, numbered as the version of their saved failures. Such
// a file runs with the generation that wrote it, since any other would give it other faults.
type generation uint8

// These are the features that saved failures of earlier releases go without, with the first
// generation that has each.
const (
	profiles        generation = 11 // and rounds, and seeds with more or no power losses
	lineFaults      generation = 11
	sequences       generation = 11
	sequels         generation = 11
	callerTargets   generation = 11 // the changes of a file have targets for each caller
	lastingDamage   generation = 11 // it excuses a host for good, and is limited to a minority
	partialWrites   generation = 11 // a full disk may store a part of the data
	cutShutdowns    generation = 11
	strictIsolation generation = 11 // a kill follows a partition only if Kinds has partitions

	allocationTargets generation = 12 // writes that need a new block have targets of their own
	portfolio         generation = 12 // presets have equal shares; former.go has the mix before it
	strictDegrading   generation = 12 // Degraded keeps to Kinds, and prefers hosts that are not ready
	exposedClients    generation = 12 // the connections of Clients to network-only hosts get faults
	zones             generation = 12
)

// has reports whether the run's generation has a feature.
func (e *Engine) has(feature generation) bool {
	switch {
	case e.config.Mode.FormerChaos:
		return feature <= 10
	case e.config.Mode.Tidy:
		return feature <= 11
	}
	return true
}
