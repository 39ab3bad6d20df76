package diagnose

import (
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/sched"
)

// drawnDisturbances names the effects of random decisions, other than the faults of Chaos and power losses.
var drawnDisturbances = map[sched.Choice]cause.Disturbance{
	sched.ChooseLatency:    cause.PacketLatency,
	sched.ChooseLoss:       "packet loss",
	sched.ChooseBurst:      "packet loss",
	sched.ChooseCorruption: "packet corruption",
	sched.ChooseDuplicate:  "packet duplication",
	sched.ChooseReorder:    "packet reordering",
	sched.ChooseRule:       familyName(point.Partitions),
	sched.ChooseName:       "DNS failure",
	sched.ChooseIO:         familyName(point.DiskErrors),
	sched.ChooseTime:       cause.DiskLatency,
	sched.ChooseWrite:      familyName(point.DiskDamage),
	sched.ChooseClock:      familyName(point.Clocks),
	sched.ChooseProbe:      "Buggify or Knob",
	sched.ChooseStall:      cause.Stall,
	sched.ChooseQuirk:      cause.Quirk,
}

func familyName(f point.Family) cause.Disturbance {
	return cause.Disturbance(point.Need{Family: f}.String())
}

// scriptedDisturbance names an injection, or returns "" if it is not the test's own.
func scriptedDisturbance(in *event.Injection) cause.Disturbance {
	switch {
	case in.Fault == nil || in.Fault.Kind != event.Script:
		return ""
	case in.Fault.Class == sched.ClassLink:
		return "link setting"
	case in.Fault.Class == sched.ClassDisk:
		return "disk setting"
	case in.Exit != nil && in.Exit.Fate == event.Stopped:
		return familyName(point.Restarts)
	}
	return familyName(point.FamilyOf(in.Fault.Class))
}

// addDisturbances adds to a cause what the evidence names, and the cause's faults do not.
func addDisturbances(c *cause.Requirements, evidence []report.Evidence) {
	for _, v := range evidence {
		named := slices.ContainsFunc(c.Faults, func(n point.Need) bool { return familyName(n.Family) == v.Disturbance })
		switch {
		case v.Disturbance == "" || named || scriptedFamilies([]report.Evidence{v}) != 0:
		case v.Proof == report.Required:
			c.Disturbances = append(c.Disturbances, v.Disturbance)
		default:
			c.Suspects = append(c.Suspects, v.Disturbance)
		}
	}
	if len(c.Faults)+len(c.Disturbances) > 0 {
		c.Suspects = nil
	}
	c.Disturbances = slices.Compact(slices.Sorted(slices.Values(c.Disturbances)))
	c.Suspects = slices.Compact(slices.Sorted(slices.Values(c.Suspects)))
}
