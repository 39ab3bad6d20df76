package chaos

import (
	"slices"
	"strings"
	"testing"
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
