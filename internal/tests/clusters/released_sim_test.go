//go:build dst

package clusters

import (
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/internal/tests/child"
)

func TestChild(t *testing.T) { child.Main(t) }

// Releases wrote the files in testdata/v11 and v12 from these bodies.
var released = map[string]struct {
	body func(*dst.World)
	want string
}{
	"map":     {releasedStore(noSync, mapLoad), "linearizability violated"},
	"feed":    {releasedStore(resumesAtPresent, feedLoad), "watch completeness violated"},
	"log":     {releasedStore(replaysLast, logLoad), "at most once violated"},
	"machine": {releasedStore(skipsFirst, machineLoad), "apply order violated"},
	"gossip":  {func(w *dst.World) { cluster.New(w, noRepair.gossip()).Run(gossipLoad) }, "all views converge"},
}

func releasedStore(b bug, load storeLoad) func(*dst.World) {
	return storeTest{design: design{bug: b}, spec: design.program, loads: []storeLoad{load}, sizes: []int{2}}.run
}

func init() {
	child.Tests["released"] = func(t *testing.T) {
		for _, name := range slices.Sorted(maps.Keys(released)) {
			t.Run(name, func(t *testing.T) { dst.Run(t, released[name].body) })
		}
	}
}

func TestOldFailuresFindTheirBugs(t *testing.T) {
	for name := range released {
		replayReleased(t, "testdata/v11", name).HasNot(t, "another failure", "did not find", "ran out of time")
	}
}

func TestReleasedFailuresKeepTheirRuns(t *testing.T) {
	for _, name := range []string{"map", "log"} {
		replayReleased(t, "testdata/v12", name).HasNot(t, "out of date", "the saved run passes")
	}
}

func replayReleased(t *testing.T, fixtures, name string) child.Result {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(fixtures)); err != nil {
		t.Fatal(err)
	}
	return child.RunIn(t, dir, "released", nil, "-test.run=TestChild/"+name, "-dst.seeds=kept", "-dst.shrink=0").
		Has(t, "--- FAIL: TestChild/"+name+"/kept=", released[name].want)
}
