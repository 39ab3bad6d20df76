package saved

import "testing"

func TestRatesOfEarlierReleasesGetMoreSeeds(t *testing.T) {
	current := Inline(1, "dst saved failure 12\n# under 1 of 50 seeds\nend\n")
	earlier := Inline(1, "dst saved failure 11\n# under 1 of 50 seeds\nend\n")
	if got, want := earlier.SearchSeeds(), 4*current.SearchSeeds(); got != want {
		t.Errorf("a search has %d seeds, want %d", got, want)
	}
	few, _ := Verification([]*Failure{current})
	many, _ := Verification([]*Failure{current, earlier})
	if many.Len() != 4*few.Len() {
		t.Errorf("a verification has %d seeds, want %d", many.Len(), 4*few.Len())
	}
}
