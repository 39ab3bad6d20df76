package sched

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/limit"
)

// A ResourceError reports that a run exceeded a resource limit.
type ResourceError struct {
	resource limit.Resource
	max      int64
	needed   int64    // an amount above max that the run is known to need, or 0
	user     *Machine // that used the most, or nil if unknown
	detail   string
	excess   Excess
}

var resourceMeanings = [len(limit.Set{})]string{
	limit.Memory:     "reachable heap and stacks",
	limit.Goroutines: "goroutines alive at once",
	limit.Steps:      "scheduling steps",
	limit.Disk:       "bytes stored in files",
	limit.Writes:     "calls that send packets or write data",
	limit.Traffic:    "bytes sent or written",
	limit.Output:     "bytes printed to standard output and error",
	limit.Processes:  "child processes started",
}

func (e *ResourceError) Error() string {
	who, r := "the test process", e.resource
	if e.user != nil {
		if who = "host " + e.user.name; e.user.id == 0 {
			who = "the test body"
		}
	}
	advised := 2 * max(e.max, e.needed)
	return fmt.Sprintf("%s exceeded the %v limit of %s (%s); if that is intended, raise it with %s=%v=%s or dst.LimitResources(dst.Resources{%s: ...})\n%s",
		who, r, r.Format(e.max), resourceMeanings[r], limit.Variable, r, r.Format(advised), r.Field(), e.detail)
}

// LimitResources sets the limits of a world that has not begun; by default there are none.
// The world enforces those on memory, goroutines and steps. See [Machine.Uses] for the others.
// A limit on steps above dst's default also lets a goroutine compute for longer.
func (w *World) LimitResources(s limit.Set) {
	w.limits = s
	w.watchdog.limit = spinLimitFor(s[limit.Steps])
	w.rt.maxSteps, w.rt.maxLive = uint64(s[limit.Steps]), s[limit.Goroutines]+1 // and the engine
	w.rt.maxObject = s[limit.Memory]
	w.rt.checkMemory = w.checkGrowth
}

// ResourceLimit returns the limit on r.
func (w *World) ResourceLimit(r limit.Resource) int64 { return w.limits[r] }

// Exhausted reports whether err, a result of [World.Run], means that the run exceeded a resource
// limit or was stopped in a loop on its way to the memory limit.
func Exhausted(err error) bool {
	if spin, ok := errors.AsType[*SpinError](err); ok {
		return spin.grew > 0
	}
	_, ok := errors.AsType[*ResourceError](err)
	return ok
}

// Uses ends the run if total is above the limit on r. It is called in kernel context.
func (m *Machine) Uses(r limit.Resource, total int64) {
	if total > m.w.limits[r] {
		m.exceeds(r)
	}
}

func (m *Machine) exceeds(r limit.Resource) {
	if m.w.excess.Load() == nil {
		var pc [stackDepth]uintptr
		runtime.Callers(3, pc[:])
		excess := Excess{Samples: []Sample{{Host: m.name, Stack: trimStack(pc[:])}}}
		m.w.exceed(&ResourceError{resource: r, max: m.w.limits[r], user: m, detail: formatStack(pc[:]), excess: excess})
	}
}

// exceed asks the engine to end the run with e. The watchdog calls it too.
//
//go:norace
func (w *World) exceed(e *ResourceError) {
	w.excess.CompareAndSwap(nil, e)
	w.rt.stop = 1
}

// exceeded reports whether the run is beyond a limit. The watchdog calls it too.
//
//go:norace
func (w *World) exceeded() bool {
	notedByRuntime := w.rt.crowded || w.rt.oversized.size > 0
	return notedByRuntime || w.rt.steps > w.rt.maxSteps || w.excess.Load() != nil
}

// resourceError describes the exceeded limit, or returns nil. The engine calls it.
func (w *World) resourceError() *ResourceError {
	e := w.excess.Load()
	switch {
	case w.rt.oversized.size > 0:
		e = w.oversizedError()
	case e != nil && e.resource == limit.Memory:
		e.user, e.detail = w.largestAllocator()
	case e != nil:
	case w.rt.crowded:
		e = w.topUser(limit.Goroutines)
	default:
		return w.checkSteps()
	}
	bloated.Store(true)
	return e
}

// topUser returns the error for the limit on steps or goroutines.
func (w *World) topUser(r limit.Resource) *ResourceError {
	use := func(p *Process) int64 { return int64(p.rt.steps) } //nolint:gosec // it is below the limit
	if r == limit.Goroutines {
		use = func(p *Process) int64 { return p.rt.live }
	}
	top := w.base()
	for _, m := range w.machines {
		for _, p := range m.processes {
			if use(p) > use(top) {
				top = p
			}
		}
	}
	detail := fmt.Sprintf("it accounts for %d of the %v\n%s", use(top), r, top.commonStack())
	return &ResourceError{resource: r, max: w.limits[r], user: top.m, detail: detail}
}

// commonStack describes where most of the process's newest goroutines are blocked.
func (p *Process) commonStack() string {
	infos := make([]goroutineInfo, 1000)
	var stacks ranking[[stackDepth]uintptr]
	for _, g := range infos[:min(len(infos), rtList(p.rt, infos))] {
		if g.pc[0] != 0 {
			stacks.add([stackDepth]uintptr(g.pc[:]), 1)
		}
	}
	if stacks.most == 0 {
		return ""
	}
	return "its goroutines are most often blocked at\n" + formatStack(stacks.first[:])
}

var lowLevel = []string{"runtime.", "syscall.", "internal/", "net.(*netFD)", "strings.(*Builder)"}

// formatStack formats the program counters up to the first zero. It omits low-level frames at
// the top, since failures show only the first few.
func formatStack(pc []uintptr) string {
	pc = trimStack(pc)
	for len(pc) > 1 {
		name := runtime.FuncForPC(pc[0] - 1).Name()
		if !isPlumbing(name) && !slices.ContainsFunc(lowLevel, func(p string) bool { return strings.HasPrefix(name, p) }) {
			break
		}
		pc = pc[1:]
	}
	return formatFrames(runtime.CallersFrames(pc))
}

// A ranking finds the key with the largest sum.
type ranking[K comparable] struct {
	sums  map[K]int64
	first K
	most  int64
}

func (r *ranking[K]) add(key K, n int64) {
	if r.sums == nil {
		r.sums = map[K]int64{}
	}
	if r.sums[key] += n; r.sums[key] > r.most {
		r.first, r.most = key, r.sums[key]
	}
}
