package report

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// A Stack is that of a goroutine at a moment that some evidence is about.
type Stack struct {
	Title  string        `json:"title"`
	Frames []event.Frame `json:"frames"` // in the program, innermost first
}

// String formats a stack with a line for each frame.
func (s Stack) String() string {
	var b strings.Builder
	b.WriteString(text.OneLine(s.Title) + "\n")
	for _, f := range s.Frames {
		fmt.Fprintf(&b, "    %s  %s:%d\n", f.Func(), f.File, f.Line)
	}
	return b.String()
}

// callChain formats the n innermost frames of a stack on one line.
func callChain(stack []event.Frame, n int) string {
	var calls []string
	for _, f := range stack[:min(n, len(stack))] {
		_, name, _ := strings.Cut(f.Func(), ".")
		calls = append(calls, fmt.Sprintf("%s (%v)", name, f))
	}
	return strings.Join(calls, " ← ")
}

// blockedStacks returns the stacks of blocked goroutines. Those of a host that are the same count as one.
func blockedStacks(waits []sched.Wait) (stacks []Stack) {
	var others []int
	index := map[string]int{}
	for i := range waits {
		w := &waits[i]
		g := event.GoroutineOf(w, false)
		key := fmt.Sprint(w.Process, g.Stack)
		if j, seen := index[key]; seen {
			others[j]++
		} else if len(g.Stack) > 0 {
			index[key] = len(stacks)
			title := fmt.Sprintf("goroutine %d of %s [%s since %s]", w.Number, cmp.Or(w.Process, "the test"), g.Reason, text.Seconds(g.Since))
			stacks = append(stacks, Stack{title, g.Stack})
			others = append(others, 0)
		}
	}
	for i, n := range others {
		if n > 0 {
			stacks[i].Title += fmt.Sprintf(", and %d more", n)
		}
	}
	return stacks
}

func formatStacks(stacks []Stack) string {
	var b strings.Builder
	for _, s := range stacks {
		b.WriteString(s.String())
	}
	return indent(b.String())
}
