package sched

import (
	"fmt"
	"slices"
)

// A Machine is what processes run on: it has a name, a clock (clock.go), and the processes
// that live on it. Its fields are used in kernel context.
type Machine struct {
	w         *World
	name      string
	id        uint32
	boots     int
	clock     *rtClock // which package runtime reads, too
	rate      rate
	quirks    [NumQuirks]quirkDraw
	stalls    bool           // its goroutines may stall
	held      int            // goroutines that faults keep at their lines
	sent      int64          // when it last sent a message: see replyStalls
	processes []*Process     // that live, in the order of their start
	starts    map[string]int // calls of Start, by name

	// Stepped, if set, is called in kernel context when the wall clock was stepped, by d
	// nanoseconds.
	Stepped func(d int64)

	// Owner is for whoever declared the machine.
	Owner any
}

// NewMachine declares a machine, in kernel context. It panics if the world has one
// of that name.
func (w *World) NewMachine(name string) *Machine {
	for _, m := range w.machines {
		if m.name == name {
			panic(fmt.Sprintf("sched: machine %q is declared twice", name))
		}
	}
	m := &Machine{w: w, name: name, id: uint32(len(w.machines)), clock: &rtClock{mono0: w.rt.now, base: w.rt.now}}
	if w.WallOf != nil {
		m.clock.wall = w.WallOf.Wall() - m.Monotonic()
	}
	w.machines = append(w.machines, m)
	m.stalls = w.stalls.everywhere
	return m
}

// Name returns the machine's name; "" is that of the test itself.
func (m *Machine) Name() string { return m.name }

// ID returns the machine's number within its world, from 1; 0 is that of the test itself.
func (m *Machine) ID() uint32 { return m.id }

// World returns the world that the machine belongs to.
func (m *Machine) World() *World { return m.w }

// Boots returns how often the machine was booted.
func (m *Machine) Boots() int { return m.boots }

// Boot starts the machine's first process, in kernel context. Those before it must have
// been killed.
func (m *Machine) Boot() *Process {
	m.boots++
	return m.start("program", m.name, m.id, m.boots)
}

// Start starts another process, in kernel context. Processes draw different random numbers even if
// they have the same name.
func (m *Machine) Start(name string) *Process {
	id := firstOther + m.w.others
	m.w.others++
	m.w.Name(id, name)
	if m.starts == nil {
		m.starts = map[string]int{}
	}
	m.starts[name]++
	stream := "program"
	if name == m.name { // Boot counts separately
		stream = "successor"
	}
	return m.start(stream, name, id, m.starts[name])
}

// firstOther is the number of the first process that is no machine's first: above those of all
// machines, so that a process that is started does not renumber the machines declared later.
const firstOther = 1 << 20

// Processes returns the processes that live, in the order of their start.
func (m *Machine) Processes() []*Process { return slices.Clone(m.processes) }

// processes returns the runtime's side of all processes that live.
func (w *World) processes() (list []*rtProcess) {
	for _, m := range w.machines {
		for _, p := range m.processes {
			list = append(list, p.rt)
		}
	}
	return list
}

// nameOf returns the name of a number in the trace.
func (w *World) nameOf(id uint32) string {
	if int(id) < len(w.machines) {
		return w.machines[id].name
	}
	if name := w.places[id]; name != "" {
		return name
	}
	return fmt.Sprint(id)
}
