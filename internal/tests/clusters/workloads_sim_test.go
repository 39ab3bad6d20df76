//go:build dst

package clusters

import (
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

// A subject returns the test of a service with a bug, under some kinds of faults or the default ones.
type subject func(bug, dst.Kinds) func(*dst.World)

func onService(load func(*service) cluster.Workload[string]) subject {
	return func(b bug, kinds dst.Kinds) func(*dst.World) {
		return func(w *dst.World) {
			s := newService(w, b)
			spec := s.spec()
			spec.Chaos.Kinds = kinds
			cluster.New(w, spec).Run(load(s))
		}
	}
}

func onReplicas(d replicaDesign, load cluster.Workload[*replica]) subject {
	return func(b bug, kinds dst.Kinds) func(*dst.World) {
		d.bug = b
		spec := d.spec()
		spec.Chaos.Kinds = kinds
		return func(w *dst.World) { cluster.New(w, spec).Run(load) }
	}
}

func causalStore() cluster.Workload[*replica] {
	calls := storeCalls()
	calls.Causal = true
	return cluster.Of(calls)
}

// A plant is a bug, with the kinds of faults that it needs. Stalls stands for none.
type plant struct {
	name  string
	bug   bug
	kinds dst.Kinds
	want  string
}

var subjects = []struct {
	name   string
	test   subject
	plants []plant
}{
	{"map", onService((*service).mapLoad), []plant{
		{"delete of a prefix", deletesPrefix, dst.Stalls, "linearizability violated"},
		{"no deletes", rareCallsFail, dst.Crashes, "delete: node .: no answer"},
		{"deleted key returns", forgetsDeletes, dst.Crashes, "linearizability violated(?s:.*)delete k"},
		{"scan of deleted keys", scansDeleted, dst.Stalls, "linearizability violated(?s:.*)in a scan"},
	}},
	{"log", onService((*service).logLoad), []plant{
		{"trims its bound", trimsTooMuch, dst.Stalls, "durability violated"},
		{"trimmed entries return", forgetsDeletes, dst.Crashes, "trimming violated"},
		{"no trims", rareCallsFail, dst.Crashes, "trim: node .: no answer"},
		{"no purge", ignoresPurge, dst.Stalls, "trimming violated.*purge"},
		{"wrong only in a partition", staleReads, dst.Partitions, "log order violated"},
	}},
	{"log with segments", onService((*service).segmentLoad), nil},
	{"queue", onService((*service).queueLoad), []plant{
		{"lost message", ignoresLog, dst.Crashes, "at least once violated"},
		{"no acknowledgements", rareCallsFail, dst.Crashes, "an acknowledgement fails: no answer"},
		{"no redelivery", neverExpires, dst.Stalls, "does not come again"},
		{"lost acknowledgement", forgetsDeletes, dst.Crashes, "acknowledgement violated"},
	}},
	{"ordered queue", onService((*service).orderedLoad), []plant{
		{"overtaking", skipsFirst, dst.Resets, "delivery order violated"},
	}},
	{"counter", onService((*service).counterLoad), []plant{
		{"lost additions", ignoresLog, dst.Crashes, "counter linearizability violated"},
		{"repeated addition", retriesBlindly, dst.Resets, "counter linearizability violated"},
	}},
	{"IDs", onService((*service).idLoad), []plant{{"restart", forgetsSerial, dst.Crashes, "uniqueness violated"}}},
	{"lease", onService((*service).leaseLoad), []plant{
		{"late release", releasesForAnyone, dst.Stalls, "mutual exclusion violated"},
		{"late renewal", renewsForAnyone, dst.Stalls, "mutual exclusion violated"},
		{"tokens start over", forgetsSerial, dst.Crashes, "fencing violated"},
		{"no release", ignoresPurge, dst.Stalls, "the lease becomes available"},
		{"no renewals", rareCallsFail, dst.Crashes, "renewal: node .: no answer"},
		{"no expiry", neverExpires, dst.Stalls, "the lease becomes available"},
	}},
	{"lock", onService((*service).lockLoad), []plant{{"lost owner", ignoresLog, dst.Crashes, "mutual exclusion violated"}}},
	{"slow lock", onService((*service).slowLockLoad), nil},
	{"serializable", onService(transactions(oracle.Serializable, oracle.Serializable)), []plant{
		{"lost commit", noSync, dst.Stalls, "durability violated"},
	}},
	{"strict serializable", onService(transactions(oracle.StrictSerializable, oracle.StrictSerializable)), nil},
	{"snapshot isolation", onService(transactions(oracle.SnapshotIsolation, oracle.SnapshotIsolation)), []plant{
		{"no conflicts", splitSwap, dst.Stalls, "snapshot isolation violated"},
	}},
	{"causal store", onReplicas(replicaDesign{}, causalStore()), []plant{
		{"ties", keepsOwnInTie, dst.Stalls, "convergence violated"},
		{"no put after a delete", keepsTombstone, dst.Stalls, "durability violated"},
	}},
	{"store", onReplicas(replicaDesign{wallClock: true}, cluster.Of(storeCalls())), []plant{
		{"deleted key returns", dropsTombstone, dst.Stalls, "deletion violated"},
		{"scan of deleted keys", scansDeleted, dst.Stalls, "scan agreement violated"},
		{"endless retries", retriesBlindly, dst.Partitions, "the cluster becomes quiet"},
	}},
	{"eventual counter", onReplicas(replicaDesign{}, eventualCounter()), []plant{
		{"lost additions", splitSwap, dst.Stalls, "durability violated"},
		{"repeated additions", replaysLast, dst.Stalls, "at most once violated"},
	}},
}

func TestWorkloadBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	for _, s := range subjects {
		for _, p := range s.plants {
			t.Run(s.name+"/"+p.name, func(t *testing.T) { fails(t, p.want, s.test(p.bug, p.kinds)) })
		}
	}
}

func TestWorkloadTwins(t *testing.T) {
	for _, s := range subjects {
		t.Run(s.name, func(t *testing.T) { passes(t, s.test(noBug, 0)) })
	}
}

func TestLateExpiry(t *testing.T) {
	fails(t, "expiry violated", onService((*service).leaseLoad)(expiresLate, dst.Stalls))
}

func TestPromisesThatAreTooStrong(t *testing.T) {
	t.Run("serializable", func(t *testing.T) {
		fails(t, `serializability violated: .*\(G2\)`, onService(transactions(oracle.SnapshotIsolation, oracle.Serializable))(noBug, dst.Stalls))
	})
	t.Run("strict", func(t *testing.T) {
		fails(t, "strict serializability violated: a stale read", onService(transactions(oracle.Serializable, oracle.StrictSerializable))(noBug, dst.Stalls))
	})
	t.Run("causal", func(t *testing.T) {
		fails(t, "(write order|deletion|durability) violated", onReplicas(replicaDesign{wallClock: true}, causalStore())(noBug, dst.ClockJumps))
	})
}
