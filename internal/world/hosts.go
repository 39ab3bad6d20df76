package world

import (
	"cmp"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"github.com/dstkit/dst/sched"
)

// hosts holds the hosts of a world, by number minus one. It is used in kernel context.
type hosts []*Host

// String has a line for each host, with its state.
func (hs hosts) String() string {
	var b strings.Builder
	for _, h := range hs {
		state := "running"
		switch {
		case h.m.Paused():
			state = "paused"
		case h.m.Process() == nil && h.current.Done():
			state = "done"
		case h.m.Process() == nil && h.current.err() != nil:
			state = "down: " + h.current.err().Error()
		case h.m.Process() == nil:
			state = "down"
		}
		fmt.Fprintf(&b, "    %-12s %-12v boot %d, %s\n", h.name, h.m.Stack().Addr(), h.m.Boots(), state)
	}
	return b.String()
}

// hostOf returns the host that a process runs on; nil for the test itself. It is called in kernel
// context.
func hostOf(p *sched.Process) *Host {
	if p == nil {
		return nil
	}
	h, _ := p.Machine().Owner.(*Host)
	return h
}

// lookup returns the host with a name, or nil.
func (hs hosts) lookup(name string) *Host {
	if i := slices.IndexFunc(hs, func(h *Host) bool { return h.name == name }); i >= 0 {
		return hs[i]
	}
	return nil
}

// embedder returns the host on which a goroutine is the main of Embed and in a phase, or nil.
func (hs hosts) embedder(goroutine uint32, phase embedPhase) *Host {
	for _, h := range hs {
		if e := h.embedding(); e != nil && e.main == goroutine && e.phase == phase {
			return h
		}
	}
	return nil
}

// firstReplica returns the name of the first host with the same main as the named one, if that is
// another host.
func (hs hosts) firstReplica(name string) string {
	h := hs.lookup(name)
	if h == nil || h.main == nil {
		return ""
	}
	for _, other := range hs[:slices.Index(hs, h)] {
		if other.main != nil && other.mainID() == h.mainID() {
			return other.name
		}
	}
	return ""
}

// A mainID is the same for hosts that run the same code.
type mainID struct {
	name string // of a program, a method or a source file
	line int
}

// mainID identifies a function literal by its line, since inlining makes copies of its code.
func (h *Host) mainID() mainID {
	if m := mainPackageOf(h.main); m != nil {
		return mainID{name: m.name}
	}
	entry := cmp.Or(h.opener, reflect.ValueOf(h.main).Pointer())
	function := runtime.FuncForPC(entry)
	file, line := function.FileLine(entry)
	if !strings.HasSuffix(file, ".go") { // the wrapper of a method value
		return mainID{name: function.Name()}
	}
	return mainID{file, line}
}
