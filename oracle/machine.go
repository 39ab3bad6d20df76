package oracle

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/dstkit/dst/internal/witness"
	"github.com/dstkit/dst/sched"
)

// A Machine is the model of a replicated state machine, such as one on Raft or Paxos. The nodes
// report what they do:
//
//	func (s *store) Apply(l *raft.Log) any {
//		s.model.Apply(l.Index, string(l.Data))
//		…
//
// The model has these guarantees, and a violation names the one that it breaks:
//
//   - state machine safety: an index has the same command on every node, also across restarts.
//   - apply order: a process applies the commands in order, and neither skips nor repeats one. A node
//     does not skip one across a restart either.
//   - election safety: a term has at most one leader.
//
// In a simulation, the first violation of each guarantee fails the seed as it happens. A node has the
// name of its host, unless it uses [Machine.As].
type Machine struct {
	*machineRecord
	node string
}

// A machineRecord is used between r.enter and r.leave.
type machineRecord struct {
	r          recorder // it has no operations; its verdict is the first violation
	entries    map[uint64]*entry
	positions  map[string]position // by node
	leaders    map[uint64]step     // by term
	jumps      []move              // from a node's highest index, if it has one, to the first of a new process
	violations map[string]bool     // by guarantee
}

// Restored reports whether a node has loaded a snapshot since its last command. It may then have more
// than [Machine.Applied] returns. Package cluster uses it.
func (m *Machine) Restored(node string) bool {
	m.r.enter()
	defer m.r.leave(true)
	return m.positions[node].restored
}

// A step is a report of a node.
type step struct {
	op
	number  uint64 // the index, or the term
	command string
	leads   bool
}

// An entry is what is known about an index.
type entry struct {
	first step

	// These are the first moves of any process to and from the index, or nil.
	arrival, departure *move
}

// A move is two commands that a process has applied one after the other.
type move struct{ from, to step }

// A position is the last command that a node has applied.
type position struct {
	last       step
	process    *sched.Process
	continuous bool // the next command of that process has to follow it

	highest  step // of all its processes
	restored bool // since last
}

// A breach is a violation that has yet to be put into words.
type breach struct {
	guarantee, problem string
	steps              []step
}

// NewMachine returns the record of a machine that has applied nothing.
func NewMachine() *Machine {
	m := &machineRecord{entries: map[uint64]*entry{}, positions: map[string]position{}, leaders: map[uint64]step{}, violations: map[string]bool{}}
	register(witness.Oracle{Conclude: func() witness.Conclusion {
		return witness.Conclusion{Checked: true, Compared: len(m.entries), Informed: len(m.entries)+len(m.leaders) > 0}
	}})
	return &Machine{machineRecord: m}
}

// As returns the machine as the node of that name uses it.
func (m *Machine) As(node string) *Machine { return &Machine{m.machineRecord, node} }

// Apply records that the node applies a command. Indexes may have gaps, if they are the same on all
// nodes.
//
// A new process may repeat commands, but may not start beyond those that its node has reported, unless
// it calls [Machine.Restore]. So call Apply before the command's effect is stored.
func (m *Machine) Apply(index uint64, command string) {
	process := sched.CurrentProcess()
	m.record(step{number: index, command: command}, func(s step) *breach { return m.apply(s, process) })
}

// Restore records that the node replaces its state by a snapshot, so that it may continue at any index.
func (m *Machine) Restore() {
	m.record(step{}, func(s step) *breach {
		p := m.positions[s.client]
		p.continuous = false
		p.restored = true
		m.positions[s.client] = p
		return nil
	})
}

// Lead records that the node is the leader of a term.
func (m *Machine) Lead(term uint64) {
	m.record(step{number: term, leads: true}, func(s step) *breach {
		first, known := m.leaders[term]
		if !known {
			m.leaders[term] = s
		} else if first.client != s.client {
			return &breach{"election safety", "a term has two leaders", []step{first, s}}
		}
		return nil
	})
}

// Applied returns all known commands up to the last one that a node has applied, in order.
func (m *Machine) Applied(node string) (commands []string) {
	m.r.enter()
	last := m.positions[node].last
	for _, index := range slices.Sorted(maps.Keys(m.entries)) {
		if last.outcome == done && index <= last.number {
			commands = append(commands, m.entries[index].first.command)
		}
	}
	m.r.leave(true)
	return commands
}

// Check returns the first violation, a [*Violation], or nil. Only a test outside of a simulation
// needs it.
func (m *Machine) Check() error {
	m.r.enter()
	verdict := m.r.verdict
	m.r.leave(true)
	return verdict
}

func (m *machineRecord) apply(s step, process *sched.Process) *breach {
	from := m.positions[s.client]
	highest := from.highest
	if s.number >= highest.number {
		highest = s
	}
	m.positions[s.client] = position{last: s, process: process, continuous: true, highest: highest}
	e := m.entries[s.number]
	if e == nil {
		e = &entry{first: s}
		m.entries[s.number] = e
	}
	switch {
	case e.first.command != s.command:
		return &breach{"state machine safety", "an index has two different commands", []step{e.first, s}}
	case from.continuous && from.process == process:
		return cmp.Or(m.checkMove(&move{from.last, s}), m.checkJumps(s))
	case !from.restored && process != nil: // outside of a simulation, the node may be older than the model
		m.jumps = append(m.jumps, move{from.highest, s})
		for _, index := range slices.Sorted(maps.Keys(m.entries)) {
			if b := m.checkJumps(m.entries[index].first); b != nil {
				return b
			}
		}
	}
	return m.checkJumps(s)
}

// checkJumps looks for a process that has started beyond a command which its node has never applied.
func (m *machineRecord) checkJumps(command step) *breach {
	const problem = "a node skipped a command when it started; if it has loaded a snapshot, or stores a command before " +
		"it reports that, it has to call Machine.Restore"
	for _, jump := range m.jumps {
		switch {
		case command.number >= jump.to.number:
		case jump.from.outcome != done:
			return &breach{"apply order", problem, []step{command, jump.to}}
		case command.number > jump.from.number:
			return &breach{"apply order", problem, []step{jump.from, command, jump.to}}
		}
	}
	return nil
}

// checkMove compares a move with the first ones that share an index with it.
func (m *machineRecord) checkMove(this *move) *breach {
	const advice = "; if the node has loaded a snapshot, it has to call Machine.Restore"
	if this.to.number <= this.from.number {
		return &breach{"apply order", "a node went back, or repeated a command" + advice, []step{this.from, this.to}}
	}
	source := m.entries[this.from.number]
	source.departure = cmp.Or(source.departure, this)
	target := m.entries[this.to.number]
	target.arrival = cmp.Or(target.arrival, this)
	for _, other := range []*move{source.departure, target.arrival} {
		if other.from.number != this.from.number || other.to.number != this.to.number {
			return &breach{"apply order", "a node skipped a command" + advice, []step{other.from, other.to, this.from, this.to}}
		}
	}
	return nil
}

// record completes a step, and reports the breach that judge finds.
func (m *Machine) record(s step, judge func(step) *breach) {
	s.client = m.node
	if s.client == "" {
		s.client = here()
	}
	s.outcome = done

	s.at = m.r.enter()
	m.r.clock++
	s.end = s.at
	s.call = m.r.clock
	b := judge(s)
	if b == nil || m.violations[b.guarantee] {
		m.r.leave(false)
		return
	}
	err := b.violation()
	m.violations[b.guarantee] = true
	if m.r.verdict == nil {
		m.r.verdict = err
	}
	m.r.leave(true)

	if w := witness.Current(); w != nil {
		w.Failf("%v", err)
	}
}

func (b *breach) violation() error {
	var ops []op
	for _, s := range b.steps {
		s.value = fmt.Sprintf("applies %s at index %d", show(s.command), s.number)
		if s.leads {
			s.value = fmt.Sprintf("leads term %d", s.number)
		}
		ops = append(ops, s.op)
	}
	v := violation(ops, len(ops), func(o *op) string { return fmt.Sprint(o.value) }, "")
	v.violates(b.guarantee, b.problem)
	return v
}
