package story

import (
	"maps"
	"slices"

	"github.com/dstkit/dst/sched"
)

// A Recorder keeps the events of one run, in order of beginning. Its methods are called by the
// simulator, in kernel context, and change nothing of the run.
type Recorder struct {
	Head   Head
	Names  []string // of the hosts
	Events []Event
	Lost   int // events beyond maxEvents

	places  places
	packets map[uint64]int    // events by the packet's number
	cuts    map[[2]string]int // by the way
	writes  map[string][]int  // that are not synced, by host and file
	syncs   map[string]int    // that go on, by host and file
	faults  map[any]int       // that go on
	booted  map[string]int    // by host
	last    int               // fault
	stuck   bool              // in the end nobody could run
}

// maxEvents bounds what is kept of a run.
const maxEvents = 1 << 20

// NewRecorder returns an empty recorder.
func NewRecorder() *Recorder {
	return &Recorder{places: places{}, packets: map[uint64]int{}, cuts: map[[2]string]int{}, writes: map[string][]int{},
		syncs: map[string]int{}, faults: map[any]int{}, booted: map[string]int{}}
}

func (r *Recorder) add(e Event) int {
	if len(r.Events) == maxEvents {
		r.Lost++
		return -1
	}
	if e.Go == 0 {
		e.Go = sched.CurrentGoroutine()
	}
	r.Events = append(r.Events, e)
	return len(r.Events) - 1
}

// event returns an event to be changed. If there was no room for it, that is a dummy.
func (r *Recorder) event(i int) *Event {
	if i < 0 {
		return new(Event)
	}
	return &r.Events[i]
}

// Packet records what happens to a packet, first that it is sent. Fate is what became of it, if
// that is known. With final, nothing more happens to it.
func (r *Recorder) Packet(number uint64, at int64, fate string, final bool, sent func() Event) {
	i, ok := r.packets[number]
	if !ok {
		e := sent()
		e.Kind, e.At, e.Line = Packet, at, r.places.here()
		i = r.add(e)
		r.packets[number] = i
	}
	if fate == "" {
		return
	}
	e := r.event(i)
	if e.Fate == "delivered" && (fate == "delivered" || e.End < at) { // its duplicate
		second := *e
		second.Fate, second.End, second.Copy = fate, at, true
		r.add(second)
		return
	}
	e.Fate = fate
	if final {
		e.End = at
	}
}

// Way records that packets can no longer get from one host to another, or can again.
func (r *Recorder) Way(at int64, from, to string, closed bool) {
	way := [2]string{from, to}
	if closed {
		r.cuts[way] = r.add(Event{Kind: Cut, At: at, Host: from, To: to})
	} else if i, ok := r.cuts[way]; ok {
		r.event(i).End = at
		delete(r.cuts, way)
	}
}

// Wrote records a write to a page of a file.
func (r *Recorder) Wrote(at int64, host, file string, off int64, data []byte) {
	key := host + "\x00" + file
	line := r.places.here()
	if open := r.writes[key]; len(open) > 0 {
		if e := r.event(open[len(open)-1]); e.At == at && e.Off+int64(e.Size) == off && e.Line == line {
			e.Size += len(data)
			return
		}
	}
	r.writes[key] = append(r.writes[key], r.add(Event{Kind: Write, At: at, Host: host, File: file, Off: off, Size: len(data), Text: Payload(data), Line: line}))
}

// SyncBegins records the beginning of a sync that takes time.
func (r *Recorder) SyncBegins(at int64, host, file string) {
	r.syncs[host+"\x00"+file] = r.add(Event{Kind: Sync, At: at, Host: host, File: file, Line: r.places.here()})
}

// Synced records how a sync ended.
func (r *Recorder) Synced(at int64, host, file, fate string) {
	key := host + "\x00" + file
	i, ok := r.syncs[key]
	if !ok {
		i = r.add(Event{Kind: Sync, At: at, Host: host, File: file, Line: r.places.here()})
	}
	delete(r.syncs, key)
	r.event(i).End, r.event(i).Fate = at, fate
	if fate == "done" {
		for _, i := range r.writes[key] {
			r.event(i).End, r.event(i).Fate = at, "synced"
		}
		delete(r.writes, key)
	}
}

// LostPower records how much of a write to a page a loss of power has left.
func (r *Recorder) LostPower(at int64, host, file string, off int64, size, kept int) {
	for _, i := range r.writes[host+"\x00"+file] {
		if e := r.event(i); off >= e.Off && off < e.Off+int64(e.Size) {
			e.End = at
			e.Kept += kept
			switch {
			case e.Kept >= e.Size:
				e.Fate = "kept"
			case e.Kept == 0:
				e.Fate = "lost"
			default:
				e.Fate = "torn"
			}
		}
	}
}

// LostName records that a loss of power has changed a name.
func (r *Recorder) LostName(at int64, host, file, fate string) {
	r.add(Event{Kind: Name, At: at, Host: host, File: file, Fate: fate})
}

// forget drops the writes and syncs of a host whose process has ended: their events stay as
// they are.
func (r *Recorder) forget(host string) {
	for key := range r.writes {
		if key[:min(len(key), len(host)+1)] == host+"\x00" {
			for _, i := range r.writes[key] {
				if r.event(i).Fate != "" {
					delete(r.writes, key)
					break
				}
			}
		}
	}
	for key := range r.syncs {
		if key[:min(len(key), len(host)+1)] == host+"\x00" {
			delete(r.syncs, key)
		}
	}
}

// Boots and Exits record the beginning and the end of a host's process.
func (r *Recorder) Boots(at int64, host string) {
	if !slices.Contains(r.Names, host) {
		r.Names = append(r.Names, host)
	}
	r.forget(host)
	r.add(Event{Kind: Boot, At: at, Host: host})
}

func (r *Recorder) Exits(at int64, host string) {
	e := Event{Kind: Exit, At: at, Host: host}
	for i := len(r.Events) - 1; i >= 0 && r.Events[i].At == at; i-- {
		if f := &r.Events[i]; f.Kind == Fault && (f.Host == host || slices.Contains(f.Hosts, host)) {
			if f.Text != host+" boots" {
				e.Text = f.Text // the reason
			}
			break
		}
	}
	if e.Text == "" { // a fault that lasts may end it later
		for _, i := range slices.Sorted(maps.Values(r.faults)) {
			if f := r.event(i); f.End == 0 && verbs[f.Fault] != "" && slices.Contains(f.Hosts, host) {
				e.Fault = f.Fault
			}
		}
	}
	r.add(e)
}

// Says records a line that a host wrote, or the test, whose host is "".
func (r *Recorder) Says(at int64, host string, fd int, text string) {
	r.add(Event{Kind: Log, At: at, Host: host, FD: fd, Text: text})
}

// Faults records a message of the simulator: a fault, or what one has done.
func (r *Recorder) Faults(at int64, host, text string) {
	r.last = r.add(Event{Kind: Fault, At: at, Host: host, Text: text})
}

// FaultLasts records that the last fault applies to some hosts, and lasts until FaultEnds is called
// with the same id.
func (r *Recorder) FaultLasts(kind string, hosts []string, id any) {
	r.faults[id] = r.last
	r.event(r.last).Hosts, r.event(r.last).Fault = hosts, kind
}

// FaultEnds records the end of such a fault.
func (r *Recorder) FaultEnds(at int64, id any) {
	if i, ok := r.faults[id]; ok {
		r.event(i).End = at
	}
}

// Fails records a failure.
func (r *Recorder) Fails(at int64, text string) { r.add(Event{Kind: Check, At: at, Text: text}) }
