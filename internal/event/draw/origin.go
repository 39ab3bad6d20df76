package draw

import (
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// A Site identifies a call that draws, with its nearest callers. It is the same in all runs of a process.
type Site [6]uintptr

// An Origin says where a draw was made.
type Origin struct {
	Site   Site
	Method string        // of rand.Rand, such as "IntN"
	Stack  []event.Frame // of Site; empty if one of dst's packages has drawn
}

// Origins finds the origins of the draws of a run.
type Origins map[[24]uintptr]*Origin

// Caller returns the origin of the draw that the calling goroutine is making.
func (known Origins) Caller() *Origin {
	var pcs [24]uintptr
	n := runtime.Callers(2, pcs[:])
	if known[pcs] == nil {
		known[pcs] = originOf(slices.Clone(pcs[:n]))
	}
	return known[pcs]
}

// originOf returns the origin of a stack that leads through package rand. The site ends with the
// program's frames, since dst calls a function by another path when it retries it.
func originOf(pcs []uintptr) *Origin {
	o := new(Origin)
	var callers []uintptr
	for i, pc := range pcs {
		name, inRand := strings.CutPrefix(frameAt(pc).Function, "math/rand/v2.")
		if inRand {
			o.Method = name[strings.LastIndex(name, ".")+1:]
			callers = pcs[i+1:]
		} else if o.Method != "" {
			break
		}
	}
	for i, pc := range callers[:min(len(callers), len(o.Site))] {
		o.Site[i] = pc
		frame := frameAt(pc)
		if !frame.InProgram() {
			break
		}
		o.Stack = append(o.Stack, frame)
	}
	return o
}

func frameAt(pc uintptr) event.Frame {
	frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	return event.FrameOf(frame)
}

// shownFrames is how many frames name a place. The innermost may be in a helper.
const shownFrames = 2

// Place returns the line of a draw and that of its caller. If those make several of a run's draws, it says
// which.
func (o *Origin) Place(run []Draw) string {
	var lines []string
	for _, frame := range o.shown() {
		lines = append(lines, frame.String())
	}
	place := strings.Join(lines, ", from ")

	var calls [][shownFrames]uintptr
	for _, d := range run {
		if slices.Equal(d.shown(), o.shown()) && !slices.Contains(calls, d.call()) {
			calls = append(calls, d.call())
		}
	}
	if len(calls) > 1 {
		place += fmt.Sprintf("; draw %d of %d there", 1+slices.Index(calls, o.call()), len(calls))
	}
	return place
}

func (o *Origin) shown() []event.Frame { return o.Stack[:min(len(o.Stack), shownFrames)] }

func (o *Origin) call() [shownFrames]uintptr { return [shownFrames]uintptr(o.Site[:]) }
