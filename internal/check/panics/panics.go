// Package panics decides whether a program meant to recover from a panic.
//
// A function that guards its own code expects the panic, as a parser does that reads beyond its
// input. A catch-all only keeps the process alive whatever other code does, and the panic is a bug.
// The stack at the time of the recovery tells the two apart.
package panics

import (
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// A Stack is that of a goroutine that has recovered, innermost first.
type Stack struct {
	frames []frame
	guard  int // index of the function that deferred the call of recover
}

type frame struct {
	event.Frame
	dynamic bool // it calls the next inner frame through an interface or a function value
}

// Guard returns the function that deferred the call of recover.
func (s Stack) Guard() event.Frame { return s.frames[s.guard].Frame }

// Intended reports whether the guard expects a panic with the value v. Logged says that it has written
// output since the recovery, which code that expects a panic has no reason to do.
func (s Stack) Intended(v Value, logged bool) bool {
	switch {
	case v.Text == abortHandler, s.inLibraryCall():
		return true
	case v.Class == Nil:
		return false
	case s.isProbe() && (!logged || v.Class == Unpredictable):
		return true
	case v.Class == Unpredictable:
		return !s.guardsCallback()
	}
	isCatchAll := logged || s.guardsCallback() || s.isOutermost()
	if v.Class == BadValue {
		return !isCatchAll
	}
	return s.raisesItself() && !isCatchAll || s.isSignal(v)
}

// InTest reports whether the guard or one of its callers is in a test file, which then sees the result.
func (s Stack) InTest() bool {
	return slices.ContainsFunc(s.frames[s.guard:], func(f frame) bool { return strings.HasSuffix(f.File, "_test.go") })
}

// abortHandler is the text of http.ErrAbortHandler. Each process has its own value.
const abortHandler = "net/http: abort Handler"

// raisesItself reports whether the guard's library has called panic.
func (s Stack) raisesItself() bool {
	raiser := slices.IndexFunc(s.frames, func(f frame) bool { return !strings.HasPrefix(f.Function, "runtime.") })
	return s.frames[raiser].library() == s.frames[s.guard].library()
}

// isSignal reports whether even a catch-all was meant to get the value. The guard's package has declared
// its type, or a dependency has raised it for its own guard, as a web framework does to abort a handler. A
// guard of another library is its own too if all the code below it was downloaded, as a library or as a program.
func (s Stack) isSignal(v Value) bool {
	guard := s.frames[s.guard]
	if v.Package != "" && strings.HasPrefix(guard.Function, v.Package+".") {
		return true
	}
	involvesUser := slices.ContainsFunc(s.frames[:s.guard], func(f frame) bool { return f.isUsers() && !strings.Contains(f.File, "@v") })
	return !v.IsMessage && !guard.isUsers() && (s.raisesItself() || !involvesUser)
}

func (s Stack) callers() []frame { return s.frames[s.guard+1:] }

// isOutermost reports whether the guard has no caller in the program to report the error to.
func (s Stack) isOutermost() bool { return !slices.ContainsFunc(s.callers(), frame.InProgram) }

// isHelper reports whether the guard's caller names it. A middleware is itself a callback.
func (s Stack) isHelper() bool { return len(s.callers()) > 0 && !s.callers()[0].dynamic }

// inLibraryCall reports whether the guard is a helper of a library that other code has called, such
// as fmt or testify. The recovery is then a part of that call's result.
func (s Stack) inLibraryCall() bool {
	if !s.isHelper() || s.frames[s.guard].isUsers() {
		return false
	}
	callers, library := s.callers(), s.frames[s.guard].library()
	i := slices.IndexFunc(callers, func(f frame) bool { return f.library() != library })
	return i >= 0 && !callers[i].dynamic || slices.ContainsFunc(callers, frame.isUsers)
}

// isProbe reports whether a helper tries out statements: its own, or those of a function literal
// that its caller has passed.
func (s Stack) isProbe() bool {
	first := slices.IndexFunc(s.frames, frame.InProgram)
	if first < 0 || !s.isHelper() {
		return false
	}
	return first == s.guard || first == s.guard-1 && s.callers()[0].encloses(s.frames[first])
}

// guardsCallback reports whether the error arose in code that the guard does not know: in a dynamic
// call that it makes itself, or that leads to another package. Other dynamic calls are a package's
// own business, like those of a parser's table.
func (s Stack) guardsCallback() bool {
	for i := s.guard; i > 0; i-- {
		caller, callee := s.frames[i], s.frames[i-1]
		if !caller.dynamic || !callee.InProgram() || i < s.guard && caller.dir() == callee.dir() {
			continue
		}
		if !slices.ContainsFunc(s.frames[i:s.guard+1], func(f frame) bool { return f.encloses(callee) }) {
			return true
		}
	}
	return false
}

// encloses reports whether inner is a function literal, or the body of a range loop, in f.
func (f frame) encloses(inner frame) bool {
	return strings.HasPrefix(inner.Function, f.Function+".") || strings.HasPrefix(inner.Function, f.Function+"-range")
}

func (f frame) isUsers() bool { return f.InProgram() && f.InMainModule() }

// dir identifies the frame's package. Its name does not: an inlined literal is named after the caller.
func (f frame) dir() string { return path.Dir(f.File) }

// library identifies the frame's module, if that is the user's or in the module cache, or else its package.
func (f frame) library() string {
	if f.isUsers() {
		return ""
	}
	// A downloaded toolchain has the standard library there too.
	if module, _, ok := strings.Cut(f.dir(), "@v"); ok && f.InProgram() {
		return module
	}
	return f.dir()
}
