package track

import (
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A line is a line of a Go program, in any run of this process.
type line struct {
	name  string // see point.LineName
	key   uint64 // of name
	frame event.Frame
	index int // among all lines, in the order of their discovery
}

// A chain holds the lines of the program in a stack, outermost first. It is the same in every build.
type chain struct {
	lines []*line
	key   uint64 // of those

	// The initialization of packages is the same in each process, and nothing runs beside it.
	initializes bool
}

// code holds what is known about the executable. Runs share it, since stacks are expensive to resolve.
// Only one world runs at a time, so the lock merely orders their goroutines.
var code = struct {
	sync.Mutex
	lines  map[string]*line
	frames map[uintptr]*line // nil outside the program
	chains map[uint64]*chain // by the hash of the stack
}{lines: map[string]*line{}, frames: map[uintptr]*line{}, chains: map[uint64]*chain{}}

// Caller identifies the calls that have led the calling goroutine to its system call. It is the same in
// every build, and 0 outside of Go programs.
func (t *Tracker) Caller() uint64 { return t.chain().key }

// chain returns the chain of the calling goroutine.
func (t *Tracker) chain() *chain {
	if t.chains == nil {
		t.chains = new(chainCache)
	}
	hash := hook.Of(t.world).StackHash()
	cached := &t.chains[hash>>1%uint64(len(t.chains))]
	if cached.hash != hash || cached.chain == nil {
		cached.hash = hash
		cached.chain = t.findChain(hash)
	}
	return cached.chain
}

// A chainCache holds the latest chain for each remainder of a hash.
type chainCache [1 << 12]struct {
	hash  uint64
	chain *chain
}

func (t *Tracker) findChain(hash uint64) *chain {
	const maxChains = 1 << 18 // recursion can make any number
	code.Lock()
	defer code.Unlock()
	c := code.chains[hash]
	if c != nil {
		return c
	}
	if len(code.chains) == maxChains {
		clear(code.chains)
	}
	c = new(chain)
	code.chains[hash] = c
	if hash == 0 {
		return c
	}
	var pcs stack
	n := runtime.Callers(2, pcs[:])
	if n == len(pcs) { // the depth at which it is cut off would depend on the build
		return c
	}
	for _, pc := range slices.Backward(pcs[:n]) {
		if l := t.lineAt(pc); l != nil {
			c.lines = append(c.lines, l)
			c.key = (c.key<<29|c.key>>35)*0x9e3779b97f4a7c15 + l.key
		}
	}
	c.initializes = len(c.lines) > 0 && isInit(c.lines[0].name)
	return c
}

func isInit(name string) bool { return strings.Contains(name, ":init+") }

// lineAt returns the line for a result of runtime.Callers, or nil if it is not in the program.
func (t *Tracker) lineAt(pc uintptr) *line {
	l, known := code.frames[pc]
	if known {
		return l
	}
	f, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	if frame := event.FrameOf(f); frame.InProgram() {
		name := point.LineName(frame.File, f.Function, f.Line-hook.Of(t.world).StartLine(&f))
		if code.lines[name] == nil {
			code.lines[name] = &line{name: name, key: sched.Thing(name).Key(), frame: frame, index: len(code.lines)}
		}
		l = code.lines[name]
	}
	code.frames[pc] = l
	return l
}
