//go:build dst

package sweeps

import (
	"fmt"
	"log"
	"os"
	"reflect"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	// Each seed writes a file of its own name. Some fail or end the process if TROUBLE is set.
	child.Tests["points"] = func(t *testing.T) {
		trouble := os.Getenv("TROUBLE") != ""
		dst.Run(t, func(w *dst.World) {
			if trouble && w.Seed() == 30 {
				os.Exit(3)
			}
			name := fmt.Sprintf("/words/%c%c", 'g'+w.Seed()%20, 'g'+w.Seed()/20%20)
			w.Host("kv").Boot(func() error {
				if w.Seed()%10 == 0 {
					log.Printf("dropped %d files", w.Seed())
				}
				for ; ; time.Sleep(time.Second) {
					_, _, _ = os.MkdirAll("/words", 0o700), os.WriteFile(name, []byte("x"), 0o600), os.WriteFile("/state", []byte("x"), 0o600)
				}
			})
			w.Chaos(dst.Chaos{Until: 15 * time.Second})
			if time.Sleep(20 * time.Second); trouble && w.Seed() == 20 {
				w.Failf("no good")
			}
		})
	}
	child.Tests["points-expected"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { w.Failf("no good") }, dst.ExpectFailure("no good"))
	}
}

// pointsOf returns the points in a results stream, or nil, and the fingerprints of its seeds.
func pointsOf(t *testing.T, stream string) (points *report.Points, fingerprints []uint64) {
	t.Helper()
	for e, err := range child.Entries(strings.NewReader(stream)) {
		switch {
		case err != nil:
			t.Fatal(err)
		case e.Points != nil:
			points = e.Points
		case e.Ended != nil:
			fingerprints = append(fingerprints, e.Ended.Fingerprint)
		}
	}
	return points, fingerprints
}

// sweepPoints runs 60 seeds of the child "points".
func sweepPoints(t *testing.T, words ...string) (child.Result, *report.Points, []uint64) {
	t.Helper()
	p := newProject(t, "points")
	r := p.run(append(words, "DST_SHRINK=0", "-dst.seeds=60", "-dst.json=results")...)
	points, fingerprints := pointsOf(t, p.read("results"))
	return r, points, fingerprints
}

func TestPointsOfSweep(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	r, want, fingerprints := sweepPoints(t, "-dst.points", "-dst.workers=0")
	r.Passes(t).Says(t, "fault points on 1 host in 60 seeds; ", "6 seeds (-dst.seed=10) kv: dropped * files", "add -cover")
	_, page, _ := strings.Cut(r.Out, "; page: ")
	child.Result{Out: child.ReadFile(t, text.FirstLine(page))}.Says(t, "writes /state", "writes /words/{any}", "points_sim_test.go:", "<th>crash")

	r, none, plain := sweepPoints(t)
	if r.HasNot(t, "fault point"); none != nil || !slices.Equal(plain, fingerprints) {
		t.Errorf("without the flag, got the points %v and the fingerprints %x, want none and %x", none, plain, fingerprints)
	}
	if _, got, _ := sweepPoints(t, "DST_POINTS=1", "-dst.workers=2"); !reflect.DeepEqual(got, want) {
		t.Errorf("with workers, got %+v\nwant %+v", got, want)
	}
	_, first, _ := sweepPoints(t, "-dst.points", "-dst.part=1/2")
	_, got, _ := sweepPoints(t, "-dst.points", "-dst.part=2/2")
	if err := got.Merge(first); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("with shards, got %+v, %v\nwant %+v", got, err, want)
	}
}

func TestPointsSurviveCrash(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	for _, workers := range []string{"-dst.workers=0", "-dst.workers=2"} {
		r, got, _ := sweepPoints(t, "TROUBLE=1", "-dst.points", workers)
		if r.Has(t, "no good", " in 59 seeds", "in 58 passing seeds", "4 seeds (-dst.seed=10) kv: dropped"); !slices.Equal(got.Seeds, [][2]uint64{{1, 29}, {31, 60}}) {
			t.Errorf("%s: got the points of the seeds %v, want all but 30", workers, got.Seeds)
		}
	}
}

func TestPointsOfInterruptedSweep(t *testing.T) {
	results := t.TempDir() + "/results"
	cmd := child.Command(t, "points", nil, "-dst.points", "-dst.v", "-dst.workers=0", "-dst.seeds=1000000", "-dst.json="+results)
	var errs strings.Builder
	cmd.Stderr = &errs
	err := child.Lines(t, cmd, func(line string) {
		if strings.HasPrefix(line, "seed=3 ") {
			_ = cmd.Process.Signal(syscall.SIGTERM) // or the child times out
		}
	})
	points, _ := pointsOf(t, child.ReadFile(t, results))
	if points == nil || points.Ran() < 2 {
		t.Fatalf("got the points %v, want those of at least 2 seeds", points)
	}
	child.Result{Out: errs.String(), Failed: err != nil}.Has(t, "dst: TestChild: "+points.Line())
}

func TestNoPoints(t *testing.T) {
	child.Run(t, "idle", "-dst.points", "-dst.seeds=3").Passes(t).Says(t, "no fault points in 3 seeds; ")
	child.Run(t, "points-expected", "-dst.points").Passes(t).HasNot(t, "fault points")
}
