// Package event defines what happens in a run as data. Package record produces events; diagnosis,
// reports and event files consume them, and never recover facts from their text.
package event

import (
	"cmp"
	"syscall"
	"time"

	"github.com/dstkit/dst/sched"
)

// A Kind says what an event is about.
type Kind string

// The kinds of events, as event files spell them.
const (
	Start   Kind = "run"     // the head of a run in an event file
	Packet  Kind = "packet"  // ends when its fate is decided
	Message Kind = "message" // an application's message over TCP; ends when it has arrived
	Write   Kind = "write"   // to a file; ends when it is synced or lost
	Sync    Kind = "sync"    // of a file or directory
	File    Kind = "file"    // any other file operation: see Op
	Name    Kind = "name"    // a power loss undid a change to a directory
	Loss    Kind = "loss"    // a power loss changed the content of a file
	Damage  Kind = "damage"  // the disk silently corrupted a file
	Boot    Kind = "boot"    // a host's process starts
	Exit    Kind = "exit"    // a host's process ends
	Fault   Kind = "fault"   // a fault of Chaos, if Fault is set, or a note from the simulator
	Script  Kind = "script"  // a fault that the test injects itself
	Cut     Kind = "cut"     // no packets pass from Host to To
	Log     Kind = "log"     // a line of a host's output or of the test's log
	Wait    Kind = "wait"    // a goroutine that was blocked when the run failed
	Switch  Kind = "switch"  // a scheduling decision that the failure needs; added by diagnosis
	Stall   Kind = "stall"   // a goroutine could run but did not
	Check   Kind = "check"   // a failure

	// Like Switch, these are among a run's events only if a diagnosis has added them.
	Call      Kind = "call"      // a call on a socket that has failed: see Op; Text names the errno
	Operation Kind = "operation" // of Host.Clients; Text is its name
)

// A Fate is the outcome of an event. It is empty if the run or the process ended first.
// A packet's fate is the name of a simnet.Verb.
type Fate string

// Fates, with the kinds that have them.
const (
	Delivered   Fate = "delivered"   // Packet, Message
	Held        Fate = "held-back"   // Packet
	CutOff      Fate = "cut-off"     // Packet
	Unreachable Fate = "unreachable" // Packet
	Refused     Fate = "no-port"     // Packet
	Lost        Fate = "lost"        // Packet, Message, Write
	Synced      Fate = "synced"      // Write
	Kept        Fate = "kept"        // Write: it survived a power loss without a sync
	Torn        Fate = "torn"        // Write
	Done        Fate = "done"        // Sync, File
	Lied        Fate = "lied"        // Sync
	Failed      Fate = "failed"      // Write, Sync, File: see Error
	Gone        Fate = "gone"        // Name
	Back        Fate = "back"        // Name: it had been removed
	Old         Fate = "old"         // Name: it refers to the file that had been replaced

	Exited    Fate = "exited"     // Exit: by itself, successfully
	Aborted   Fate = "aborted"    // Exit: by itself, with an error
	Panicked  Fate = "panicked"   // Exit
	Crashed   Fate = "crashed"    // Exit
	PowerLost Fate = "power-lost" // Exit
	Stopped   Fate = "stopped"    // Exit: after a signal from the test
)

// An Op is the operation of a File event.
type Op string

// The file operations other than writes and syncs.
const (
	Open     Op = "open"
	Create   Op = "create"
	Truncate Op = "truncate"
	Read     Op = "read"
	Rename   Op = "rename"
	Link     Op = "link"
	Remove   Op = "remove"
	Mkdir    Op = "mkdir"
	List     Op = "list"
	Stat     Op = "stat"
	Lock     Op = "lock"
)

// An Event is one thing that happened. Times are virtual, since the start of the run.
//
// -dst.events=FILE writes the events of each run as JSON lines. If the name ends in .trace, it writes a
// Perfetto trace instead, and for .shiviz a ShiViz log. Each package replaces the file, so use a
// relative path with several packages. Recording does not change the run. The recording ends
// early if NoLeaks repeats the workload. After [MaxEvents] events, it omits packets, file operations
// and logs.
//
// A run starts with a line of the kind "run", and its events follow in the order of "at". Readers must
// ignore unknown fields. Times are in nanoseconds. Each event has "kind" and "at", and where they
// apply "end", "host", "text", "line", "via" and "go". A field of an event other than "at" is absent
// if its value is zero. The other fields depend on the kind:
//
//	kind     meaning                                  other fields
//	run      a seed begins                            hosts, run
//	packet   a packet                                 to, proto, flags, src, dst, nth, size, copy, fate
//	message  a message over TCP                       to, proto, src, dst, size, body, fate
//	write    a write call                             file, off, size, kept, error, fate
//	sync     an fsync                                 file, error, fate
//	file     another file operation                   op, file, newFile, off, size, error, fate
//	name     a power loss changed a directory         file, fate
//	loss     a power loss changed a file              file, off, size (bytes lost), kept (the new size)
//	damage   the disk changed a file                  file, off
//	boot     a process starts
//	exit     a process ends                           fate
//	fault    a fault of Chaos, or a note from dst     hosts, fault (neither for a note)
//	script   a fault of the test                      hosts
//	stall    a goroutine is stalled
//	wait     a goroutine is blocked at the failure    for, left
//	cut      no packets pass                          to
//	log      a line of output                         fd
//	check    a failure
//
// The fate is absent if the run or the process ended first. Otherwise it is one of these:
//
//	packet   delivered, lost, burst-lost, corrupted, queue-dropped, cut-off, unreachable, held-back,
//	         no-port, buffer-full, no-neighbour, rule-dropped, rejected, nat-dropped
//	message  delivered, lost
//	write    synced, failed, kept, torn, lost
//	sync     done, lied, failed
//	file     done, failed
//	name     gone, back, old
//	exit     exited, aborted, panicked, crashed, power-lost, stopped
//
// The constants of [Fate] and [Op] explain the fates and list the file operations; go doc -all prints
// them. Those of Verb in github.com/dstkit/dst/simnet explain the fates of packets. The field "run" is
// a [Head], and "for" is a list of [User]. Event files contain no types of other packages.
type Event struct {
	Kind Kind          `json:"kind"`
	At   time.Duration `json:"at"`
	End  time.Duration `json:"end,omitempty"` // 0 if it took no time or never ended

	Host  string   `json:"host,omitempty"`  // where it happens, or the sender; "" is the test
	To    string   `json:"to,omitempty"`    // the receiving host
	Hosts []string `json:"hosts,omitempty"` // affected by a fault
	Fault string   `json:"fault,omitempty"` // the name of a kind of Chaos fault

	Fate Fate   `json:"fate,omitempty"`
	Text string `json:"text,omitempty"`
	Line string `json:"line,omitempty"` // in the program or the test: "node.go:151"
	Via  string `json:"via,omitempty"`  // if Line is in a dependency, the user's line that led to it

	Proto string `json:"proto,omitempty"`
	Flags string `json:"flags,omitempty"` // of a TCP segment
	Src   string `json:"src,omitempty"`
	Dst   string `json:"dst,omitempty"`
	Nth   uint64 `json:"nth,omitempty"`  // among the packets from Host to To
	Copy  bool   `json:"copy,omitempty"` // the network duplicated the packet
	Body  string `json:"body,omitempty"` // an excerpt of a message's payload

	Op      Op     `json:"op,omitempty"`
	File    string `json:"file,omitempty"`
	NewFile string `json:"newFile,omitempty"` // of Rename and Link
	Suffix  string `json:"-"`                 // the end of File that tells it from another with its name, if any
	Off     int64  `json:"off,omitempty"`
	Size    int    `json:"size,omitempty"`  // bytes sent, written, read or lost
	Kept    int    `json:"kept,omitempty"`  // bytes of a Write, or the file's size, after a power loss
	Error   string `json:"error,omitempty"` // of a file operation

	FD int `json:"fd,omitempty"` // to which a host wrote a line

	Go   uint32 `json:"go,omitempty"`   // the goroutine, by its number in the run
	For  []User `json:"for,omitempty"`  // the goroutines that a blocked one depends on
	Left int    `json:"left,omitempty"` // the counter of a WaitGroup

	Head *Head `json:"run,omitempty"` // of Start

	// The remaining fields serve diagnosis, and are not in event files.
	Inode     uint64        `json:"-"`
	WriteOnly bool          `json:"-"` // Open, Create
	Injected  bool          `json:"-"` // the error is one that only a full or failing disk returns
	Impaired  Impairment    `json:"-"` // Packet
	HitBy     []*Event      `json:"-"` // Packet: the faults whose rules applied to it
	ByRule    bool          `json:"-"` // Fault, Script: it acts through rules
	Silence   *Silence      `json:"-"` // Fault, Script: the connection that it still breaks at the failure, or nil
	Errno     syscall.Errno `json:"-"` // Call
	Since     time.Duration `json:"-"` // Call: when its connection was opened, or else its port last began to listen
	ID        int           `json:"-"` // Operation
	Partial   bool          `json:"-"` // Message: a segment with only a part of it arrived
	Overdue   bool          `json:"-"` // Exit: killed at the end of the grace period after SIGTERM
	Carries   []*Event      `json:"-"` // the messages in a packet
	IsRequest bool          `json:"-"` // the message calls for a response
	Role      Role          `json:"-"` // Message
	Query     *Query        `json:"-"` // Message: a Command for an SQL server
	Session   *Session      `json:"-"` // Message: a result from an SQL server
	Request   *Event        `json:"-"` // of a response
	Blocked   *Goroutine    `json:"-"` // Wait
	Stall     *StallSite    `json:"-"` // Stall
	Class     sched.Class   `json:"-"` // Fault, Script

	Function string `json:"-"` // Packet, Message: the sender, if the protocol is binary and unknown

	Stack []Frame `json:"-"` // that Line is from; shared

	// Payload is what a Message, datagram or Write has carried, without encryption. It is not redacted, so
	// reports must not print it.
	Payload []byte `json:"-"`

	LostDisk bool   `json:"-"` // Exit
	Zone     string `json:"-"` // Fault: the zone whose hosts it kills

	Diverts bool `json:"-"` // Fault, Script: it drops, delays or duplicates one datagram

	Disruption *Disruption `json:"-"` // Fault, Script; or nil
}

// A Disruption is a fault that acts on the messages of one connection, and not on its packets.
type Disruption struct {
	Effect   Effect
	Src, Dst string        // of the messages that it hits; for SessionEnded, of the requests
	Until    time.Duration // StreamDelayed
}

// An Effect is what a [Disruption] does.
type Effect uint8

// The effects.
const (
	StreamTruncated Effect = iota + 1
	StreamDelayed
	SessionEnded
)

// A Role is the meaning of a message between a database and its client. It is zero for others.
type Role uint8

// The roles.
const (
	Command       Role = iota + 1 // an SQL statement or a Redis command to execute
	Rejection                     // an error response of an SQL server
	Cancellation                  // a request to cancel an SQL statement
	ObjectRequest                 // to S3, unless it is an Upload
	Upload                        // a request to store an object in S3
	Stored                        // its successful response
)

// A StallSite says where a goroutine was stalled.
type StallSite struct {
	sched.Stall
	Stack []uintptr
	Step  uint64 // of the run
}

// An Impairment is what the network did to a packet that it did not drop.
type Impairment string

// The impairments.
const (
	Delayed    Impairment = "delayed"
	Duplicated Impairment = "duplicated"
	Corrupted  Impairment = "corrupted"
)

// Dropped reports whether e is a packet or message that will never arrive.
func (e *Event) Dropped() bool {
	return (e.Kind == Packet || e.Kind == Message) && e.Fate != Delivered && e.Fate != Held && e.Fate != ""
}

// IsMessage reports whether e is a unit that an application sent: a Message or a UDP datagram.
// The hellos and alerts of TLS do not count.
func (e *Event) IsMessage() bool {
	return e.Kind == Message && e.Proto != "tls" || e.Kind == Packet && e.Proto == "udp"
}

// Mutates reports whether e is an attempt to change a disk.
func (e *Event) Mutates() bool {
	switch e.Op {
	case Create, Truncate, Rename, Link, Remove, Mkdir:
		return true
	}
	return e.Kind == Write || e.Kind == Sync
}

// A User is a goroutine that holds a lock, or has used a channel or WaitGroup.
type User struct {
	Host   string `json:"host,omitempty"`
	Go     uint32 `json:"go"`
	Line   string `json:"line,omitempty"` // where it acquired the lock
	Locked Frame  `json:"-"`              // likewise
	Ended  bool   `json:"ended,omitempty"`
	Killed bool   `json:"killed,omitempty"` // with its process
}

// Place returns where the goroutine has acquired its lock.
func (u *User) Place() string { return cmp.Or(u.Locked.Path(), u.Line, "an unknown line") }

// A Head identifies a run.
type Head struct {
	Test        string        `json:"test"`
	Seed        uint64        `json:"seed"`
	Rerun       string        `json:"rerun,omitempty"` // the command that repeats the run
	Debug       string        `json:"debug,omitempty"` // Rerun under a debugger; accepts -dst.stop
	Fingerprint string        `json:"fingerprint"`
	Steps       uint64        `json:"steps"`
	Schedule    string        `json:"schedule,omitempty"`
	End         time.Duration `json:"end"`

	Version int    `json:"version,omitempty"` // of the file format: 3; absent in version 1
	Events  int    `json:"events,omitempty"`  // how many follow in the file
	Package string `json:"package,omitempty"`
	Call    int    `json:"call,omitempty"`  // of Run by the test, from 0
	Saved   bool   `json:"saved,omitempty"` // the run is a saved failure
}

// MaxEvents bounds the events that are kept of a run.
const MaxEvents = 1 << 20

// A Run holds the events of one run, ordered by At.
type Run struct {
	Head      Head
	Hosts     []string
	Events    []*Event
	Truncated bool // there were more than MaxEvents
	older     bool // it was read from a file in an earlier format

	Calls, Operations []*Event // in the order of their start
	Listeners         []Listener
	Installed         []string // the hosts that have run an installed program as their main

	Unsearchable bool       // some messages or writes lack a part of their Payload
	Closed       []Listener // those that were no longer open at the failure
	Attempt      []*Event   // a Wait for each goroutine just before the failure's [Attempt] ended, if requested
	Attempter    uint32     // the one among them that the attempt was waiting for

	Holds    []Hold
	Accesses []SharedAccess // if requested

	Effects    map[sched.Decision]*Event // the event that each random decision was about
	Injections []*Injection              // up to the failure; a rerun refers to them by position
}

// An Injection is a fault that a rerun can omit although it is not a random decision: a fault that
// the test scripts, or one of the kills that make up a Chaos fault.
type Injection struct {
	At    time.Duration
	Fault *Event // Script or Fault; nil for a kill that had no victim
	Exit  *Event // of the process that it ended, or nil
}
