package trial

import "github.com/dstkit/dst/internal/fault/point"

// Faults counts the faults that Chaos has injected in a run.
type Faults struct {
	Kinds    map[string]int // by name
	Families point.Family
	Total    int
	Profile  string `json:",omitempty"` // of the last call of Chaos, or "" if there was none

	Scripted point.Family `json:",omitempty"` // the families of the test's own faults, which are not counted
}

// All returns the families of all faults, including the test's own.
func (f *Faults) All() point.Family { return f.Families | f.Scripted }

// Add counts n faults of a kind.
func (f *Faults) Add(kind string, family point.Family, n int) {
	if n == 0 {
		return
	} else if f.Kinds == nil {
		f.Kinds = map[string]int{}
	}
	f.Kinds[kind] += n
	f.Families |= family
	f.Total += n
}
