package trial

import "cmp"

// A Severity says how much a fault demands of a service.
type Severity uint8

// The severities, from the mildest.
const (
	Disturbs   Severity = iota + 1 // the network, or timing
	Interrupts                     // a pause or a planned restart
	Kills                          // a crash, or a disk that fails calls
	LosesData                      // a power loss
	Corrupts                       // what only some services promise to survive
)

// Faults counts the faults that Chaos has injected in a run.
type Faults struct {
	Kinds   map[string]int // by name
	Worst   Severity
	Total   int
	Profile string `json:",omitempty"` // of the last call of Chaos, or "" if there was none
}

// Add counts n faults of a kind.
func (f *Faults) Add(kind string, s Severity, n int) {
	if n == 0 {
		return
	} else if f.Kinds == nil {
		f.Kinds = map[string]int{}
	}
	f.Kinds[kind] += n
	f.Worst, f.Total = max(f.Worst, s), f.Total+n
}

// Compare orders runs by their worst fault, and then by the number of their faults.
func (f Faults) Compare(g Faults) int {
	return cmp.Or(cmp.Compare(f.Worst, g.Worst), cmp.Compare(f.Total, g.Total))
}
