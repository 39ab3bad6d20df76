package track

import (
	"runtime"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/hashtable"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A line is a line of a Go program, in any run of this process.
type line struct {
	name  string // see point.LineName
	key   uint64 // of name
	frame *event.Frame
}

// A lineID is an index in code.lines. No line has the ID 0.
type lineID int32

// A chain holds the lines of the program in a stack, outermost first. It is the same in every build.
type chain struct {
	lines []lineID
	key   uint64 // of those

	// The initialization of packages is the same in each process, and nothing runs beside it.
	initializes bool
}

// A chainID is an index in stacks.chains. The chain with the ID 0 is empty.
type chainID int32

// A move takes a goroutine from one chain to a new stack.
type move struct {
	hash  uint64  // of that stack
	chain chainID // likewise
	line  lineID  // that the move visits, or 0
}

// stacks remembers the stacks that goroutines have had. The program evicts most of it from the
// CPU's caches between two scheduling points, so the usual lookup reads only one element of next.
type stacks struct {
	chains []chain
	next   []move // for each chain, the latest move from it

	byHash hashtable.Table[chainID]
	moves  hashtable.Table[move] // by the first chain and the hash
}

// maxStacks limits the chains and moves that are remembered. Recursion can make any number.
const maxStacks = 1 << 18

func newStacks() *stacks {
	s := new(stacks)
	s.add(chain{})
	return s
}

func (s *stacks) add(c chain) chainID {
	s.chains = append(s.chains, c)
	s.next = append(s.next, move{})
	return chainID(len(s.chains) - 1) //nolint:gosec // see maxStacks
}

// code holds what is known about the executable. Runs share it, since stacks are expensive to resolve.
// Only one world runs at a time.
var code = struct {
	lines  []line
	named  map[string]lineID
	frames map[uintptr]lineID // 0 outside the program
	stacks *stacks
}{lines: make([]line, 1), named: map[string]lineID{}, frames: map[uintptr]lineID{}, stacks: newStacks()}

// Caller identifies the calls that have led the calling goroutine to its system call. It is the same in
// every build, and 0 outside of Go programs.
func (t *Tracker) Caller() uint64 {
	t.limitStacks()
	id := t.chain(sched.StackHash())
	return code.stacks.chains[id].key
}

// limitStacks forgets the stacks if there are too many, apart from the latest of each goroutine.
func (t *Tracker) limitStacks() {
	old := code.stacks
	if old.byHash.Len()+old.moves.Len() < maxStacks {
		return
	}
	code.stacks = newStacks()
	for g, id := range t.latest {
		if id != 0 {
			t.latest[g] = code.stacks.add(old.chains[id])
		}
	}
}

// chain returns the chain of the calling goroutine, given the hash of its stack.
func (t *Tracker) chain(hash uint64) chainID {
	if hash == 0 {
		return 0
	}
	id := code.stacks.byHash.At(hash)
	if *id == 0 {
		*id = code.stacks.add(t.traceChain())
	}
	return *id
}

func (t *Tracker) traceChain() (c chain) {
	var pcs stack
	n := runtime.Callers(2, pcs[:])
	if n == len(pcs) { // the depth at which it is cut off would depend on the build
		return c
	}
	lines := make([]lineID, 0, len(pcs))
	for _, pc := range slices.Backward(pcs[:n]) {
		if id := t.lineAt(pc); id != 0 {
			lines = append(lines, id)
			c.key = (c.key<<29|c.key>>35)*0x9e3779b97f4a7c15 + code.lines[id].key
		}
	}
	c.lines = slices.Clone(lines)
	c.initializes = len(lines) > 0 && isInit(code.lines[lines[0]].name)
	return c
}

func isInit(name string) bool { return strings.Contains(name, ":init+") }

// lineAt returns the line for a result of runtime.Callers, or 0 if it is not in the program.
func (t *Tracker) lineAt(pc uintptr) lineID {
	id, known := code.frames[pc]
	if known {
		return id
	}
	f, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	if frame := event.FrameOf(f); frame.InProgram() {
		name := point.LineName(frame.File, f.Function, f.Line-sched.StartLine(&f))
		if code.named[name] == 0 {
			code.named[name] = lineID(len(code.lines)) //nolint:gosec // no executable has that many
			code.lines = append(code.lines, line{name: name, key: sched.Thing(name).Key(), frame: &frame})
		}
		id = code.named[name]
	}
	code.frames[pc] = id
	return id
}

// firstNew returns the outermost line of c that an earlier chain did not have, or else the innermost
// one. So a call counts as a line of the caller, and a getter has a point for each.
func (c *chain) firstNew(before *chain) lineID {
	if len(c.lines) == 0 || c.initializes {
		return 0
	}
	i := 0
	for i < len(c.lines)-1 && i < len(before.lines) && c.lines[i] == before.lines[i] {
		i++
	}
	return c.lines[i]
}
