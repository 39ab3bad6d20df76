//go:build dst

package chaos_test

import (
	"log"
	"os"
	"regexp"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/sweep/harness"
)

// profileLogs has a row for each profile, with patterns for the log of a run on three stores. Some
// seed must match the first, and none the second.
var profileLogs = map[string]struct{ some, none string }{
	"fault-free": {some: `a fault-free run`, none: `fault \d+:`},
	"mixed":      {some: `fault \d+: .* partitioned`, none: `its goroutine`},
	"pauses":     {some: `was paused .* its goroutine at`, none: `(?s)only pauses.*(chaos: selected|clock|disk)`},
	"sequences":  {some: `selected shifting majorities`, none: `its goroutine|selected .*(clock|disks)`},
	"lines":      {some: `will crash once its goroutine at`, none: `only pauses`},
}

// store rewrites a file until it is stopped.
func store() error {
	var writes atomic.Int64
	for {
		if err := os.WriteFile("/data", make([]byte, writes.Add(1)), 0o600); err != nil {
			log.Print(err)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func threeStores(w *dst.World) {
	for _, name := range []string{"a", "b", "c"} {
		w.Host(name, store)
	}
	w.Chaos(dst.Chaos{Until: 3 * time.Second}).Wait()
}

func TestProfiles(t *testing.T) {
	if names := chaos.ProfileNames(); len(names) < len(profileLogs) {
		t.Errorf("expected a profile for each row of profileLogs, found only %q", names)
	}
	for _, name := range chaos.ProfileNames() {
		t.Run(name, func(t *testing.T) {
			want, ok := profileLogs[name]
			if !ok {
				t.Fatal("expected a row in profileLogs, found none")
			}
			var logs []string
			finished := func(o *trial.Outcome) {
				if o.Faults.Profile != name {
					t.Errorf("seed %d had the profile %q", o.Seed(), o.Faults.Profile)
				}
				logs = append(logs, o.Journal.Text())
			}
			dst.Run(t, threeStores, dst.Seeds(20), harness.Option[dst.Option](func(o *harness.Options) {
				o.Profile = name
				o.Hooks = &trial.Hooks{Finished: finished}
			}))
			if !slices.ContainsFunc(logs, regexp.MustCompile(want.some).MatchString) {
				t.Errorf("no seed logged %#q", want.some)
			}
			if i := slices.IndexFunc(logs, regexp.MustCompile(want.none).MatchString); i >= 0 {
				t.Errorf("a seed logged %#q:\n%s", want.none, logs[i])
			}
		})
	}
}
