package dst

import (
	"time"

	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/world"
)

// Chaos selects and limits the faults that [World.Chaos] injects. The zero value injects
// [DefaultKinds] of faults into all hosts with a main for 30 seconds.
type Chaos struct {
	// Hosts names the target hosts. The default is every host with a main, including hosts
	// declared later, except those in NetworkOnly and Clients, and those of package sims3.
	Hosts []string

	// NetworkOnly names dependencies and clients that get network faults but never go down. They
	// may be partitioned from the targets, which does not count toward Down. Hosts in neither list
	// are not partitioned, and their connections are not broken.
	//
	// Nil means the hosts with a main that are not targets or, for a single target without such
	// hosts, all others. With nil, any connection of a target may break.
	NetworkOnly []string

	// Clients names the hosts whose code is under test as a client of the other hosts:
	//
	//	w.Chaos(dst.Chaos{Clients: []string{"app"}})
	//
	// They get stalls and network faults, but never go down. The servers are the targets, so they
	// restart, crash and pause. The default for Kinds then leaves out [FullDisks] and [FailingDisks].
	Clients []string

	// Down is how many hosts may be down, paused, or partitioned from the majority at once.
	// Zero means a minority, but at least one; a negative value means none. If it covers all
	// hosts, they may also fail simultaneously.
	Down int

	// CountZones makes Down count zones instead of hosts: see [Host.Zone]. A zone counts as down if any of
	// its targets does. A host without a zone counts as a zone of its own.
	CountZones bool

	// Split allows partitions that leave no majority: partitioned hosts do not count toward Down.
	// Use it for services that need not make progress until the faults end.
	Split bool

	// Ready, if set, reports whether restarted hosts have rejoined the service. They count as down
	// until it returns nil. It runs on a goroutine that belongs to no host, and must not block.
	Ready func() error

	// Until is how long faults are injected, in virtual time from the call. Zero means 30 seconds.
	Until time.Duration

	// Kinds is the set from which each seed picks its fault kinds. Zero means [DefaultKinds].
	Kinds Kinds

	// MaxFaults limits the number of faults in a run, which makes its failures easier to read. The
	// first then comes at a random time. RestartStorm, AllAtOnce, Flapping and Clogging count as one
	// fault each time, and Stalls and Degraded do not count. Zero means no limit.
	MaxFaults int

	// SQLErrors adds these errors to the kinds. They hit commits and the statements that use a table,
	// on connections to PostgreSQL or MySQL without TLS. See [Scenario.SQLError].
	SQLErrors []SQLError

	// LostDisks adds the fault of [Host.LoseDisk] to the kinds. The host then counts as down until Ready
	// succeeds, or for good if that is nil. At most a minority of the targets, but at least one, are in
	// that state at once.
	LostDisks bool

	// Degraded leaves Down hosts broken at the end, so that the healthy majority has to make
	// progress without them. [World.HealAll] restores them. They crash, lose power, or are paused or
	// partitioned, as far as Kinds allows; if it allows none of these, they are partitioned. Hosts that
	// are not yet Ready are among them.
	Degraded bool
}

// Kinds is a set of fault kinds for [World.Chaos]:
//
//	dst.DefaultKinds | dst.LyingDisks // the default kinds, and disks that ignore fsync
//	dst.DefaultKinds &^ dst.Pauses    // the default kinds except pauses
type Kinds uint32

const (
	Partitions   Kinds = 1 << iota // two sides, an isolated host, a bridge, a ring, or one direction
	Flapping                       // a host is repeatedly partitioned and reconnected
	Clogging                       // hosts are partitioned one by one and reconnected in random order
	Loss                           // packets are dropped
	Duplication                    // packets arrive twice
	Reordering                     // some packets are delayed and overtaken
	Corruption                     // packets are corrupted and fail their checksum
	SlowLinks                      // packets are delayed
	NarrowLinks                    // a host's uplink is limited to between 50 kbit/s and 6.4 Mbit/s
	Resets                         // a firewall, load balancer or NAT loses its state: one TCP connection is reset, or all mappings are dropped
	NameTrouble                    // the DNS server fails, is slow, or does not respond
	Crashes                        // a process is killed and restarted
	PowerLosses                    // a machine loses power, and possibly unsynced data
	Pauses                         // a process is paused, also between two statements
	RestartStorm                   // a host crashes repeatedly while it starts
	AllAtOnce                      // all hosts crash or lose power together, if Down allows it
	ClockSteps                     // a wall clock steps by up to 128 ms, which NTP tolerates
	ClockDrift                     // a clock runs fast or slow by up to 500 parts per million
	SlowDisks                      // disk operations are slow; an fsync takes up to a second
	FullDisks                      // calls that need space fail with ENOSPC
	FailingDisks                   // reads, writes or fsyncs fail with EIO

	// These are not in DefaultKinds, because only some services promise to survive them.
	LyingDisks     // fsync succeeds without persisting anything
	RottingDisks   // data read back differs from the data written, or a file is cut; on a minority of the hosts
	ClockJumps     // a wall clock steps by up to a day
	DamagedPackets // a payload bit is flipped, and the checksum still matches

	BlackHoles       // one TCP connection silently drops all packets, even after healing
	Restarts         // a process is stopped as by [Host.Stop], and is restarted
	Stalls           // goroutines are descheduled and timers fire late, as on a busy machine
	InterfaceOutages // a host's interface is down: no host reaches it, and its sends fail with ENETUNREACH
	Hangups          // a connection is closed cleanly inside a message, or a ready-made server ends a session
	LateReplies      // a response arrives just as the client times out

	// NewAddresses, which is not in DefaultKinds, restarts a host with another IP address, as
	// [Host.ChangeAddr] does.
	NewAddresses

	// DefaultKinds holds the kinds that a correct service survives, however often they occur. A
	// process whose disk is full or failing may exit with an error or panic, and is restarted.
	DefaultKinds = (LyingDisks - 1) | BlackHoles | Restarts | Stalls | InterfaceOutages | Hangups | LateReplies
)

// String returns a list such as "partitions, crashes".
func (k Kinds) String() string { return chaos.Kinds(k).String() }

// Faults controls the fault injection that [World.Chaos] started.
type Faults world.Faults

func (f *Faults) impl() *world.Faults { return (*world.Faults)(f) }

// Chaos starts injecting random faults and returns at once, so that the test can run its workload.
// After c.Until, everything is healed as by [World.HealAll]; [Faults.Wait] blocks until then.
//
// Each seed picks some of the kinds and a rate for each, so runs range from fault-free to severe,
// and some have only one kind. Half of the crashes, resets and the like are aimed at a [Point], so
// that rare operations get as many as frequent ones. [Loss], [Duplication] and [Reordering] are also
// aimed at single datagrams. In many seeds, a process is also paused, stopped or killed while one of
// its goroutines is stalled at a line of code, and faults wait while the workload of [Host.Clients]
// makes too little progress. Each fault is logged. Links and disks that the test has not configured
// get the latencies of a data center and an SSD.
//
// Chaos must be called from the test's body. It panics if there is no target host, if c is
// invalid, or if an earlier call is still injecting faults.
func (w *World) Chaos(c Chaos) *Faults {
	config := chaos.Config{
		Hosts: c.Hosts, NetworkOnly: c.NetworkOnly, Clients: c.Clients,
		Down: c.Down, CountZones: c.CountZones, Split: c.Split, Ready: c.Ready, Degraded: c.Degraded,
		Until: c.Until, MaxFaults: c.MaxFaults, Kinds: chaos.Kinds(c.Kinds), LostDisks: c.LostDisks,
	}
	for _, e := range c.SQLErrors {
		config.SQLErrors = append(config.SQLErrors, point.SQLError(e))
	}
	return (*Faults)(w.impl().Chaos(config))
}

// Wait blocks until fault injection has ended, and all hosts have come back and stayed up. A server
// has come back when it listens again. A program then has to stay up for 10 seconds, and a function
// that was restarted for one. A host that is not back after five minutes fails the seed. Wait does not
// wait for hosts that the test or Degraded keeps down, or for those that fail without them.
func (f *Faults) Wait() { f.impl().Wait() }

// Stop ends fault injection early, as if Until had passed, and then blocks like [Faults.Wait].
func (f *Faults) Stop() { f.impl().Stop() }

// Count returns how many faults of the given kinds have been injected so far. [Stalls] do not count.
// [Crashes] and [PowerLosses] count each time that a host went down in that way, also as a part of
// [RestartStorm], [AllAtOnce] or Degraded.
func (f *Faults) Count(k Kinds) int { return f.impl().Count(chaos.Kinds(k)) }

// Excuses reports whether the disk of h was full or failing since h last booted, or has rotted. Use it
// to ignore expected errors. The process may also exit with an error or call panic without failing the
// seed, but only within 30 seconds of a full or failing disk.
func (f *Faults) Excuses(h *Host) bool { return f.impl().Excuses(h.impl()) }

// Broken returns the hosts that Degraded left broken.
func (f *Faults) Broken() []string { return f.impl().Broken() }

// HealAll mends everything that is broken: the network ([simnet.Network.Heal]:
// partitions, cuts, held packets, interfaces that are down or flap, rules, the name
// server), hosts that are paused, and hosts that are down, which are restarted. A host whose main
// returned nil, or that exited with status 0, by itself is not down but done, and
// stays so, as does one that exited under [RestartNever]. Links, clocks and disks stay as they are, but for what [World.Chaos] did to them:
// its faults end, and new ones may come until it is over.
func (w *World) HealAll() { w.impl().HealAll() }
