// Package livelock watches a run for loops that do not end, and words their failures.
package livelock

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// ownLimit names the settings with which a test accepts a loop.
const ownLimit = limit.Variable + "=steps=off or dst.LimitResources(dst.Resources{Steps: -1})"

// A busyLine is a line of the program at which a host has made steps.
type busyLine struct {
	host  string
	stack []event.Frame // the first one that has led there
	steps int
}

// busyLines returns the lines of the samples, starting with the busiest. StackOf selects the frames that count.
func busyLines(samples []sched.Sample, stackOf func([]uintptr) []event.Frame) (lines []busyLine) {
	for _, s := range samples {
		stack := stackOf(s.Stack)
		if len(stack) == 0 {
			continue
		}
		i := slices.IndexFunc(lines, func(l busyLine) bool { return l.host == s.Host && l.stack[0] == stack[0] })
		if i < 0 {
			i = len(lines)
			lines = append(lines, busyLine{host: s.Host, stack: stack})
		}
		lines[i].steps++
	}
	slices.SortStableFunc(lines, func(a, b busyLine) int { return cmp.Compare(b.steps, a.steps) })
	return lines
}

// retryLines returns the busy lines of a host that retries. It prefers the user's own code, since a client
// library makes more steps than the loop that calls it.
func retryLines(samples []sched.Sample, host string) []busyLine {
	samples = slices.DeleteFunc(slices.Clone(samples), func(s sched.Sample) bool { return s.Host != host })
	if own := busyLines(samples, ownStack); len(own) > 0 {
		return own
	}
	return busyLines(samples, event.ProgramStack)
}

// ownStack returns a stack from its innermost frame in the user's own code on, or nil.
func ownStack(pcs []uintptr) []event.Frame {
	stack := event.ProgramStack(pcs)
	i := event.OwnFrame(stack)
	if i < 0 {
		return nil
	}
	return stack[i:]
}

// busiest returns the lines with at least some tenths of the steps of the first.
func busiest(lines []busyLine, tenths int) (frames []event.Frame) {
	for _, l := range lines {
		if 10*l.steps >= tenths*lines[0].steps {
			frames = append(frames, l.stack[0])
		}
	}
	return frames
}

// loopLine returns a line that stands for the loop in most runs. Several lines of a loop are about equally
// busy, and it is chance which of them leads.
func loopLine(lines []busyLine) event.Frame {
	return slices.MinFunc(busiest(lines, 9), func(a, b event.Frame) int { return cmp.Compare(a.String(), b.String()) })
}

func (l busyLine) String() string {
	who := "host " + l.host
	if l.host == "" {
		who = "the test body"
	}
	return fmt.Sprintf("%s is busy in %s (%v)", who, l.stack[0].Func(), l.stack[0])
}

// LocateSpin completes the failure of a goroutine that spins, from samples of its stack.
func LocateSpin(f event.Failure, host string, samples []sched.Sample) event.Failure {
	f.Stack = loopStack(samples)
	if len(f.Stack) == 0 {
		return f
	}
	f.Name = event.Spin
	f.Host = host
	f.Place = f.Stack[0]
	f.Message += fmt.Sprintf(" %s (%v)", f.Place.Func(), f.Place)

	// Baselines and saved failures identify a spin by these words.
	f.Brief = strings.Replace(f.Message, "of CPU time", "of real time", 1)
	f.Message += "; if the computation is finite, allow it with " + ownLimit
	return f
}

// loopStack returns the stack of the loop in which a goroutine was sampled. The loop is in the
// outermost function whose line varies, and the stack starts at the busiest line there.
func loopStack(samples []sched.Sample) (loop []event.Frame) {
	var stacks [][]event.Frame
	for _, s := range samples {
		if stack := event.ProgramStack(s.Stack); len(stack) > 0 {
			stacks = append(stacks, stack)
		}
	}
	for depth := 1; ; depth++ {
		counts := map[event.Frame]int{}
		var busiest event.Frame
		for _, stack := range stacks {
			if len(stack) < depth {
				return loop
			}
			frame := stack[len(stack)-depth]
			counts[frame]++
			if counts[frame] > counts[busiest] {
				busiest = frame
			}
		}
		if len(counts) > 0 {
			loop = slices.Insert(loop, 0, busiest)
		}
		if len(counts) != 1 {
			return loop
		}
	}
}

// LocateExcess completes the failure of a run that has exceeded a limit, or that its watch has stopped.
func LocateExcess(f event.Failure, excess sched.Excess, watch trial.Watch, out *trial.Outcome) event.Failure {
	const shownLines = 4
	lines := busyLines(excess.Samples, event.ProgramStack)
	retry := watch.Retry
	if retry.Step > 0 {
		lines = retryLines(excess.Samples, retry.Client)
	}
	if len(lines) > 0 {
		f.Stack = lines[0].stack
	}
	if !excess.Steps {
		f.Host = excess.Host
		return f
	}
	switch {
	case retry.Step > 0:
		const format = "host %s retries without a pause or a bound (left to run, it makes %d round trips to host %s in %s); add a backoff, or accept it with %s"
		f.Message = fmt.Sprintf(format, retry.Client, retry.RoundTrips, retry.Server, text.Span(retry.End-retry.Start), ownLimit)
	case excess.Watched:
		const format = "the run made over %d steps without a pause, and a faster machine only makes more; make the loop block, or accept it with %s"
		f.Message = fmt.Sprintf(format, watch.Rush, ownLimit)
	}
	if len(lines) == 0 {
		f.Message = "livelock: " + f.Message
		return f
	}
	out.BusyLine = lines[0].String()
	f.Name = "livelock"
	f.Host = lines[0].host
	f.Place = lines[0].stack[0]
	if watch != (trial.Watch{}) { // a hunt has none, and its baselines hold the message
		f.Place = loopLine(lines)
		f.Loop = busiest(lines, 3)
		f.Brief = "livelock in " + f.Place.Func()
	}
	f.Message = fmt.Sprintf("livelock: %v: %s", lines[0], f.Message)
	var detail strings.Builder
	for _, l := range lines[:min(len(lines), shownLines)] {
		fmt.Fprintf(&detail, "in %d of the last steps, %v\n", l.steps, l)
		for _, caller := range l.stack[1:] {
			fmt.Fprintf(&detail, "\tcalled from %s (%v)\n", caller.Func(), caller)
		}
	}
	f.Detail = detail.String()
	return f
}
