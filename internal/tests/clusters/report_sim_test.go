//go:build dst

package clusters

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	child.Tests["lost entry"] = func(t *testing.T) {
		t.Helper()
		test := storeTest{design: design{bug: noSync}, spec: design.library, loads: []storeLoad{logLoad}, kinds: dst.PowerLosses, sizes: []int{1}}
		if os.Getenv("FIXED") != "" {
			test.design.bug = noBug
		}
		options := []dst.Option{dst.Seeds(10)}
		if seed, err := strconv.ParseUint(os.Getenv("REPLAY_SEED"), 10, 64); err == nil {
			options = append(options, dst.Replay(seed, os.Getenv("REPLAY")))
		}
		dst.Run(t, test.run, options...)
	}
}

func TestReportHasReplay(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "lost entry", nil, "-dst.shrink=1m").Has(t, "durability violated").HasNot(t, "w.Chaos", "w.At(")
	file := regexp.MustCompile(`report: (\S+)\n +page: `).FindStringSubmatch(r.Out)
	if file == nil {
		t.Fatalf("no diagnosis names its report:\n%s", r.Out)
	}
	call := regexp.MustCompile("dst.Replay\\((\\d+), `([^`]*)`\\)").FindStringSubmatch(child.ReadFile(t, file[1]))
	if call == nil {
		t.Fatalf("the report has no call of Replay:\n%s", r.Out)
	}
	env := []string{"REPLAY_SEED=" + call[1], "REPLAY=" + call[2]}
	dir := t.TempDir()
	child.RunIn(t, dir, "lost entry", env, "-dst.shrink=1m").Has(t, "regression case dst.Replay failed", "durability violated").HasNot(t, "seed=")
	if files, _ := os.ReadDir(dir); len(files) > 0 {
		t.Errorf("the test has written %v", files)
	}
	child.RunIn(t, dir, "lost entry", append(env, "FIXED=1")).Passes(t)

	env[1] = strings.TrimSuffix(env[1], "end")
	child.RunIn(t, dir, "lost entry", env).Has(t, "dst: Replay: ", "truncated")
}

func TestLostDataIsAvoided(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	t.Parallel()
	dir := t.TempDir()
	r := child.RunIn(t, dir, "lost entry", nil, "-dst.shrink=1m").Has(t)
	flag := regexp.MustCompile(`set aside: '(-dst.avoid=lost-data at [^']+)'`).FindStringSubmatch(r.Out)
	if flag == nil {
		t.Fatalf("the report does not name the file:\n%s", r.Out)
	}
	child.RunIn(t, dir, "lost entry", nil, flag[1]).Passes(t)
	child.RunIn(t, t.TempDir(), "lost entry", nil, "-dst.avoid=lost-data at /another").Has(t, "durability violated")
}

func TestAbsentEntryIsNotEmpty(t *testing.T) {
	fails(t, "its view has no entry for node", func(w *dst.World) {
		spec := idleSpec(3)
		own := map[string]string{}
		cluster.New(w, spec).Run(cluster.Gossip(
			func(_ context.Context, _, node, value string) error {
				own[node] = value
				return nil
			},
			func(_ context.Context, node string) (map[string]string, error) {
				return map[string]string{node: own[node]}, nil
			}))
	})
}

func TestStoppedNodeShowsLastError(t *testing.T) {
	fails(t, `stopped node: \w does not stay up: exit status 1; last output: "ERROR cannot load the index: EOF … INFO shutting down"$|main of host \w failed.*cannot load the index`, func(w *dst.World) {
		spec := idleSpec(3)
		spec.Chaos.Kinds = dst.Crashes
		booted := &census{w: w}
		spec.Main = func() error {
			if booted.boots[indexOf(hostname())].Load() > 0 {
				fmt.Println("ERROR cannot load the index: EOF")
				fmt.Println("INFO shutting down")
				os.Exit(1)
			}
			return booted.main()
		}
		cluster.New(w, spec).Run(ping(works))
	})
}
