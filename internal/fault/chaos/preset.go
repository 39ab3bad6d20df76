package chaos

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/sched"
)

// A preset is a named profile. Most faults find their bugs only if they have much of a run to
// themselves, so all presets that a test can have get the same share of its seeds.
type preset struct {
	name  string
	finds string // the kind of bug that it is for
	needs string // what a test must have for it

	main     func(*kind) bool   // selects the kinds that it concentrates on, or is nil
	requires func(*Engine) bool // a precondition besides a possible main kind, or nil

	pure          bool // it never has side kinds
	noLines       bool // its side kinds include none at lines
	few           bool // it has one to three faults
	lengths       span // of its faults, if not the seed's own
	sparesStartup bool // see fault.admitAtLine
}

// The presets that other code refers to.
const (
	faultFree  = "fault-free" // has its share in Engine.drawMix
	mixed      = "mixed"      // also stands in for a preset until the workload uses what that affects
	onlyPauses = "pauses"
	inSequence = "sequences"
	noPower    = "crashes"
	onlyPower  = "power-losses"
	recovery   = "recovery"
)

const (
	needsDown = "a target that may go down, and "
	needsDisk = "a target that uses its disk, and "
)

// presets is in the order of the first seeds. A test has only five by default, so those differ most.
var presets = []preset{
	{name: faultFree, finds: "bugs that need no fault"},
	{
		name: onlyPower, finds: "missing fsyncs",
		needs: needsDown + "PowerLosses",
		main:  among(powerLosses | repeatedKills), requires: selects(powerLosses),
	},
	{
		name: "connections", finds: "bugs in reconnecting and retrying",
		needs: "a target with TCP connections, and a kind that breaks one",
		main:  func(k *kind) bool { return k.class == sched.ClassConnection },
	},
	{
		name: "lines", finds: "races between a goroutine and a pause, shutdown or crash",
		needs: "a Go program that may go down, and either Pauses, or Stalls with Restarts, Crashes or PowerLosses",
		main:  (*kind).atAnyLine, sparesStartup: true,
	},
	{
		name: "partitions", finds: "split brains, and bugs in merging",
		needs: "two hosts, and Partitions, Flapping, Clogging or InterfaceOutages",
		main:  among(cuts),
	},
	{
		name: recovery, finds: "files that a disk error has left damaged",
		needs: needsDisk + "FullDisks or FailingDisks with Crashes or Restarts",
		main:  among(badDisks), requires: selects(crashes | restarts),
	},
	{name: mixed, finds: "bugs that need faults of unrelated kinds", noLines: true},
	{
		name: noPower, finds: "updates that a crash leaves half done",
		needs: needsDown + "Crashes",
		main:  among(crashes | repeatedKills), requires: selects(crashes),
	},
	{
		name: "restarts", finds: "bugs in shutting down and rejoining",
		needs: needsDown + "Restarts",
		main:  among(restarts),
	},
	{
		name: "slow-starts", finds: "requests that arrive before a process is ready",
		needs: needsDown + "Pauses with Crashes or Restarts",
		main:  (*kind).leadsToSlowStart, requires: selects(pauses, crashes|restarts),
	},
	{
		name: "packets", finds: "reliance on the order or the arrival of messages",
		needs: "two hosts, and a kind that affects packets or names",
		main:  func(k *kind) bool { return k.class == sched.ClassNetwork && !k.in(cuts) },
	},
	{
		name: "disk-errors", finds: "errors that are ignored, or that leave a process broken",
		needs: needsDisk + "FullDisks or FailingDisks",
		main:  among(badDisks), pure: true,
	},
	{
		name: "delays", finds: "reliance on timeouts and clocks",
		needs: "Pauses, SlowDisks, ClockSteps or ClockDrift",
		main:  (*kind).delays,
	},
	{
		name: onlyPauses, finds: "a deposed leader that acts on an old check",
		needs: "two targets with Go programs that may go down, and Pauses",
		main:  (*kind).pausesAtLines, requires: severalTargets, sparesStartup: true,
	},
	{
		name: inSequence, finds: "lost decisions, and bugs in catching up",
		needs: "two targets that may go down, and Partitions with Crashes, PowerLosses or Pauses",
		main:  (*kind).isSequence, noLines: true,
	},
	{
		name: "few-outages", finds: "bugs that need a long outage, and that further faults would hide",
		needs: "a kind that stops, pauses or cuts off a host",
		main:  (*kind).isOutage, pure: true, few: true, lengths: longOutages,
	},
	{
		name: "few-errors", finds: "bugs that need one failed call, and that further faults would hide",
		needs: "a target that uses TCP or its disk, and a kind that fails those calls",
		main:  func(k *kind) bool { return k.in(badDisks|1<<askedBit) || k.class == sched.ClassConnection }, pure: true, few: true,
	},
}

func among(set Kinds) func(*kind) bool {
	return func(k *kind) bool { return k.in(set) && !k.isSequence() }
}

// selects returns a precondition: the test has a kind from each of the sets.
func selects(sets ...Kinds) func(*Engine) bool {
	return func(e *Engine) bool {
		return !slices.ContainsFunc(sets, func(set Kinds) bool { return e.config.Kinds&set == 0 })
	}
}

func (k *kind) leadsToSlowStart() bool {
	return k.aim == slowStart || k.in(crashes|restarts) && !k.variant
}

func (k *kind) delays() bool {
	return k.class == sched.ClassClock || k.in(pauses|slowDisks) && !k.variant
}

func (k *kind) isOutage() bool {
	return k.zonal || k.in(crashes|powerLosses|restarts|pauses|cuts|1<<lostDisksBit|1<<injectedBit) && !k.variant
}

func (p *preset) isMain(k *kind) bool { return p.main != nil && p.main(k) }

// suits reports whether the configuration allows p.
func (p *preset) suits(e *Engine) bool {
	if p.requires != nil && !p.requires(e) {
		return false
	}
	return p.main == nil || slices.ContainsFunc(e.allowed, p.main)
}

// drawPreset deals the presets to consecutive seeds, so that even a short sweep has each of them. If
// one does not suit the test, a random other one takes its place.
func (e *Engine) drawPreset() *preset {
	suits := func(p *preset) bool { return p.suits(e) }
	if p := presetNamed(e.config.Mode.Profile); p != nil {
		return pick(suits(p), p, presetNamed(mixed))
	}
	var deck []*preset
	for i, p := range presets {
		if p.name != faultFree {
			deck = append(deck, &presets[i])
		}
	}
	// Each deal has another order, or else a shard or a worker could get only some presets.
	position, size := e.sim.Seed()-1, uint64(len(deck))
	if deal := position / size; deal > 0 {
		shuffle(deck, deal)
	}
	if p := deck[position%size]; e.nth == 1 && suits(p) {
		return p
	}
	shuffle(deck, e.draws("preset", 0).Uint64())
	return deck[slices.IndexFunc(deck, suits)]
}

func (p *preset) String() string { return p.name }

// presetNamed returns the preset with a name, or nil.
func presetNamed(name string) *preset {
	if i := slices.IndexFunc(presets, func(p preset) bool { return p.name == name }); i >= 0 {
		return &presets[i]
	}
	return nil
}

// CheckProfile returns an error unless name is that of a profile, or empty.
func CheckProfile(name string) error {
	if name == "" || presetNamed(name) != nil {
		return nil
	}
	var choices string
	for _, p := range presets {
		choices += fmt.Sprintf("\n\t%-13s for %s", p.name, p.finds)
	}
	return fmt.Errorf("expected a profile of Chaos, found %q; use one of these:%s", name, choices)
}

// ExplainProfile returns why a run has had another profile than the selected one, or none.
func ExplainProfile(selected, had string) notice.Notice {
	if had == "" {
		return notice.ProfileRuledOut.With(selected, "the test did not call World.Chaos")
	}
	reason := fmt.Sprintf("it needs %s during Chaos, which used %q instead", presetNamed(selected).needs, had)
	return notice.ProfileRuledOut.With(selected, reason)
}
