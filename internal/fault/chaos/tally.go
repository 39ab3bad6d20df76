package chaos

import (
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// Tally adds the profile and the faults of e, which may be nil, to t. A fault that kills hosts counts as
// its crashes and power losses, unless it damages files.
func (e *Engine) Tally(t *trial.Faults) {
	if e == nil || e.config.repeats != nil {
		return
	}
	t.Profile = e.had
	for _, f := range e.begun {
		switch {
		case f.rots:
			t.Add(f.kind.name, point.DiskDamage, 1)
		case f.crashes+f.powerLosses > 0:
			t.Add(kindOfBit(crashesBit).name, point.Crashes, f.crashes)
			t.Add(kindOfBit(powerLossesBit).name, point.Crashes|point.LostData, f.powerLosses)
		case f.kind != nil:
			t.Add(f.kind.name, f.family(), 1)
		}
	}
}

func kindOfBit(bit int) *kind { return Kinds(1 << bit).rows()[0] }

func (f *fault) family() point.Family {
	switch {
	case f.rots || f.kind.optIn && f.Class == sched.ClassDisk:
		return point.DiskDamage
	case badDisks&(1<<f.kind.bit) != 0:
		return point.DiskErrors
	}
	return point.FamilyOf(f.Class)
}
