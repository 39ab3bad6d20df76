// Package story records what happens in a run as data, and explains from that why it failed: on a
// terminal, and as a page for a browser. It uses the data only, and never parses log lines or
// reports, so that their wording can change.
package story

// A Kind says what an event is about.
type Kind string

// The kinds of events.
const (
	Run    Kind = "run"    // the head of a run: all that follows, up to the next one, belongs to it
	Packet Kind = "packet" // from being sent to its fate
	Write  Kind = "write"  // to a file; its end is when it was synced
	Sync   Kind = "sync"   // of a file
	Name   Kind = "name"   // a loss of power undid a change of a directory
	Boot   Kind = "boot"   // a process begins
	Exit   Kind = "exit"   // it ends
	Fault  Kind = "fault"  // a fault that the test or its chaos made, or another message of the simulator
	Cut    Kind = "cut"    // nothing gets from host to to
	Log    Kind = "log"    // a line that the test logged, or a host wrote
	Wait   Kind = "wait"   // a goroutine that waited for others when the check failed
	Check  Kind = "check"  // a failure
)

// An Event is one line of a file of events. Times are virtual nanoseconds since the world began.
type Event struct {
	Kind Kind  `json:"kind"`
	At   int64 `json:"at"`
	End  int64 `json:"end,omitempty"` // when it was over; 0: at once, or never: see Fate

	Host  string   `json:"host,omitempty"` // that it happens on, or that sends; "" is the test
	To    string   `json:"to,omitempty"`   // the host that a packet is for
	Hosts []string `json:"hosts,omitempty"`
	Fault string   `json:"fault,omitempty"` // the kind of a fault that chaos made: "power losses"

	// Fate is what became of a packet (see simnet.Verb: "delivered", "lost" …), of a write ("synced",
	// "kept", "torn", "lost"), of a sync ("done", "lied", "failed"), of a name ("gone", "back": it had
	// been removed, "old": of another file); "" if that is open at the end.
	Fate string `json:"fate,omitempty"`
	Text string `json:"text,omitempty"`
	Line string `json:"line,omitempty"` // of the program, or of the test, that did it: "node.go:151"

	Proto string `json:"proto,omitempty"` // of a packet
	Flags string `json:"flags,omitempty"` // of TCP
	Src   string `json:"src,omitempty"`
	Dst   string `json:"dst,omitempty"`
	Nth   uint64 `json:"nth,omitempty"`  // of those sent between these two hosts
	Copy  bool   `json:"copy,omitempty"` // the network made it

	File string `json:"file,omitempty"`
	Off  int64  `json:"off,omitempty"`
	Size int    `json:"size,omitempty"` // bytes of a packet's payload, or of a write
	Kept int    `json:"kept,omitempty"` // bytes of a write that a loss of power left

	FD int `json:"fd,omitempty"` // that a host wrote a line to

	Go   uint32 `json:"go,omitempty"`   // the goroutine that did it, by its number in the run
	For  []User `json:"for,omitempty"`  // whom a goroutine waits for
	Left int    `json:"left,omitempty"` // of a WaitGroup: how many are not done

	Head *Head `json:"run,omitempty"` // of Run
}

// A User is a goroutine that has the lock that another one waits for, or that has used the channel or
// the WaitGroup.
type User struct {
	Host  string `json:"host,omitempty"` // "" is the test
	Go    uint32 `json:"go"`
	Line  string `json:"line,omitempty"` // where it took the lock
	Ended bool   `json:"ended,omitempty"`
	Kill  bool   `json:"killed,omitempty"` // … as its process was
}

// A Head says which run it is.
type Head struct {
	Test        string `json:"test"`
	Seed        uint64 `json:"seed"`
	Rerun       string `json:"rerun,omitempty"` // the command that runs it again
	Debug       string `json:"debug,omitempty"` // the same under a debugger, to which -dst.stop=TIME can be added
	Fingerprint string `json:"fingerprint"`
	Steps       uint64 `json:"steps"`
	Schedule    string `json:"schedule,omitempty"`
	End         int64  `json:"end"` // virtual nanoseconds

	Version int    `json:"version,omitempty"` // of the file format; absent in version 1
	Events  int    `json:"events,omitempty"`  // how many follow in the file
	Package string `json:"package,omitempty"`
	Call    int    `json:"call,omitempty"`  // of Run by the test, from 0
	Saved   bool   `json:"saved,omitempty"` // the run is a saved failure
}
