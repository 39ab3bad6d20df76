//go:build dst

package chaos

import (
	"context"
	"errors"
	"log"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// servesEarly returns a program that handles a request after a second. Unless it waits, it relies on being
// ready by then.
func servesEarly(w *dst.World, waits bool) func() error {
	return func() error {
		var steps atomic.Int32
		ready := make(chan struct{})
		started := time.Now()
		time.AfterFunc(time.Second, func() {
			if waits {
				<-ready
			}
			if steps.Load() < 2 {
				w.Failf("served before it was ready, %v after its start", time.Since(started))
			}
		})
		steps.Add(1)
		steps.Add(1)
		close(ready)
		select {}
	}
}

// savesInPlace returns a program that saves its state every two seconds, and survives errors. Unless it
// renames, a failed write leaves an empty file until the next one.
func savesInPlace(w *dst.World, renames bool) func() error {
	save := func() error {
		if !renames {
			return os.WriteFile("/state", []byte("state"), 0o600)
		}
		if err := os.WriteFile("/next", []byte("state"), 0o600); err != nil {
			return err
		}
		return os.Rename("/next", "/state")
	}
	var failed atomic.Bool // a crash within a write is another bug
	return func() error {
		if data, err := os.ReadFile("/state"); err == nil && len(data) == 0 && failed.Load() {
			w.Failf("the state is empty")
		}
		for range time.Tick(2 * time.Second) {
			err := save()
			failed.Store(err != nil)
			log.Print("saved: ", err)
		}
		return nil
	}
}

var shapes = []struct {
	profile, failure string
	program          func(w *dst.World, fixed bool) func() error
}{
	{"slow-starts", "served before it was ready", servesEarly},
	{"recovery", "the state is empty", savesInPlace},
}

func init() {
	for _, shape := range shapes {
		child.Tests[shape.profile] = func(t *testing.T) {
			fixed := os.Getenv("FIXED") != ""
			dst.Run(t, func(w *dst.World) {
				w.Host("a", shape.program(w, fixed))
				w.Chaos(dst.Chaos{}).Wait()
			}, dst.Seeds(50))
		}
	}
	child.Tests["starving"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a", func() error { select {} })
			works := func(context.Context, dst.Call) error { return os.WriteFile("/file", nil, 0o600) }
			refused := func(context.Context, dst.Call) error {
				if w.Seed() == 1 {
					return nil
				}
				return errors.New("refused")
			}
			w.Chaos(dst.Chaos{Until: time.Hour}) // the body ends long before
			w.Host("client").Clients(dst.Workload{Until: time.Second}, dst.Op{Name: "get", Do: works}, dst.Op{Name: "compact", Do: refused}).Wait()
		})
	}
}

func TestShapesFindTheirBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	for _, shape := range shapes {
		t.Run(shape.profile, func(t *testing.T) {
			const seeds = 40
			path := t.TempDir() + "/results"
			child.Run(t, shape.profile, "-dst.profile="+shape.profile, "-dst.seeds=40", "-dst.json="+path).Has(t, shape.failure)
			if n := strings.Count(child.ReadFile(t, path), `"verdict":"failed"`); n < seeds/3 {
				t.Errorf("only %d of %d seeds failed", n, seeds)
			}
			checkReplay(t, shape.profile, shape.failure)
			child.RunEnv(t, shape.profile, []string{"FIXED=1"}, "-dst.check").Passes(t)
		})
	}
}

func TestSweepSaysWhatItStarved(t *testing.T) {
	child.Run(t, "starving", "-dst.seeds=400").Passes(t).
		Says(t, "[starved]", "of 400 seeds: clock drift", "seeds: the profile partitions", `1 of 400 seeds: the operation "compact"`).HasNot(t, `"get"`)
	child.Run(t, "idle hosts", "-dst.seeds=400").Passes(t).HasNot(t, "[starved]")
}
