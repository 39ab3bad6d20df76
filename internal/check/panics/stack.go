package panics

import (
	"encoding/binary"
	"runtime"
	"unsafe"

	"github.com/dstkit/dst/internal/event"
)

// Capture returns the calling goroutine's stack, from its first panic above the guard outward. The
// guard is a call of the function that starts at entry, after skipping that many inner ones.
func Capture(entry uintptr, skip int) (s Stack, ok bool) {
	var callee runtime.Frame
	frames := runtime.CallersFrames(callers())
	for f, more := frames.Next(); more; f, more = frames.Next() { // the last is runtime.goexit
		if !ok && f.Function == "runtime.gopanic" {
			s.frames = s.frames[:0]
		}
		if f.Entry == entry && f.Func != nil {
			if skip == 0 {
				s.guard, ok = len(s.frames), true
			}
			skip--
		}
		inlined := callee.Func == nil && callee.Entry == f.Entry
		s.frames = append(s.frames, frame{event.FrameOf(f), !inlined && !callsDirectly(f)})
		callee = f
	}
	return s, ok
}

// Program returns the frames that are in the program.
func (s Stack) Program() (stack []event.Frame) {
	for _, f := range s.frames {
		if f.InProgram() {
			stack = append(stack, f.Frame)
		}
	}
	return stack
}

// Origin returns the program's frames at the calling goroutine's first panic.
func Origin() []event.Frame {
	s, _ := Capture(0, 0)
	return s.Program()
}

func callers() []uintptr {
	for size := 64; ; size *= 4 {
		pcs := make([]uintptr, size)
		if n := runtime.Callers(0, pcs); n < size {
			return pcs[:n]
		}
	}
}

// callsDirectly reports whether the instruction that ends at f.PC is a call of a fixed address.
func callsDirectly(f runtime.Frame) bool {
	if f.Entry == 0 { // not Go code
		return false
	}
	code := (*[5]byte)(unsafe.Add(nil, f.PC-4))
	if runtime.GOARCH == "arm64" {
		const bl = 0b100101
		return code[4]>>2 == bl
	}
	// Instructions vary in length, so the opcode may be a byte of an earlier one.
	const call = 0xe8
	target := f.PC + 1 + uintptr(int32(binary.LittleEndian.Uint32(code[1:])))
	callee := runtime.FuncForPC(target)
	return code[0] == call && callee != nil && callee.Entry() == target
}
