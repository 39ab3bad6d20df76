package trial

// Work counts what a pass is worth, for one run or for many.
type Work struct {
	Faults     uint64 `json:"faults,omitempty"`     // that took effect, those of the test included
	Operations uint64 `json:"operations,omitempty"` // of Host.Clients, without those of the checks
	Succeeded  uint64 `json:"succeeded,omitempty"`  // likewise
	Compared   uint64 `json:"compared,omitempty"`   // the operations that oracles have checked
}

// Add adds the work of other runs.
func (w *Work) Add(other Work) {
	w.Faults += other.Faults
	w.Operations += other.Operations
	w.Succeeded += other.Succeeded
	w.Compared += other.Compared
}
