package report

import (
	"cmp"
	"fmt"
	"path"
	"slices"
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

// CallChain formats n frames of a stack on one line, innermost first. It leaves a package after a few, to reach
// its caller.
func CallChain(stack []event.Frame, n int) string {
	const mostInPackage = 3
	var calls []string
	for len(stack) > 0 && len(calls) < n {
		inOther := func(f event.Frame) bool { return path.Dir(f.File) != path.Dir(stack[0].File) }
		own, shown := slices.IndexFunc(stack, inOther), mostInPackage
		if own < 0 {
			own, shown = len(stack), n
		}
		calls = append(calls, fmt.Sprintf("%s (%s)", stack[0].Func(), stack[0].Path()))
		for _, f := range stack[1:min(own, shown)] {
			_, name, _ := strings.Cut(f.Func(), ".")
			calls = append(calls, fmt.Sprintf("%s (%v)", name, f))
		}
		if own > shown {
			calls[len(calls)-1] += " ← …"
		}
		stack = stack[own:]
	}
	return strings.TrimSuffix(strings.Join(calls[:min(n, len(calls))], " ← "), " ← …")
}

// stacks returns those of all facts and evidence.
func (r *Report) stacks() (list []Stack) {
	if a := r.Account(); a != nil {
		for _, f := range a.Facts {
			list = append(list, f.Stacks...)
		}
	}
	if r.Diagnosis != nil {
		for _, v := range r.Diagnosis.Evidence {
			list = append(list, v.Stacks...)
		}
	}
	return list
}

// Frames returns those of all stacks in a report.
func (r *Report) Frames() (list []event.Frame) {
	for _, s := range r.stacks() {
		list = append(list, s.Frames...)
	}
	for _, f := range slices.Concat(r.Failures, r.Described()) {
		list = append(list, f.Stack...)
	}
	return list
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
