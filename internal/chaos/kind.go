package chaos

import (
	"strings"

	"github.com/dstkit/dst/sched"
)

// A kind describes one type of fault.
type kind struct {
	name   string
	class  sched.Class
	weight float64            // higher for kinds that find more bugs
	needs  func(*Engine) bool // a precondition for being in a run's mix, or nil
	optIn  bool               // not in the default set

	// draw fills in a fault without changing the world. It leaves begin nil to skip the fault.
	draw func(*fault, *sched.Stream)
}

// kinds has one row for each bit of dst.Kinds, in order. Add rows only at the end.
var kinds = [...]kind{
	{name: "partitions", class: sched.ClassNetwork, weight: 4, draw: partition, needs: severalHosts},
	{name: "flapping", class: sched.ClassNetwork, weight: 1, draw: flap, needs: severalHosts},
	{name: "clogging", class: sched.ClassNetwork, weight: 1, draw: clog, needs: severalHosts},
	{name: "loss", class: sched.ClassNetwork, weight: 1, draw: somePackets("drop", "dropped")},
	{name: "duplication", class: sched.ClassNetwork, weight: 1, draw: somePackets("duplicate", "duplicated")},
	{name: "reordering", class: sched.ClassNetwork, weight: 1, draw: reorder},
	{name: "corruption", class: sched.ClassNetwork, weight: 0.5, draw: somePackets("corrupt", "corrupted")},
	{name: "slow links", class: sched.ClassNetwork, weight: 1, draw: slowLink},
	{name: "narrow links", class: sched.ClassNetwork, weight: 0.5, draw: narrowLink},
	{name: "rebinds", class: sched.ClassNetwork, weight: 0.5, draw: rebind, needs: hasNAT},
	{name: "name trouble", class: sched.ClassNetwork, weight: 0.5, draw: failDNS},
	{name: "crashes", class: sched.ClassKill, weight: 4, draw: crash, needs: oneMayFail},
	{name: "power losses", class: sched.ClassKill, weight: 16, draw: powerLoss, needs: oneMayFail},
	{name: "pauses", class: sched.ClassPause, weight: 2, draw: pause, needs: oneMayFail},
	{name: "restart storms", class: sched.ClassKill, weight: 1, draw: storm, needs: oneMayFail},
	{name: "all at once", class: sched.ClassKill, weight: 16, draw: allAtOnce, needs: allMayFail},
	{name: "clock steps", class: sched.ClassClock, weight: 1, draw: clockStep},
	{name: "clock drift", class: sched.ClassClock, weight: 0.5, draw: clockDrift},
	{name: "slow disks", class: sched.ClassDisk, weight: 1, draw: slowDisk},
	{name: "full disks", class: sched.ClassDisk, weight: 0.5, draw: fullDisk},
	{name: "failing disks", class: sched.ClassDisk, weight: 0.5, draw: failingDisk},
	{name: "lying disks", class: sched.ClassDisk, weight: 1, draw: lyingDisk, optIn: true},
	{name: "rotting disks", class: sched.ClassDisk, weight: 1, draw: rottingDisk, optIn: true},
	{name: "clock jumps", class: sched.ClassClock, weight: 1, draw: clockJump, optIn: true},
	{name: "damaged packets", class: sched.ClassNetwork, weight: 1, draw: damagePackets, optIn: true},
}

func severalHosts(e *Engine) bool { return len(e.targets()) > 1 }
func hasNAT(e *Engine) bool       { return len(e.net.Gateways()) > 0 }
func oneMayFail(e *Engine) bool   { return e.config.Down >= 0 }
func allMayFail(e *Engine) bool   { return severalHosts(e) && e.config.Down == len(e.targets()) }

// Kinds is a set of fault kinds: bit i selects row i of the table.
type Kinds uint32

const allKinds Kinds = 1<<len(kinds) - 1

// Default returns the kinds that are used if a test selects none.
func Default() Kinds { return where(func(k *kind) bool { return !k.optIn }) }

func where(match func(*kind) bool) (set Kinds) {
	for i := range kinds {
		if match(&kinds[i]) {
			set |= 1 << i
		}
	}
	return set
}

func (set Kinds) rows() (rows []*kind) {
	for i := range kinds {
		if set&(1<<i) != 0 {
			rows = append(rows, &kinds[i])
		}
	}
	return rows
}

func (set Kinds) String() string {
	if set == 0 {
		return "none"
	}
	return strings.Join(names(set.rows()), ", ")
}

func (k *kind) String() string { return k.name }
