package chaos

import (
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/fault/custom"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A kind describes one type of fault.
type kind struct {
	bit        uint8 // in Kinds
	name       string
	class      sched.Class
	weight     float64            // higher for kinds that find more bugs; at lines, the faults in a run
	diskWeight float64            // replaces weight, if set, once a target has written to its disk
	udpWeight  float64            // likewise, once a host has received a datagram
	affects    usage              // what a workload must use for the kind to have an effect
	needs      func(*Engine) bool // a precondition for being in a run's mix, or nil
	optIn      bool               // not in the default set
	variant    bool               // of an earlier kind with the same bit, so a set does not list it
	follows    bool               // a variant that is also in each mix that has that kind
	counted    bool               // a sweep counts its effects apart from those of the other kinds with its bit
	zonal      bool               // it hits whole zones
	custom     *custom.Fault      // of the test, or nil
	sequence   func(*sequence)    // adds its faults, for drawSequence
	odds       float64            // of a kind at lines: its chance in a run that has such faults

	// draw fills in a fault without changing the world. It leaves begin nil to skip the fault.
	// A kind without draw has no timed faults.
	draw func(*fault, *sched.Stream)

	aim *aim // nil if its faults are never aimed at points
}

const (
	partitionsBit  = 0
	reorderingBit  = 5
	resetsBit      = 9
	crashesBit     = 11
	powerLossesBit = 12
	pausesBit      = 13
	slowDisksBit   = 18
	fullDisksBit   = 19
	restartsBit    = 26
	stallsBit      = 27

	sqlTimeoutsBit  = 32
	sqlDeadlocksBit = 33
	lostDisksBit    = 34
	injectedBit     = 35 // of all custom kinds with functions
	askedBit        = 36 // of the other custom kinds

	crashes, powerLosses Kinds = 1 << crashesBit, 1 << powerLossesBit

	restarts  Kinds = 1 << restartsBit
	pauses    Kinds = 1 << pausesBit
	slowDisks Kinds = 1 << slowDisksBit

	repeatedKills Kinds = 1<<14 | 1<<15                          // restart storms, and all hosts at once
	cuts          Kinds = 1<<partitionsBit | 1<<1 | 1<<2 | 1<<28 // the kinds that make hosts unreachable
	badDisks      Kinds = 1<<fullDisksBit | 1<<20                // the default kinds that fail calls
)

// kinds lists the kinds. Saved failures hold their names and positions, so new ones go at the end.
var kinds = [...]kind{
	{bit: 0, name: "partitions", class: sched.ClassNetwork, weight: 4, draw: partition, needs: severalHosts, affects: cuttable},
	{bit: 0, name: "outages", class: sched.ClassNetwork, aim: aimedOutage, affects: cuttable, needs: severalHosts, variant: true},
	{bit: 1, name: "flapping", class: sched.ClassNetwork, weight: 1, draw: flap, needs: severalHosts, affects: cuttable},
	{bit: 2, name: "clogging", class: sched.ClassNetwork, weight: 1, draw: clog, needs: severalHosts, affects: cuttable},
	{bit: 3, name: "loss", class: sched.ClassNetwork, weight: 1, draw: somePackets("drop", "dropped"), affects: network},
	{bit: 4, name: "duplication", class: sched.ClassNetwork, weight: 1, draw: somePackets("duplicate", "duplicated"), affects: datagrams},
	{bit: reorderingBit, name: "reordering", class: sched.ClassNetwork, weight: 1, draw: reorder, affects: network},
	{bit: 6, name: "corruption", class: sched.ClassNetwork, weight: 0.5, draw: somePackets("corrupt", "corrupted"), affects: network},
	{bit: 7, name: "slow links", class: sched.ClassNetwork, weight: 1, draw: slowLink, affects: network},
	{bit: 8, name: "narrow links", class: sched.ClassNetwork, weight: 0.5, draw: narrowLink, affects: network},
	{bit: resetsBit, name: "rebinds", class: sched.ClassNetwork, weight: 0.5, draw: rebind, needs: hasNAT},
	{bit: resetsBit, name: "resets", class: sched.ClassConnection, weight: 6, draw: reset, aim: aimedReset, affects: network | tcp},
	{bit: 10, name: "name trouble", class: sched.ClassNetwork, weight: 0.5, draw: failDNS, affects: dns},
	{bit: crashesBit, name: "crashes", class: sched.ClassKill, weight: 4, draw: crash, aim: aimedCrash, needs: oneMayFail},
	{bit: powerLossesBit, name: "power losses", class: sched.ClassKill, weight: 6, diskWeight: 16, draw: powerLoss, aim: aimedPowerLoss, needs: mayLosePower},
	{bit: 13, name: "pauses", class: sched.ClassPause, weight: 2, draw: pause, aim: aimedPause, needs: oneMayFail},
	{bit: 14, name: "restart storms", class: sched.ClassKill, weight: 1, draw: storm, needs: oneMayFail},
	{bit: 15, name: "all at once", class: sched.ClassKill, weight: 3, diskWeight: 32, draw: allAtOnce, aim: aimedAllAtOnce, needs: allMayFail},
	{bit: 16, name: "clock steps", class: sched.ClassClock, weight: 1, draw: clockStep},
	{bit: 17, name: "clock drift", class: sched.ClassClock, weight: 0.5, draw: clockDrift},
	{bit: slowDisksBit, name: "slow disks", class: sched.ClassDisk, weight: 1, draw: slowDisk, affects: diskAccess},
	{bit: fullDisksBit, name: "full disks", class: sched.ClassDisk, weight: 4, draw: fullDisk, aim: aimedFullDisk, affects: diskWrites},
	{bit: 20, name: "failing disks", class: sched.ClassDisk, weight: 4, draw: failingDisk, aim: aimedFailingDisk, affects: diskAccess},
	{bit: 21, name: "lying disks", class: sched.ClassDisk, weight: 1, draw: lyingDisk, optIn: true, affects: diskWrites},
	{bit: 22, name: "rotting disks", class: sched.ClassDisk, weight: 1, draw: rottingDisk, optIn: true, affects: diskAccess},
	{bit: 23, name: "clock jumps", class: sched.ClassClock, weight: 1, draw: clockJump, optIn: true},
	{bit: 24, name: "damaged packets", class: sched.ClassNetwork, weight: 1, draw: damagePackets, optIn: true, affects: network},
	{bit: 25, name: "black holes", class: sched.ClassConnection, weight: 3, draw: blackHole, aim: aimedBlackHole, affects: network | tcp},
	{bit: 26, name: "restarts", class: sched.ClassShutdown, weight: 3, draw: restart, aim: aimedRestart, needs: oneMayFail},
	{bit: stallsBit, name: "stalls"},
	{bit: 28, name: "interface outages", class: sched.ClassNetwork, weight: 2, udpWeight: 6, draw: unplug, affects: network},
	{bit: 29, name: "truncations", class: sched.ClassConnection, aim: aimedTruncation, affects: network | tcp},
	{bit: 29, name: "ended sessions", class: sched.ClassConnection, aim: aimedSessionEnd, affects: network | tcp},
	{bit: 30, name: "late replies", class: sched.ClassConnection, aim: aimedLateReply, affects: network | tcp},
	{bit: 31, name: "new addresses", class: sched.ClassKill, weight: 6, draw: move, needs: oneMayFail, optIn: true},
	{bit: sqlTimeoutsBit, name: "SQL timeouts", class: sched.ClassConnection, aim: aimSQLError(point.Timeout), affects: network | tcp, optIn: true},
	{bit: sqlDeadlocksBit, name: "SQL deadlocks", class: sched.ClassConnection, aim: aimSQLError(point.Deadlock), affects: network | tcp, optIn: true},
	{bit: 3, name: "lost datagrams", class: sched.ClassNetwork, aim: aimedDrop, affects: datagrams, variant: true, follows: true},
	{bit: 4, name: "duplicated datagrams", class: sched.ClassNetwork, aim: aimedDuplicate, affects: datagrams, variant: true, follows: true},
	{bit: reorderingBit, name: "late datagrams", class: sched.ClassNetwork, aim: aimedLateness, affects: datagrams, variant: true, follows: true},
	{bit: pausesBit, name: "pauses at lines", class: sched.ClassPause, odds: 0.9, weight: 32, aim: pauseAtLine, affects: code, needs: oneMayFail, variant: true},
	{bit: 26, name: "restarts at lines", class: sched.ClassShutdown, odds: 0.25, weight: 8, aim: stopAtLine, affects: code, needs: mayStallAndEnd, variant: true},
	{bit: crashesBit, name: "crashes at lines", class: sched.ClassKill, odds: 0.6, weight: 16, aim: crashAtLine, affects: code, needs: mayStallAndEnd, variant: true},
	{bit: powerLossesBit, name: "power losses at lines", class: sched.ClassKill, odds: 0.25, weight: 8, aim: powerLossAtLine, affects: code, needs: mayStallAndLosePower, variant: true},
	{bit: partitionsBit, name: "shifting majorities", class: sched.ClassKill, weight: 8, draw: drawSequence, sequence: shiftMajority, needs: mayShift, affects: cuttable, variant: true},
	{bit: partitionsBit, name: "relapses", class: sched.ClassKill, weight: 4, draw: drawSequence, sequence: relapse, needs: mayRelapse, affects: cuttable, variant: true},
	{bit: partitionsBit, name: "lone wakeups", class: sched.ClassPause, weight: 2, draw: drawSequence, sequence: wakeAlone, needs: mayWakeAlone, affects: cuttable, variant: true},
	{bit: 22, name: "damaged files", class: sched.ClassKill, weight: 64, draw: damageFile, needs: oneMayFail, optIn: true, variant: true},
	{bit: pausesBit, name: "slow starts", class: sched.ClassPause, odds: 1, weight: 12, aim: slowStart, affects: code, needs: oneMayFail, variant: true},
	{bit: lostDisksBit, name: "lost disks", class: sched.ClassKill, weight: 6, draw: loseDisk, aim: aimedDiskLoss, needs: oneMayFail, optIn: true},
	{bit: partitionsBit, name: "zone partitions", class: sched.ClassNetwork, weight: 8, draw: partitionZone, needs: mayCutZones, affects: cuttable, variant: true, zonal: true, counted: true},
	{bit: powerLossesBit, name: "zone power losses", class: sched.ClassKill, weight: 8, diskWeight: 16, draw: killZone, aim: aimZoneKill(), needs: mayKillZones, variant: true, zonal: true, counted: true},
}

func severalHosts(e *Engine) bool   { return len(e.targets())+len(e.networkOnly()) > 1 }
func severalTargets(e *Engine) bool { return len(e.targets()) > 1 }
func mayReplicate(e *Engine) bool   { return len(e.targets()) > 2 }
func hasNAT(e *Engine) bool         { return len(e.net.Gateways()) > 0 }
func oneMayFail(e *Engine) bool     { return e.config.Down >= 0 }
func mayLosePower(e *Engine) bool   { return oneMayFail(e) && !e.profile.sparesPower }
func allMayFail(e *Engine) bool {
	return e.config.Down > 0 && severalTargets(e) && e.config.Down == len(e.units(e.targets()))
}

// Kinds is a set of fault kinds. Its low 32 bits are those of dst.Kinds.
type Kinds uint64

const allKinds = ^Kinds(0)

// Default returns the kinds that are used if a test selects none.
func Default() Kinds {
	var set Kinds
	for _, k := range allKinds.rows() {
		if !k.optIn {
			set |= 1 << k.bit
		}
	}
	return set
}

func (set Kinds) rows() (rows []*kind) {
	for i := range kinds {
		if set&(1<<kinds[i].bit) != 0 {
			rows = append(rows, &kinds[i])
		}
	}
	return rows
}

func (set Kinds) String() string {
	if set == 0 {
		return "none"
	}
	return join(slices.DeleteFunc(set.rows(), func(k *kind) bool { return k.variant }))
}

func join(rows []*kind) string { return strings.Join(names(rows), ", ") }

func (k *kind) in(set Kinds) bool { return set&(1<<k.bit) != 0 }

func (k *kind) weightFor(used usage) float64 {
	return max(k.weight, pick(used&diskWrites != 0, k.diskWeight, 0), pick(used&datagrams != 0, k.udpWeight, 0))
}

// position returns the index of k in the table. A custom kind has targets of its own, and needs none.
func (k *kind) position() uint64 { return uint64(max(0, slices.Index(allKinds.rows(), k))) }

// rows returns the kinds that the run has: those of the configuration that its profile has not given up.
func (e *Engine) rows() []*kind {
	return slices.DeleteFunc(slices.Clone(e.selected), func(k *kind) bool { return !k.in(e.config.Kinds) })
}

func (k *kind) String() string { return k.name }
