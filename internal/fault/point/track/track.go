// Package track names the calls that the kernel reports, and so finds the fault points of a run.
// Tracking does not change the run. Everything here runs in kernel context, or after the run.
package track

import (
	"slices"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A Site is a point of one run.
type Site struct {
	point.Tally

	index   int   // see Visit.Index
	earlier []int // for each visit of a line: how many visits the history had
}

// A Visit is one time that a host is at a site.
type Visit struct {
	point.Visit
	Site       *Site
	Index      int                // of Site among the sites of the run, from 0
	At         time.Duration      // since the world began
	Boot       int                // of the host
	Connection *simnet.Connection // or nil
	Client     bool               // the host dialed Connection
	Size       int                // of a message
	Call       *point.Call        // valid like the visit itself, and not in a history
	Err        syscall.Errno      // the disk has failed the call, so this is no visit
	Function   string             // in a history: see [point.Tally.Functions]
	Caller     uint64             // in a history, for a call on a file: see [Tracker.Caller]
	Locked     bool               // of a line: the goroutine holds a lock

	// Statements are those that the call is about to execute, if this is its first visit. They are
	// valid like Call.
	Statements []protocol.Statement
}

// Place returns the place of the visit's point.
func (v *Visit) Place() point.Place {
	p := point.Place{
		Host: v.Host, After: v.After, Op: v.Op, Response: v.Op&point.Messages != 0 && v.Role != point.Request,
		Pattern: v.Site.Subject, Peer: v.Site.Peer, About: v.About,
	}
	if !p.Matches(&v.Visit) { // the host had too many names
		p.Pattern = point.Mask(v.Subject)
	}
	return p
}

// A Tracker follows the calls of one run.
type Tracker struct {
	// Visited is called for each visit, which is valid until it returns. It may change the verdict.
	Visited func(*Visit, *point.Verdict)
	Wanted  point.Op // by Visited; other operations are only named and counted

	Locate   bool     // find the source lines and functions of sites
	Identify bool     // find only their functions
	KeepSQL  bool     // the statements of visits have their text
	History  *History // if set, gets the visits and faults

	Held   func(point.Action) // is called on a goroutine that a fault begins to hold at its point
	Change StallChange

	Calls uint64 // how many of the wanted ones have been reported

	net        *simnet.Network
	world      *sched.World
	isS3       func(host string) bool
	plaintexts *protocol.Plaintexts
	hosts      []*host // by the ID of their machines; nil until the first call
	sites      []*Site
	functions  map[stack]string // see [Tracker.function]

	watched    []bool    // by the ID of a machine: see WatchLines
	everyVisit bool      // of a line is reported
	latest     []chainID // by the number of a goroutine
	line       Visit     // the latest of a line

	datagrams protocol.DatagramNamer
	key       []byte // for looking up sites

	// These fields are about the current call.
	caller     *host
	onlyCounts bool // its visits are not needed, so current is empty
	current    []Visit
	verdict    point.Verdict
}

// New returns a tracker for the calls on a network's hosts. It must be closed after the run.
func New(n *simnet.Network, isS3 func(host string) bool) *Tracker {
	return &Tracker{net: n, world: n.World(), isS3: isS3, plaintexts: protocol.NewPlaintexts(n.World())}
}

// A StallChange gives the fault that begins at some time another stall. The zero value changes none.
type StallChange struct{ At, Length time.Duration }

// Stall returns the stall of a fault that begins now.
func (t *Tracker) Stall(planned time.Duration) time.Duration {
	if t.Change.At > 0 && t.Change.At == t.world.Elapsed() {
		return t.Change.Length
	}
	return planned
}

// Close releases the tracker.
func (t *Tracker) Close() { t.plaintexts.Close() }

// Call is the kernel's hook. It returns nil if it needs no further report about the call.
func (t *Tracker) Call(m *sched.Machine, c *point.Call) *point.Verdict {
	wanted := c.Op&t.Wanted != 0
	t.onlyCounts = !wanted && t.History == nil
	if !c.Reported {
		h := t.host(m)
		switch t.caller, t.current = h, t.current[:0]; {
		case c.Op == point.Connect:
			server := c.Connection.Server
			t.add(h, c, t.site(h, c.Op, protocol.Label{Text: server}, ""), server, server)
		case c.Op&point.Messages == 0:
			t.file(h, c)
		case c.Connection != nil:
			t.stream(h, c)
		default:
			t.datagram(h, c)
		}
	}
	if t.onlyCounts && c.Op&(point.Rename|point.Remove) == 0 {
		return nil
	}
	if t.verdict = (point.Verdict{}); wanted {
		t.Calls++
	}
	sends := c.Op == point.Send && !c.After && c.Connection != nil
	for i := range t.current {
		v := &t.current[i]
		v.After, v.At, v.Err, v.Call, v.Statements = c.After, t.world.Elapsed(), c.Err, c, nil
		if sends && c.Client && i == 0 {
			v.Statements = talkOn(c.Connection).executed
		}
		if t.count(v.Site, c); t.History != nil && c.Err == 0 {
			t.addToHistory(v)
		}
		if wanted {
			t.Visited(v, &t.verdict)
		}
	}
	if sends {
		talkOn(c.Connection).substitute(c, &t.verdict)
	}
	if c.After && c.Op&(point.Rename|point.Remove) != 0 {
		t.caller.forgetFiles()
	}
	return &t.verdict
}

// add adds a visit to those of the current call, or only counts it.
func (t *Tracker) add(h *host, c *point.Call, s *Site, subject, peer string) {
	if t.onlyCounts {
		t.count(s, c)
		return
	}
	t.current = slices.Grow(t.current, 1)[:len(t.current)+1]
	v := &t.current[len(t.current)-1]
	v.Host, v.Op, v.Role, v.Subject, v.Peer = h.name, c.Op, s.Role, subject, peer
	v.Site, v.Index = s, s.index
	v.Boot, v.Connection, v.Client, v.Size = h.boot, c.Connection, c.Client, c.Size
}

// count counts a visit of the current call.
func (t *Tracker) count(s *Site, c *point.Call) {
	if c.Err != 0 {
		return
	}
	if t.caller.last = s; c.Connection != nil {
		talkOn(c.Connection).last = s
	}
	if c.After && c.Op&(point.Receive|point.Connect) == 0 {
		return
	}
	t.countVisit(s)
}

func (t *Tracker) countVisit(s *Site) {
	// Stacks are expensive, so they are sampled at visits 1, 2, 4, 8 and so on.
	if s.Visits++; s.Visits&(s.Visits-1) == 0 && (t.Locate || t.Identify) {
		t.locate(s)
	}
}

// Tallies returns a tally for each site so far.
func (t *Tracker) Tallies() []point.Tally {
	list := make([]point.Tally, len(t.sites))
	for i, s := range t.sites {
		list[i] = s.Tally
	}
	for _, h := range t.hosts {
		if h == nil {
			continue
		}
		for _, l := range h.lines {
			if l.site != nil {
				list[l.index].Visits = l.visits
			}
		}
	}
	return list
}
