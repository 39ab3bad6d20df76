package chaos

import (
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// ProfileNames is for the tests that need a world.
func ProfileNames() (all []string) {
	for _, p := range presets {
		all = append(all, p.name)
	}
	return all
}

func TestPresetsAreDescribed(t *testing.T) {
	for i, p := range presets {
		if presetNamed(p.name) != &presets[i] || strings.Trim(p.name, "abcdefghijklmnopqrstuvwxyz-") != "" {
			t.Errorf("expected a unique name that a shell needs no quotes for, found %q", p.name)
		}
		if p.finds == "" || p.main != nil && p.needs == "" {
			t.Errorf("%s: expected texts for finds and needs, found %q and %q", p.name, p.finds, p.needs)
		}
	}
}

func TestEachKindIsAMainOne(t *testing.T) {
	for _, k := range (Default() &^ (1 << stallsBit)).rows() {
		if !slices.ContainsFunc(presets, func(p preset) bool { return p.isMain(k) }) {
			t.Errorf("no preset concentrates on %s", k)
		}
	}
}

// A saved failure of version 11 needs the profile that its release drew for its seed.
func TestReleasedSeedsKeepTheirPresets(t *testing.T) {
	for _, test := range []struct {
		targets int
		kinds   Kinds
		want    string // the initials for seeds 1 to 24
	}{
		{3, Default(), "lslllpllplpplllpplllpppp"},
		{1, Default(), "mmmmmlmmlmlmlmmlmmmmmmmm"},
		{1, crashes, "lslllllllllmllllmlllmmmm"},
	} {
		var got strings.Builder
		for seed := range uint64(24) {
			e := &Engine{sim: sched.New(seed + 1), net: new(simnet.Network), nth: 1, named: make([]Host, test.targets)}
			e.config = Config{Kinds: test.kinds, NetworkOnly: []string{}, Mode: trial.Mode{Generation: 11}}
			e.selected = test.kinds.rows()
			got.WriteByte(e.drawFormerPreset().name[0])
		}
		if got.String() != test.want {
			t.Errorf("%d targets: got %s, want %s", test.targets, &got, test.want)
		}
	}
}
