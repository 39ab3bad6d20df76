//go:build dst

package chaos

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// idleHosts runs Chaos on three hosts that do nothing.
func idleHosts(w *dst.World, kinds dst.Kinds) *dst.Faults {
	for _, name := range []string{"a", "b", "c"} {
		w.Host(name, func() error { select {} })
	}
	faults := w.Chaos(dst.Chaos{Kinds: kinds, Until: 3 * time.Second})
	faults.Wait()
	return faults
}

func init() {
	child.Tests["idle hosts"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { idleHosts(w, dst.DefaultKinds) })
	}
	child.Tests["only loss"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { idleHosts(w, dst.Loss) })
	}
	child.Tests["no chaos"] = func(t *testing.T) { dst.Run(t, func(*dst.World) {}) }
	child.Tests["fails after a pause"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if idleHosts(w, dst.DefaultKinds).Count(dst.Pauses) > 0 {
				w.Failf("a host was paused")
			}
		})
	}
}

// profilesOf runs a child, and returns the field profile of each line of its results that has the key.
func profilesOf(t *testing.T, name, key string, args ...string) (profiles []string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "results")
	child.RunIn(t, t.TempDir(), name, nil, append(args, "-dst.json="+path)...)
	field := regexp.MustCompile(`"` + key + `":\{.*"profile":"([^"]*)"`)
	for _, match := range field.FindAllStringSubmatch(child.ReadFile(t, path), -1) {
		profiles = append(profiles, match[1])
	}
	return profiles
}

func TestResultsNameTheDrawnProfile(t *testing.T) {
	const seeds = 100
	got := profilesOf(t, "idle hosts", "ended", "-dst.seeds=100", "-dst.workers=0")
	if len(got) != seeds {
		t.Errorf("%d of %d seeds name a profile", len(got), seeds)
	}
	// These hosts use no files or connections and run no lines, so the seeds for those run as mixed.
	want := strings.Fields("crashes delays fault-free few-outages mixed packets partitions power-losses restarts sequences slow-starts")
	slices.Sort(got)
	if got = slices.Compact(got); !slices.Equal(got, want) {
		t.Errorf("got the profiles %q, want %q", got, want)
	}
	if got := profilesOf(t, "no chaos", "ended"); got != nil {
		t.Errorf("got the profiles %q without Chaos", got)
	}
}

func TestSelectedProfileReachesWorkers(t *testing.T) {
	for _, name := range []string{"sequences", "fault-free"} {
		got := profilesOf(t, "idle hosts", "ended", "-dst.profile="+name, "-dst.seeds=100", "-dst.workers=2")
		if !slices.Equal(got, slices.Repeat([]string{name}, 100)) {
			t.Errorf("got the profiles %q, want %s in each seed", got, name)
		}
	}
}

func TestFaultFreeProfileNeedsNoFault(t *testing.T) {
	child.Run(t, "idle hosts", "-dst.profile=fault-free", "-dst.seeds=100").Passes(t).HasNot(t, "injected no fault")
}

func TestProfileThatCannotApply(t *testing.T) {
	child.RunEnv(t, "idle hosts", []string{"DST_PROFILE=linez"}).
		Has(t, `DST_PROFILE=linez: expected a profile of Chaos, found "linez"; use one of these:`, "lines         for races")
	child.Run(t, "only loss", "-dst.profile=lines").Passes(t).Says(t, `the profile "lines" had no effect, since it needs a Go program`, `used "mixed" instead`)
	child.Run(t, "idle hosts", "-dst.profile=disk-errors").Passes(t).Says(t, `"disk-errors" had no effect, since it needs a target that uses its disk`)
	child.Run(t, "no chaos", "-dst.profile=lines").Passes(t).Says(t, "the test did not call World.Chaos")
	child.Run(t, "idle hosts", "-dst.profile=crashes").Passes(t).HasNot(t, "profile")
}

func TestFailureKeepsItsProfile(t *testing.T) {
	const name, line = "fails after a pause", "Chaos profile: sequences"
	dir := t.TempDir()
	child.RunIn(t, dir, name, []string{"DST_PROFILE=sequences", "DST_SHRINK=1m"}).
		Has(t, line, " -dst.profile=sequences -dst.seed=").Reports(t, line)
	files, err := filepath.Glob(filepath.Join(dir, "testdata/dst/TestChild/*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("got the saved failures %q, %v", files, err)
	}
	if saved := child.ReadFile(t, files[0]); !strings.Contains(saved, "\nprofile sequences\n") {
		t.Errorf("the saved failure lacks its profile:\n%s", saved)
	}
	for _, flag := range []string{"-dst.profile=", "-dst.profile=fault-free"} {
		child.RunIn(t, dir, name, nil, "-dst.seeds=kept", flag).Has(t, "a host was paused", line).HasNot(t, "out of date")
	}
	if got := profilesOf(t, name, "report", "-dst.profile=sequences"); !slices.Contains(got, "sequences") {
		t.Errorf("the reports have the profiles %q", got)
	}

	if err := os.WriteFile(files[0], []byte("dst saved failure 12\nprofile linez\nend\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	child.RunIn(t, dir, name, nil, "-dst.seeds=kept").Has(t, `line 2: expected a profile of Chaos, found "linez"`)
}

func TestDrawnProfileIsNotSaved(t *testing.T) {
	dir := t.TempDir()
	child.RunIn(t, dir, "fails after a pause", []string{"DST_SHRINK=1m"}).Has(t, "Chaos profile: ").HasNot(t, "-dst.profile")
	files, err := filepath.Glob(filepath.Join(dir, "testdata/dst/TestChild/*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("got the saved failures %q, %v", files, err)
	}
	if saved := child.ReadFile(t, files[0]); strings.Contains(saved, "\nprofile ") {
		t.Errorf("the saved failure names a profile:\n%s", saved)
	}
}

// The seeds of one profile say nothing about the rate of a failure in all seeds.
func TestSelectedProfileMeasuresNoRate(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	const name = "fails after a pause"
	dir := t.TempDir()
	child.RunIn(t, dir, name, []string{"DST_SHRINK=1m"}, "-dst.profile=delays", "-dst.seeds=30").Has(t, "a host was paused")
	files, err := filepath.Glob(filepath.Join(dir, "testdata/dst/TestChild/*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("got the saved failures %q, %v", files, err)
	}
	if saved := child.ReadFile(t, files[0]); strings.Contains(saved, " seeds\n") {
		t.Errorf("the saved failure has a rate:\n%s", saved)
	}

	const fixed = "idle hosts"
	child.RunIn(t, dir, fixed, nil, "-dst.seeds=kept").Passes(t).HasNot(t, "[profile-ruled-out]")
	child.RunIn(t, dir, fixed, nil, "-dst.verify", "-dst.profile=fault-free").Passes(t).Says(t, "had the profile fault-free [verify-skipped]").HasNot(t, "confidence")
}
