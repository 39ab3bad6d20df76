package sched

import (
	"runtime"
	"strings"
)

// Order returns a hash of the order in which goroutines took turns. If all seeds of a test have
// the same, there was nothing to choose. Turns do not count that begin in a function for which
// ignored returns true; its argument is the innermost function outside of package runtime, named
// as in runtime.Frame.
func (t *Trace) Order(ignored func(function string) bool) uint64 {
	counts := map[int32]bool{} // by stack: whether such a turn counts
	order, last := uint64(0), uint32(0)
	for _, s := range t.Steps {
		if s.Kind != KindRun || s.G == last {
			continue
		}
		c, known := counts[s.stack]
		if !known {
			c = !ignored(t.function(s.stack))
			counts[s.stack] = c
		}
		if c {
			last = s.G
			order = mix(order ^ uint64(s.G))
		}
	}
	return order
}

// function returns the innermost function of a stack that is not the runtime's, or "".
func (t *Trace) function(stack int32) string {
	pcs := t.stack(stack)
	if len(pcs) == 0 {
		return ""
	}
	for frames := runtime.CallersFrames(pcs); ; {
		f, more := frames.Next()
		if !strings.HasPrefix(f.Function, "runtime.") || !more {
			return f.Function
		}
	}
}
