package chaos

import (
	"github.com/dstkit/dst/internal/event/trial"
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
			t.Add(f.kind.name, trial.Corrupts, 1)
		case f.crashes+f.powerLosses > 0:
			t.Add(kindOfBit(crashesBit).name, trial.Kills, f.crashes)
			t.Add(kindOfBit(powerLossesBit).name, trial.LosesData, f.powerLosses)
		case f.kind != nil:
			t.Add(f.kind.name, f.kind.severity(), 1)
		}
	}
}

func kindOfBit(bit int) *kind { return Kinds(1 << bit).rows()[0] }

func (k *kind) severity() trial.Severity {
	switch {
	case k.optIn && k.class != sched.ClassKill && k.class != sched.ClassConnection:
		return trial.Corrupts
	case badDisks&(1<<k.bit) != 0 || k.class == sched.ClassKill:
		return trial.Kills
	case k.class == sched.ClassShutdown || k.class == sched.ClassPause:
		return trial.Interrupts
	}
	return trial.Disturbs
}
