package sched

import (
	"bytes"
	"fmt"
	"runtime"
	"slices"
	"sort"
	"strings"
	"time"
)

// A Goroutine is one goroutine of a world, as reports show it.
type Goroutine struct {
	Host   string // "" is the world itself
	Number uint32 // within the run
	State  string // what it waits for
	Stack  string
}

// A DeadlockError tells that every goroutine waits and no event is pending.
type DeadlockError struct {
	Goroutines []Goroutine
	Blocked    []Wait // see [World.Blocked]
}

func (e *DeadlockError) Error() string {
	return "deadlock: every goroutine waits and no event is pending\n" + format(e.Goroutines)
}

// A LimitError reports that the run went on beyond its limit of virtual time.
type LimitError struct {
	Limit      time.Duration
	Goroutines []Goroutine
	Blocked    []Wait // see [World.Blocked]
}

func (e *LimitError) Error() string {
	return fmt.Sprintf("still running after %v of virtual time\n%s", e.Limit, format(e.Goroutines))
}

// A SpinError reports that a goroutine computed for too long without reaching a
// scheduling point.
type SpinError struct {
	Host  string
	After time.Duration // CPU time
	Stack string

	Program string // the installed program that spins, if it is not Go code

	machine uint32 // the number of Host
	grew    int64  // bytes of memory, if it was heading for that limit
	excess  Excess

	unpriced bool // see holder
}

func (e *SpinError) Error() string {
	if e.Program != "" {
		return fmt.Sprintf("host %s spins: %s made no system call for %v of CPU time; a busy wait for another thread is not supported, so configure the program to block\n%s", e.Host, e.Program, e.After, e.Stack)
	}
	memory := ""
	if e.grew > 0 {
		memory = fmt.Sprintf(", while its memory grew by %d MiB", e.grew>>20)
	}
	advice := ""
	if e.unpriced {
		advice = ", after timing assembly or C whose duration dst cannot estimate (if it calibrates that, give it fixed parameters)"
	}
	return fmt.Sprintf("host %s spins: no scheduling point for %v of CPU time%s%s, at\n%s", hostName(e.Host), e.After, memory, advice, e.Stack)
}

// CallsC is the text of an [EscapeError] for a call of C, by which the simulator recognizes one.
const CallsC = "calls C, which the simulator does not see (run the main package with dst.Executable; " +
	"or build with CGO_ENABLED=0 if there is a pure-Go alternative; or use dst.AllowCgo if C only computes)"

// An EscapeError reports that something reached into the world from outside, or
// out of it. From there on the run would not follow from its seed.
type EscapeError struct {
	Host  string // whose goroutine reached out; "" if something came from outside
	What  string
	Stack string
}

func (e *EscapeError) Error() string {
	if e.Stack == "" && e.Host != "" {
		return "host " + e.Host + " " + e.What
	}
	if e.Host != "" {
		return "escape: host " + e.Host + " " + e.What + ", at\n" + e.Stack
	}
	if e.Stack == "" {
		return "escape: " + e.What
	}
	return "escape: " + e.What + ", at\n" + e.Stack
}

// escapes are the kinds of escapes, in the order of the runtime's dstEscape constants.
var escapes = [...]string{
	"a goroutine outside of the simulation woke one inside (a channel, mutex or timer made outside is shared with it)",
	CallsC,
	"makes a system call that does not go through package syscall, and so would be one of the real machine",
}

func hostName(name string) string {
	if name == "" {
		return "(none: the test itself)"
	}
	return name
}

// format renders goroutines with their stacks, host by host.
func format(list []Goroutine) string {
	var b strings.Builder
	b.WriteString("(A channel, lock or context that was made before dst.Run has its other side outside of this world: nobody there can wake a goroutine in here.)\n")
	for i, g := range list {
		if i == 0 || list[i-1].Host != g.Host {
			fmt.Fprintf(&b, "\nhost %s:\n", hostName(g.Host))
		}
		fmt.Fprintf(&b, "goroutine %d [%s]:\n%s\n", g.Number, g.State, g.Stack)
	}
	return b.String()
}

func (w *World) deadlock() error {
	return &DeadlockError{Goroutines: w.describe(), Blocked: w.Blocked()}
}

func (w *World) escaped() error {
	frames := runtime.CallersFrames(w.rt.escapePC[:w.rt.escapeN])
	e := &EscapeError{What: escapes[w.rt.escaped], Stack: formatFrames(frames)}
	if w.rt.escaped != 0 {
		e.Host = w.nameOf(w.rt.leaver)
	}
	return e
}

// formatFrames renders a stack as panics do, without the plumbing on its top.
func formatFrames(frames *runtime.Frames) string {
	var b strings.Builder
	top := true
	for {
		f, more := frames.Next()
		top = top && isPlumbing(f.Function)
		if f.Function != "" && !top {
			fmt.Fprintf(&b, "\t%s\n\t\t%s:%d\n", f.Function, f.File, f.Line)
		}
		if !more {
			return b.String()
		}
	}
}

// describe lists the world's goroutines, host by host.
func (w *World) describe() []Goroutine {
	stacks := allStacks() // once: it stops all threads
	var list []Goroutine
	for _, m := range w.machines {
		for _, p := range m.processes {
			list = append(list, p.describe(stacks)...)
		}
	}
	return list
}

// describe lists the process's goroutines by number: the runtime has them in no order that
// a reader could use.
func (p *Process) describe(stacks map[uint64]string) (list []Goroutine) {
	infos := make([]goroutineInfo, p.rt.live+1)
	infos = infos[:rtList(p.rt, infos)]
	sort.Slice(infos, func(i, j int) bool { return infos[i].id < infos[j].id })
	for _, info := range infos {
		if info.id == 0 {
			continue // the engine
		}
		list = append(list, Goroutine{Host: p.name, Number: info.id, State: info.reason, Stack: stacks[info.goid]})
	}
	return list
}

// plumbing has the functions of the simulator that are on top of the stack of a goroutine
// that waits, by how their names begin. A reader looks for the program's own call.
var plumbing = []string{
	"runtime.gopark", "runtime.goparkunlock", "runtime.sigpanic",
	"github.com/dstkit/dst/sched.rt", "github.com/dstkit/dst/sched.(*Waiter)", "github.com/dstkit/dst/sched.(*World).",
	"github.com/dstkit/dst/internal/kernel.", "github.com/dstkit/dst/internal/world.", "internal/poll.dst", "syscall.dst",
}

func isPlumbing(function string) bool {
	return slices.ContainsFunc(plumbing, func(p string) bool { return strings.HasPrefix(function, p) })
}

// program returns a stack without the plumbing on its top.
func program(stack string) string {
	for rest := stack; ; {
		function, after, ok := strings.Cut(rest, "\n")
		if !ok || !isPlumbing(function) {
			return rest
		}
		if _, rest, ok = strings.Cut(after, "\n"); !ok {
			return stack // nothing but plumbing
		}
	}
}

// allStacks returns the stacks of all goroutines of the process by goid,
// without their headings and without the runtime's frames on top.
func allStacks() map[uint64]string {
	buf := make([]byte, 1<<20)
	for {
		n := runtime.Stack(buf, true) //dst:ignore escape the ids only tell whose stack is which
		if n < len(buf) || len(buf) >= 64<<20 {
			buf = buf[:n]
			break
		}
		buf = make([]byte, 2*len(buf))
	}
	stacks := map[uint64]string{}
	for _, block := range bytes.Split(buf, []byte("\n\n")) {
		head, body, ok := bytes.Cut(block, []byte("\n"))
		var goid uint64
		if _, err := fmt.Sscanf(string(head), "goroutine %d", &goid); ok && err == nil {
			stacks[goid] = program(string(body))
		}
	}
	return stacks
}
