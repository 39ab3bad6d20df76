package cluster

import "github.com/dstkit/dst"

// A profile is the mode of a seed: the phases and checks that it has, if the Spec allows them. The
// details of a phase follow from later draws of the same stream. Workloads draw their own parameters.
type profile struct {
	size int

	// unaided is set in the seeds that go without the help that could hide a bug: the probes of restarted
	// nodes, restarts during the faults, passing over nodes that are down, and a write before the reads.
	unaided bool

	dense       bool // see Spec.condense
	usualPace   bool // see notePace
	severe      bool // see chooseLimits
	idles       bool // see awaitEnd
	lingers     bool // see linger
	failsOver   bool // see checkFailover
	restartsAll bool // see restartAll
}

func drawProfile(w *dst.World, sizes []int) profile {
	return profile{
		size:        sizes[w.Stream("cluster size").IntN(len(sizes))],
		unaided:     w.Stream("cluster help").IntN(4) == 1,
		dense:       w.Stream("cluster density").IntN(4) == 1,
		usualPace:   w.Stream("cluster pace").IntN(4) == 1,
		severe:      w.Stream("cluster limits").IntN(2) == 1,
		idles:       w.Stream("cluster idle").IntN(5) == 1,
		lingers:     w.Stream("cluster quiet").IntN(3) == 1,
		failsOver:   w.Stream("cluster failover").IntN(3) == 1,
		restartsAll: w.Stream("cluster restart").IntN(3) == 1,
	}
}
