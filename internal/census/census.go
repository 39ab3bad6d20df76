// Package census finds leaks by comparing what hosts hold after faults with what they held in a
// quiet state before them.
//
// Correct programs also hold more after faults: pools grow, a follower becomes the leader, and
// some goroutines start on first use. The rules allow for those, and so miss some small leaks. A
// leak grows with the faults, so other seeds show it.
package census

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/text"
)

// A Census lists what the process of a host holds.
type Census struct {
	Host        string
	Goroutines  []Goroutine
	Descriptors []Descriptor
}

// A Goroutine is a blocked goroutine.
type Goroutine struct {
	*event.Goroutine
	Number    uint32
	Functions []string // of its whole stack, innermost first
}

// A Descriptor is an open file or socket.
type Descriptor struct {
	Origin   int           // identifies Stack; 0 if it was opened before stacks were recorded
	Stack    []event.Frame // that opened it, in the program
	Path     string        // of a file
	Peer     string        // the host at the other end of a connection
	Port     uint16        // of the server
	Accepted bool
	Broken   bool // the connection has ended or failed
}

// A Leak is a surplus of one kind of resource.
type Leak struct {
	Resource   string // "goroutine", "connection", "file" or "socket"
	Clause     string // can follow "host api has"
	Stack      []event.Frame
	Goroutines []uint32 // that have leaked
}

// A Baseline is what is usual for a world's hosts. Hosts may swap roles, so most of it is shared.
type Baseline struct {
	Clients int // that run operations at the same time

	goroutines  map[string]int  // the most of a host in a quiet state, by stack and by first function
	connections map[string]ends // of each host in a quiet state
	broken      int             // the most accepted connections of a host that were broken then
	origins     int             // those up to it have opened descriptors without faults
	keepers     map[string]bool // the openers or subjects of descriptors that have outlived an operation
	peaks       map[service]int // the most intact connections at any time
}

// An ends counts a host's connections.
type ends struct{ dialed, accepted int }

// A service is a port to which a host dials.
type service struct {
	host string
	port uint16
}

// NewBaseline returns an empty baseline.
func NewBaseline() *Baseline {
	return &Baseline{goroutines: map[string]int{}, connections: map[string]ends{}, keepers: map[string]bool{}, peaks: map[service]int{}}
}

func (g Goroutine) stack() string { return strings.Join(g.Functions, "\n") + "\n" }
func (g Goroutine) entry() string { return g.Functions[len(g.Functions)-1] }

func (c *Census) count() (goroutines map[string]int, connections ends) {
	goroutines = map[string]int{}
	for _, g := range c.Goroutines {
		goroutines[g.stack()]++
		goroutines[g.entry()]++
	}
	return goroutines, ends{len(c.filter(Descriptor.dialed)), len(c.filter(func(d Descriptor) bool { return d.Accepted }))}
}

func (c *Census) filter(keep func(Descriptor) bool) []Descriptor {
	return slices.DeleteFunc(slices.Clone(c.Descriptors), func(d Descriptor) bool { return !keep(d) })
}

// opener identifies the innermost line of the program that has opened d, or else its origin. A pool or
// cache has one such line, however many callers fill it.
func (d Descriptor) opener() string {
	if len(d.Stack) == 0 {
		return strconv.Itoa(d.Origin)
	}
	return d.Stack[0].Function + " " + d.Stack[0].String()
}

// subject identifies the kind of file or connection that d is. Other sockets have only their opener.
func (d Descriptor) subject() string {
	switch {
	case d.Path != "":
		return path.Dir(d.Path) + "/*" + path.Ext(d.Path)
	case d.dialed():
		return fmt.Sprint(":", d.Port)
	}
	return d.opener()
}

func (d Descriptor) abandoned() bool { return d.Accepted && d.Broken }
func (d Descriptor) dialed() bool    { return d.Peer != "" && !d.Accepted }

// AddQuiet adds a quiet state. The origins from 1 to origins have opened descriptors without faults.
// It reports whether there are more goroutines of some kind than before.
func (b *Baseline) AddQuiet(all []Census, origins int) (grown bool) {
	b.origins = origins
	b.AddKept(all)
	for _, c := range all {
		goroutines, connections := c.count()
		for key, n := range goroutines {
			grown, b.goroutines[key] = grown || n > b.goroutines[key], max(b.goroutines[key], n)
		}
		b.connections[c.Host], b.broken = connections, max(b.broken, len(c.filter(Descriptor.abandoned)))
		for _, d := range c.filter(Descriptor.dialed) {
			s := service{c.Host, d.Port}
			b.peaks[s] = max(b.peaks[s], len(c.dialedTo(d.Port)))
		}
	}
	return grown
}

// AddKept notes the descriptors that are open between operations, as those of a pool or cache are.
func (b *Baseline) AddKept(all []Census) {
	for _, c := range all {
		for _, d := range c.Descriptors {
			if d.Origin == 0 { // its opener is not known
				b.keepers[d.subject()] = true
			} else {
				b.keepers[d.opener()] = true
			}
		}
	}
}

// AddDial notes that a host is about to open another connection to a port. A pool dials only if it
// has nothing to reuse, so it never holds more connections than it has had intact at once.
func (b *Baseline) AddDial(c Census, port uint16) {
	intact := slices.DeleteFunc(c.dialedTo(port), func(d Descriptor) bool { return d.Broken })
	s := service{c.Host, port}
	b.peaks[s] = max(b.peaks[s], len(intact)+1)
}

func (c *Census) dialedTo(port uint16) []Descriptor {
	return c.filter(func(d Descriptor) bool { return d.dialed() && d.Port == port })
}

// Leak returns the first leak of a host, or nil. A leaked connection often keeps goroutines, so it
// comes first.
func (b *Baseline) Leak(c Census) *Leak {
	if l := b.descriptorLeak(c); l != nil {
		return l
	}
	count, now := c.count()
	quiet := b.connections[c.Host]
	added := max(0, now.dialed-quiet.dialed) + max(0, now.accepted-quiet.accepted)
	for _, g := range c.Goroutines {
		usual, known := b.goroutines[g.stack()], b.goroutines[g.entry()] > 0
		allowed := usual
		if usual > 0 { // a pool may keep a worker for each client
			allowed += max(added, b.Clients-1)
		} else if !known { // each connection may have a goroutine
			allowed += added
		}
		if g.Locking() || strings.HasPrefix(g.Reason, "chan send") && usual == 0 {
			allowed = usual
		} else {
			allowed = max(allowed, 1) // it may start on first use
		}
		if n := count[g.stack()]; n > allowed && count[g.entry()] > b.goroutines[g.entry()] {
			return goroutineLeak(c, g, usual)
		}
	}
	return nil
}

func goroutineLeak(c Census, g Goroutine, usual int) *Leak {
	l := &Leak{Resource: "goroutine", Stack: g.Stack}
	for _, other := range c.Goroutines {
		if other.stack() == g.stack() {
			l.Goroutines = append(l.Goroutines, other.Number)
		}
	}
	place := event.Innermost(g.Stack)
	if len(g.Stack) == 0 {
		place.Function = g.entry()
	}
	l.Clause = fmt.Sprintf("%s blocked in %s (%s), and had %d in a quiet state", text.Count(len(l.Goroutines), "goroutine"), place.Func(), g.Reason, usual)
	return l
}

// surplus returns the goroutines at the line of the program that has gained most, or nil.
func (b *Baseline) surplus(c Census) (l *Leak) {
	count, _ := c.count()
	most := 0
	for _, g := range c.Goroutines {
		if usual := b.goroutines[g.stack()]; count[g.stack()]-usual > most && len(g.Stack) > 0 {
			most, l = count[g.stack()]-usual, goroutineLeak(c, g, usual)
		}
	}
	return l
}

func (b *Baseline) descriptorLeak(c Census) *Leak {
	if list := c.filter(Descriptor.abandoned); len(list) > b.broken {
		d := list[len(list)-1]
		l := &Leak{Resource: "connection", Stack: d.Stack, Clause: fmt.Sprintf("%s to its port %d open after the other end has gone", text.Count(len(list), "connection"), d.Port)}
		if stuck := b.surplus(c); stuck != nil { // its handlers, probably
			l.Clause, l.Stack, l.Goroutines = l.Clause+", and "+stuck.Clause, stuck.Stack, stuck.Goroutines
		}
		return l
	}
	for _, d := range c.Descriptors {
		// Whether an accepted connection stays is the client's choice.
		if 0 < d.Origin && d.Origin <= b.origins && !b.keepers[d.opener()] && !b.keepers[d.subject()] && !d.Accepted {
			same := c.filter(func(other Descriptor) bool { return other.Origin == d.Origin })
			return &Leak{Resource: d.noun(), Stack: d.Stack, Clause: fmt.Sprintf("%s open%s, and had none in a quiet state", text.Count(len(same), d.noun()), d.example())}
		}
		if !d.dialed() || !d.Broken {
			continue
		}
		if same, peak := c.dialedTo(d.Port), b.peaks[service{c.Host, d.Port}]; len(same) > peak {
			return &Leak{Resource: "connection", Stack: d.Stack, Clause: fmt.Sprintf("%d connections open%s, some of them broken, and never had more than %d intact", len(same), d.example(), peak)}
		}
	}
	return nil
}

func (d Descriptor) noun() string {
	switch {
	case d.Path != "":
		return "file"
	case d.Peer != "":
		return "connection"
	}
	return "socket"
}

func (d Descriptor) example() string {
	switch {
	case d.Path != "":
		return " (" + d.Path + ")"
	case d.Peer != "":
		return fmt.Sprintf(" (to %s:%d)", d.Peer, d.Port)
	}
	return ""
}
