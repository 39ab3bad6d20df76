package point

import (
	"cmp"
	"fmt"
	"strconv"
	"syscall"
	"time"
)

// A Kind is a kind of fault that can happen at a point. Saved failures and results hold its text.
type Kind string

// The kinds, with the fields of [Action] that they use.
const (
	Crash     Kind = "crash"      // Hosts, For
	PowerLoss Kind = "power-loss" // Hosts, For
	LoseDisk  Kind = "lose-disk"  // Hosts, For
	Stop      Kind = "stop"       // Hosts, For: a graceful stop
	Move      Kind = "move"       // Hosts, For: a crash, and a restart with a new address
	Pause     Kind = "pause"      // Hosts, For
	Unplug    Kind = "unplug"     // Hosts, For: the network interface is down
	ClockStep Kind = "clock-step" // Hosts, By, For
	Partition Kind = "partition"  // Links, For
	Rule      Kind = "rule"       // Rule, For, and Links with one empty end each; none means all packets

	// These crash a host, and damage a file before it boots.
	FlipBit Kind = "flip-bit" // Hosts, For, File, Keep: the offset of the byte whose lowest bit flips
	CutFile Kind = "cut-file" // Hosts, For, File, Keep

	Custom Kind = "custom" // a function of the test

	// These are faults of dst.World.AddFault, which Origin names.
	Inject Kind = "inject" // Hosts, For
	Apply  Kind = "apply"  // to the point's request; with For, also to those that follow

	// These apply to the connection of the point's message.
	Reset      Kind = "reset"
	Expire     Kind = "expire"
	BlackHole  Kind = "black-hole"
	Cutoff     Kind = "truncate" // Keep
	Delay      Kind = "delay"    // For
	EndSession Kind = "end-session"

	// These apply to the point's call.
	Fail   Kind = "fail"      // Err
	Reject Kind = "sql-error" // SQL

	// These apply to the datagram of the point's call.
	Drop      Kind = "drop"
	Duplicate Kind = "duplicate" // For: how much later the copy arrives
	Late      Kind = "late"      // For
)

// An SQLError is an error that a database server can return for any statement.
type SQLError string

// The errors. In PostgreSQL both abort the transaction, and in MySQL a deadlock rolls it back. A COMMIT
// that fails has rolled back.
const (
	Timeout  SQLError = "timeout"
	Deadlock SQLError = "deadlock"
)

// sqlErrorNames holds the names of the constants in package dst.
var sqlErrorNames = map[SQLError]string{Timeout: "SQLTimeout", Deadlock: "SQLDeadlock"}

// Check returns an error unless e is one of the constants.
func (e SQLError) Check() error {
	if sqlErrorNames[e] == "" {
		return fmt.Errorf("expected dst.SQLTimeout or dst.SQLDeadlock, found %q", e)
	}
	return nil
}

// An Action is one fault, in terms that do not depend on a seed or on a version of dst.
type Action struct {
	Kind   Kind
	Origin string `json:",omitempty"` // the name of the kind of Chaos that made it

	Hosts []string      `json:",omitempty"`
	Links [][2]string   `json:",omitempty"` // from and to
	Rule  string        `json:",omitempty"` // as for simnet.Network.Rule, without hosts
	For   time.Duration `json:",omitempty"`
	By    time.Duration `json:",omitempty"`
	Keep  int           `json:",omitempty"` // the number of bytes that still arrive
	Err   syscall.Errno `json:",omitempty"`
	SQL   SQLError      `json:",omitempty"`
	File  string        `json:",omitempty"`

	// Stall is how long the goroutine at the point stays there while the others of its process run.
	Stall time.Duration `json:",omitempty"`
}

// errorNames holds the errors with which a disk can fail a call.
var errorNames = map[syscall.Errno]string{syscall.EIO: "EIO", syscall.ENOSPC: "ENOSPC"}

// ErrorName returns the name of the constant for a disk's error, or else the error's text.
func ErrorName(err syscall.Errno) string { return cmp.Or(errorNames[err], strconv.Quote(err.Error())) }

// Rules returns the texts of the rules for an action of kind [Rule].
func (a *Action) Rules() (rules []string) {
	for _, l := range a.Links {
		if l[0] != "" {
			rules = append(rules, a.Rule+" from "+strconv.Quote(l[0]))
		} else {
			rules = append(rules, a.Rule+" to "+strconv.Quote(l[1]))
		}
	}
	if rules == nil {
		return []string{a.Rule}
	}
	return rules
}

// StallTimes returns how long the goroutine of a stall stays at its point before the fault begins, and
// how long afterwards.
func (a *Action) StallTimes() (before, after time.Duration) {
	switch a.Kind {
	case Stop:
		return 0, a.Stall
	case Pause:
		return 0, a.For + a.Stall
	}
	return a.Stall, 0
}

// Damage describes an action of kind [FlipBit] or [CutFile].
func (a *Action) Damage(host string) string {
	if a.Kind == CutFile {
		return fmt.Sprintf("%s crashed, and its file %s was cut to %d bytes", host, a.File, a.Keep)
	}
	return fmt.Sprintf("%s crashed, and a bit flipped in byte %d of its file %s", host, a.Keep, a.File)
}

// Kills reports whether faults of this kind end a process at once, and do nothing else to it.
func (k Kind) Kills() bool { return k == Crash || k == PowerLoss }

// Interrupts reports whether faults of this kind end or pause a process, and do nothing else to it.
func (k Kind) Interrupts() bool { return k.Kills() || k == Stop || k == Pause }

// OnConnection reports whether faults of this kind apply to the connection of a message.
func (k Kind) OnConnection() bool {
	return k == Reset || k == Expire || k == BlackHole || k == Cutoff || k == Delay || k == EndSession
}

// OnCall reports whether faults of this kind must happen just before a call, which they change.
func (k Kind) OnCall() bool {
	return k == Fail || k == Reject || k == Apply || k == Cutoff || k == Delay || k.OnDatagram()
}

// OnDatagram reports whether faults of this kind apply to a datagram that is about to be sent.
func (k Kind) OnDatagram() bool { return k == Drop || k == Duplicate || k == Late }
