package onefault

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/inhost/wire"
)

// A Test is a test that passes without a fault.
type Test struct {
	Code  *Code
	Clean *wire.Aftermath // of that run
	Cost  time.Duration   // its real time
}

// A Target is a fault point of a test.
type Target struct {
	wire.Point
	Faults []wire.Fault
	Test   int    // an index
	First  bool   // no earlier target has the same call chain
	Chain  uint64 // a hash of the call chain, which is the same on all machines
}

// Faults returns the faults that fit a point. Each needs a run of its own.
func (c *Code) Faults(p wire.Point) []wire.Fault {
	kinds := []wire.FaultKind{wire.IOError}
	switch op := p.Name.Op; {
	case p.Datagram != nil && c.inProduction(p.Datagram.Reader):
		kinds = []wire.FaultKind{wire.Drop, wire.Partition, wire.Replay}
	case p.Datagram != nil: // a mock that follows a script cannot take a duplicate
		kinds = []wire.FaultKind{wire.Drop, wire.Partition}
	case op == point.Connect:
		kinds = []wire.FaultKind{wire.Refused}
	case op == point.Send && p.Answered:
		kinds = []wire.FaultKind{wire.Reset, wire.Lost}
	case op == point.Send:
		kinds = []wire.FaultKind{wire.Reset}
	case op == point.Write && !p.Fits || op == point.Create:
		kinds = []wire.FaultKind{wire.NoSpace}
	}
	if p.SQL {
		kinds = append(kinds, wire.SQLError)
	}
	var list []wire.Fault
	for _, k := range kinds {
		list = append(list, wire.Fault{Call: p.Call, Kind: k})
	}
	return list
}

// eligible reports whether non-test code makes the call of a point, or reads its datagram. That is
// unknown for a goroutine of the standard library, such as the one on which net/http sends requests.
func (c *Code) eligible(p wire.Point) bool {
	if p.Datagram != nil {
		return c.inProduction(p.Stack) || c.inProduction(p.Datagram.Reader)
	}
	return c.inProduction(p.Stack) || len(p.Stack) == 0 && p.Name.Op == point.Send
}

// inProduction reports whether a stack is in the module's non-test code, or on a goroutine of a
// dependency.
func (c *Code) inProduction(stack []event.Frame) bool {
	program, test := c.split(stack)
	return c.isOwn(stack) || len(test) == 0 && len(program) > 0
}

// Plan returns the fault points of non-test code, in the order in which to try them. Each call chain
// comes once before any comes twice, in its cheapest test. Among the first tries, a new line of the
// module or a new name goes first.
func Plan(tests []Test) []Target {
	type ranked struct {
		Target
		repeat, novelty int
	}
	var list []ranked
	for i, t := range tests {
		for _, p := range t.Clean.Points {
			if t.Code.eligible(p) {
				list = append(list, ranked{Target: Target{Point: p, Faults: t.Code.Faults(p), Test: i}})
			}
		}
	}
	// Real times vary, so they are compared only by their order of magnitude.
	cost := func(r ranked) int { return len(fmt.Sprint(tests[r.Test].Cost.Milliseconds() / 20)) }
	slices.SortStableFunc(list, func(a, b ranked) int { return cmp.Compare(cost(a), cost(b)) })
	type chain struct {
		name   point.Name
		frames string
		turn   wire.Turn
	}
	type use struct {
		chain
		test int
	}
	chains, uses, lines, names := map[chain]int{}, map[use]int{}, map[event.Frame]int{}, map[point.Name]int{}
	for i := range list {
		r, code := &list[i], tests[list[i].Test].Code
		program, _ := code.split(r.Stack)
		c := chain{name: r.Name, turn: r.Turn}
		if d := r.Datagram; d != nil {
			reader, _ := code.split(d.Reader)
			program = slices.Concat(program, reader)
		}
		if c.frames = fmt.Sprint(program); r.Name.Op != point.Send { // the names of files vary with each test's directory
			c.name.Subject = ""
		}
		r.Chain = hash(r.Name.Op, program)
		// A second try in the same test says less than one in another test.
		r.repeat, r.First = chains[c]+len(tests)*uses[use{c, r.Test}], chains[c] == 0
		if uses[use{c, r.Test}]++; uses[use{c, r.Test}] == 1 {
			chains[c]++
		}
		if line := code.Line(r.Stack); r.First {
			r.novelty = min(lines[line], names[c.name])
			lines[line]++
			names[c.name]++
		}
	}
	slices.SortStableFunc(list, func(a, b ranked) int {
		return cmp.Or(cmp.Compare(a.repeat, b.repeat), cmp.Compare(a.novelty, b.novelty))
	})
	targets := make([]Target, len(list))
	for i, r := range list {
		targets[i] = r.Target
	}
	return targets
}

// hash leaves out the names of files, which depend on the directory of the checkout.
func hash(op point.Op, stack []event.Frame) uint64 {
	data := []byte(op.String())
	for _, f := range stack {
		data = fmt.Appendf(data, " %s:%d", f.Function, f.Line)
	}
	sum := sha256.Sum256(data)
	return binary.BigEndian.Uint64(sum[:])
}
