package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

var minimizeFlag = flag.Bool("minimize", false, "run TestMinimization")

// A seeded failure is one whose seed is known, or else 0.
type seeded struct {
	failure
	seed uint64
}

// clusterFailures returns failures of the recall benchmark's clusters, which take minutes to find.
func clusterFailures() []seeded {
	example := func(name, dir, test, module, version string, setup edit) failure {
		return failure{name: name, setup: setup, Subject: lab.Subject{Dir: dir, Package: ".", Test: test, Module: module, Buggy: version}}
	}
	etcd := func(bug string) failure {
		const file = "etcd_test.go"
		return example("etcd-"+bug, "examples/etcd", "TestStore", "go.etcd.io/etcd/server/v3", "v3.5.2", edit{
			{file, "@v3.7.5", "@v3.5.2"},
			{file, "snapshot-catchup-entries:", "SnapshotCatchUpEntries:"},
			{file, "compaction-batch-limit:", "experimental-compaction-batch-limit:"},
			{file, "watch-progress-notify-interval:", "experimental-watch-progress-notify-interval:"},
		})
	}
	nats := func(bug string) failure {
		return example("nats-"+bug, "examples/nats", "TestOrders", "github.com/nats-io/nats-server/v2", "v2.10.22", edit{
			{"nats_test.go", "@v2.15.3", "@v2.10.22"},
			{"calls_test.go", `STEPDOWN.orders", stepDown)`, `STEPDOWN.orders", stepDown[:0])`},
		})
	}
	return []seeded{
		{example("raft-695", "examples/raft", "TestFastHeartbeats", "github.com/hashicorp/raft", "v1.7.3", nil), 9},
		{etcd("14370"), 110},
		{etcd("14685"), 61},
		{etcd("15271"), 23},
		{etcd("18089"), 1},
		{etcd("defrag-panic"), 2},
		{nats("6888"), 39},
		{nats("sigterm"), 21},
	}
}

// statistics matches the line that -dst.v prints after a diagnosis.
var statistics = regexp.MustCompile(`minimized seed (\d+): faults=(\d+)->(\d+) others=(\d+)->(\d+) reruns=(\d+) ?(.*)`)

// TestMinimization prints the rows of the table in minimization.md.
func TestMinimization(t *testing.T) {
	t.Chdir("../..")
	failures, err := loadFailures()
	if err != nil {
		t.Fatal(err)
	}
	var cases []seeded
	for _, f := range failures {
		cases = append(cases, seeded{failure: f})
	}
	w := &lab.Workspace{Dir: t.TempDir()}
	if *minimizeFlag {
		w, err = lab.OtherWorkspace(t.Context(), ".")
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, f := range slices.Concat(cases, clusterFailures()) {
		t.Run(f.name, func(t *testing.T) {
			if *minimizeFlag {
				f.minimize(t, w)
			} else if _, err := f.copy(w, variant{}); err != nil { // only check that the setup still applies
				t.Error(err)
			}
		})
	}
}

func (f seeded) minimize(t *testing.T, w *lab.Workspace) {
	c, err := f.build(t.Context(), w, variant{})
	if err != nil {
		t.Fatal(err)
	}
	if f.seed == 0 {
		_, f.seed, err = find(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := c.Run(t.Context(), 2*maxCPU, fmt.Sprint("DST_SEED=", f.seed), "DST_V=1"); err != nil {
		t.Fatal(err)
	}
	stdout, err := os.ReadFile(filepath.Join(c.Output, "test.stdout"))
	if err != nil {
		t.Fatal(err)
	}
	m := statistics.FindStringSubmatch(string(stdout))
	if m == nil {
		t.Fatalf("expected a diagnosis of seed %d; see %s", f.seed, c.Output)
	}
	fmt.Print(lab.Row(append([]string{f.name}, m[1:]...)...))
}
