package report

import "testing"

// Scripted faults are not counted, so the table must not deny them.
func TestTableSpeaksOnlyOfChaos(t *testing.T) {
	for want, g := range map[string]Group{
		"none from Chaos":                     {Seeds: 4, Free: 4},
		"crashes (3); 1 with none from Chaos": {Seeds: 4, Free: 1, Faults: map[string]uint64{"crashes": 3}},
	} {
		if got := g.shared(Group{}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRowListsTheSeedOfItsReport(t *testing.T) {
	for want, diagnosed := range map[string]uint64{"1, 2, 3, …": 3, "1, 2, 4, …": 4, "1, 2, 5, …": 5} {
		g := Group{Mildest: diagnosed, Minimized: []uint64{1, 2, 3, 4, 5}}
		if got := g.examples(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
