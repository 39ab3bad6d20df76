package point

import (
	"syscall"
	"time"
)

// A Kind is a kind of fault that can happen at a point. Saved failures and results hold its text.
type Kind string

// The kinds, with the fields of [Action] that they use.
const (
	Crash     Kind = "crash"      // Hosts, For
	PowerLoss Kind = "power-loss" // Hosts, For
	Stop      Kind = "stop"       // Hosts, For: a graceful stop
	Move      Kind = "move"       // Hosts, For: a crash, and a restart with a new address
	Pause     Kind = "pause"      // Hosts, For
	Unplug    Kind = "unplug"     // Hosts, For: the network interface is down
	ClockStep Kind = "clock-step" // Hosts, By, For
	Partition Kind = "partition"  // Links, For
	Rule      Kind = "rule"       // Rules, For

	// These apply to the connection of the point's message.
	Reset      Kind = "reset"
	Expire     Kind = "expire"
	BlackHole  Kind = "black-hole"
	Cutoff     Kind = "truncate" // Keep
	Delay      Kind = "delay"    // For
	EndSession Kind = "end-session"

	// These apply to the point's call.
	Fail Kind = "fail" // Err
	Drop Kind = "drop"
)

// An Action is one fault, in terms that do not depend on a seed or on a version of dst.
type Action struct {
	Kind  Kind
	Hosts []string      `json:",omitempty"`
	Links [][2]string   `json:",omitempty"` // from and to
	Rules []string      `json:",omitempty"` // as for simnet.Network.Rule
	For   time.Duration `json:",omitempty"`
	By    time.Duration `json:",omitempty"`
	Keep  int           `json:",omitempty"` // the number of bytes that still arrive
	Err   syscall.Errno `json:",omitempty"`
}
