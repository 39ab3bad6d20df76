//go:build dst

// Package clusters tests package cluster with small replicated services.
package clusters

import (
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/oracle"
)

var shortLoad = dst.Workload{Until: 6 * time.Second, Patience: time.Minute}

// fails expects a failure. The search ends at the first, so the number of seeds costs nothing.
func fails(t *testing.T, pattern string, body func(*dst.World)) {
	t.Helper()
	dst.Run(t, body, dst.Seeds(300), dst.ExpectFailure(pattern))
}

// passes runs a few seeds, which need not have any fault.
func passes(t *testing.T, body func(*dst.World), options ...dst.Option) {
	t.Helper()
	seeds := 4
	if testing.Short() {
		seeds = 1
	}
	dst.Run(t, body, append(options, dst.Seeds(seeds), dst.AllowMissed())...)
}

// A storeLoad returns a workload for a store, and may complete its design.
type storeLoad func(*design) cluster.Workload[caller]

func mapLoad(*design) cluster.Workload[caller] { return cluster.Map(put, get, swap) }
func logLoad(*design) cluster.Workload[caller] { return cluster.Log(add, entries) }

func feedLoad(d *design) cluster.Workload[caller] {
	return cluster.Feed(write, list, d.bug.watch, compact)
}

func machineLoad(d *design) cluster.Workload[caller] {
	d.machine = oracle.NewMachine()
	return cluster.Machine(d.machine, add)
}

// A storeTest is a test of a store. The zero kinds and sizes are the defaults.
type storeTest struct {
	design design
	spec   func(design) cluster.Spec[caller]
	loads  []storeLoad
	kinds  dst.Kinds
	sizes  []int
}

func (s storeTest) run(w *dst.World) {
	var workloads []cluster.Workload[caller]
	for _, load := range s.loads {
		workloads = append(workloads, load(&s.design))
	}
	spec := s.spec(s.design)
	spec.Chaos.Kinds = s.kinds
	spec.Sizes = s.sizes
	cluster.New(w, spec).Run(workloads...)
}

// The kinds are those that a bug needs, so that the search is short. Stalls stands for none.
func TestPlantedBugs(t *testing.T) {
	for _, c := range []struct {
		name  string
		load  storeLoad
		bug   bug
		kinds dst.Kinds
		nodes int
		want  string
	}{
		{"map/stale read", mapLoad, staleReads, dst.Partitions, 3, "linearizability violated"},
		{"map/lost write", mapLoad, noSync, dst.PowerLosses, 1, "linearizability violated"},
		{"map/split swap", mapLoad, splitSwap, dst.SlowDisks, 1, "linearizability violated"},
		{"map/no swap", mapLoad, refusesSwaps, dst.Stalls, 1, "the cluster forms(?s:.*)swap: node a"},

		{"feed/stale list", feedLoad, staleReads, dst.Partitions, 3, "monotonic revisions violated"},
		{"feed/late revision", feedLoad, lateRevision, dst.Stalls, 1, "unique revisions violated"},
		{"feed/replayed write", feedLoad, replaysLast, dst.Crashes, 1, "integrity violated"},
		{"feed/repeat after a reconnect", feedLoad, resumesEarly, dst.Resets, 1, "watch order violated"},
		{"feed/gap after a reconnect", feedLoad, resumesAtPresent, dst.Resets, 1, "watch completeness violated"},
		{"feed/delete at the compacted revision", feedLoad, dropsTombstone, dst.Stalls, 1, "watch completeness violated"},
		{"feed/early progress", feedLoad, earlyProgress, dst.Stalls, 1, "watch completeness violated"},
		{"feed/silent watch", feedLoad, waitsAfterError, dst.Resets, 1, "after the faults(?s:.*)open, but silent"},
		{"feed/past list", feedLoad, listsPresent, dst.Stalls, 1, "snapshot reads violated"},

		{"log/refused entry", logLoad, refusesSlowWrite, dst.SlowDisks, 1, "integrity violated"},
		{"log/replayed entry", logLoad, replaysLast, dst.Crashes, 1, "at most once violated"},
		{"log/sorted entries", logLoad, sortsEntries, dst.Stalls, 1, "log order violated"},
		{"log/lost entry", logLoad, noSync, dst.PowerLosses, 1, "durability violated"},
		{"log/diverging followers", logLoad, sortsByArrival, dst.SlowDisks, 2, "replica agreement violated"},
		{"log/all stale", logLoad, firstSegmentOnly, dst.Stalls, 2, "a new entry reaches every replica(?s:.*)is not among its 20 entries"},
		{"log/stale follower", logLoad, neverReconnects, dst.Resets, 2, "after the faults, a new entry reaches every replica"},

		// Package cluster never calls Machine.Check, so these fail as they happen.
		{"machine/another command after a restart", machineLoad, noSync, dst.PowerLosses, 1, "state machine safety violated"},
		{"machine/repeat", machineLoad, reappliesLast, dst.Resets, 2, "apply order violated: a node went back"},
		{"machine/skip", machineLoad, skipsFirst, dst.Resets, 2, "apply order violated: a node skipped"},
		{"machine/two leaders", machineLoad, promotesItself, dst.Resets, 2, "election safety violated"},
		{"machine/stale follower", machineLoad, neverReconnects, dst.Resets, 2, "after the faults, every node applies a new command"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.want == "state machine safety violated" {
				testbin.ExpectNotice(t, "durability violated") // it follows
			}
			test := storeTest{design{bug: c.bug}, design.program, []storeLoad{c.load}, c.kinds, []int{c.nodes}}
			fails(t, c.want, test.run)
		})
	}
	t.Run("library/stale read", func(t *testing.T) {
		test := storeTest{design{bug: staleReads}, design.library, []storeLoad{mapLoad}, dst.Partitions, nil}
		fails(t, "linearizability violated", test.run)
	})
	t.Run("gossip/no repair", func(t *testing.T) {
		fails(t, `after the faults, all views converge.*: "." is ".*" on node ., but ".*" on node`, func(w *dst.World) {
			spec := noRepair.gossip()
			spec.Chaos.Kinds = dst.Partitions
			cluster.New(w, spec).Run(gossipLoad)
		})
	})
}

func TestTwins(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	all := []storeLoad{mapLoad, feedLoad, logLoad}
	for _, c := range []struct {
		name string
		test storeTest
	}{
		{"map", storeTest{spec: design.program, loads: []storeLoad{mapLoad}}},
		{"feed", storeTest{spec: design.program, loads: []storeLoad{feedLoad}}},
		{"log", storeTest{spec: design.program, loads: []storeLoad{logLoad}}},
		{"machine", storeTest{spec: design.library, loads: []storeLoad{machineLoad}}},
		{"library", storeTest{spec: design.library, loads: all}},
		{"leader only", storeTest{design: design{leaderOnly: true}, spec: design.program, loads: all[:2]}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.test.design.leaderOnly {
				testbin.ExpectNotice(t, noFailover)
			}
			passes(t, c.test.run)
		})
	}
	t.Run("gossip", func(t *testing.T) {
		passes(t, func(w *dst.World) { cluster.New(w, noBug.gossip()).Run(gossipLoad) })
	})
}

// The package's own calls and watches must not count as leaks, or keep a node from stopping.
func TestReadyMadeChecks(t *testing.T) {
	withChecks := func(spec func(design) cluster.Spec[caller]) func(*dst.World) {
		checked := func(d design) cluster.Spec[caller] {
			s := spec(d)
			s.Load.Checks = dst.AllChecks
			s.Load.Until = 2 * time.Second
			return s
		}
		return storeTest{spec: checked, loads: []storeLoad{feedLoad}, sizes: []int{2}}.run
	}
	t.Run("program", func(t *testing.T) { passes(t, withChecks(design.program)) })
	t.Run("library", func(t *testing.T) { passes(t, withChecks(design.library)) })
}

func TestSeedRepeats(t *testing.T) {
	test := storeTest{spec: design.program, loads: []storeLoad{mapLoad, feedLoad, logLoad}}
	dst.Run(t, test.run, dst.Twice(), dst.Seeds(1), dst.AllowMissed())
}
