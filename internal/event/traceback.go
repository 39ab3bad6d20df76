package event

import (
	"slices"
	"strings"
)

// A Traceback is what an ordinary Go executable prints for a panic or a fatal error.
type Traceback struct {
	Fatal   bool // it is not a panic
	Message string
	Text    string  // from the message to the end of the first stack
	Stack   []Frame // of that goroutine, without the standard library
}

// LastTraceback returns the last crash in the lines of a program's standard error. A signal that
// another process has sent is no crash.
func LastTraceback(lines []string) (c Traceback, ok bool) {
	start := -1
	for i := len(lines) - 1; i >= 0 && start < 0; i-- {
		if c, ok = parseCrash(lines[i]); ok {
			start = i
		}
	}
	if start < 0 {
		return Traceback{}, false
	}
	if lines = lines[start:]; len(lines) > 1 && strings.HasPrefix(lines[1], "PC=") && slices.Contains(strings.Fields(lines[1]), "sigcode=0") {
		return Traceback{}, false // SI_USER of sigaction(2)
	}
	first := slices.IndexFunc(lines, func(line string) bool { // goroutine 0 is the runtime's own stack
		return strings.HasPrefix(line, "goroutine ") && !strings.HasPrefix(line, "goroutine 0 ")
	})
	if first < 0 { // with GOTRACEBACK=none, only details of the message follow it
		c.Text = strings.Join(lines, "\n")
		return c, !slices.ContainsFunc(lines[1:], func(line string) bool { return !isCrashDetail(line) })
	}
	end := first
	for end < len(lines) && lines[end] != "" {
		end++
	}
	c.Text = strings.Join(lines[:end], "\n")
	dump := strings.Join(lines[first:end], "\n")
	if c.Fatal {
		c.Stack = dumpedStack(dump)
	} else {
		c.Stack = PanicStack(dump)
	}
	return c, true
}

// PanicStack returns the program's frames in a goroutine's dump, from its first panic outward. Those above it
// belong to deferred calls.
func PanicStack(dump string) []Frame {
	return dumpedStack(dump[strings.LastIndex(dump, "\npanic(")+1:])
}

func dumpedStack(dump string) (stack []Frame) {
	for _, call := range ParseDump(dump) {
		if !call.Creator && call.InProgram() && call.File != "_cgo_gotypes.go" {
			stack = append(stack, call.Frame)
		}
	}
	return stack
}

// BeginsCrash reports whether a line has the form of the first one of a [Traceback].
func BeginsCrash(line string) bool {
	_, ok := parseCrash(line)
	return ok
}

func parseCrash(line string) (Traceback, bool) {
	switch prefix, message, _ := strings.Cut(line, ": "); prefix {
	case "panic", "fatal error":
		return Traceback{Fatal: prefix != "panic", Message: message}, true
	case "SIGSEGV", "SIGBUS", "SIGFPE", "SIGILL", "SIGTRAP", "SIGABRT": // usually in C
		return Traceback{Fatal: true, Message: line}, true
	}
	return Traceback{}, false
}

func isCrashDetail(line string) bool {
	return line == "" || slices.ContainsFunc([]string{"\t", "[signal ", "PC=", "signal arrived "},
		func(prefix string) bool { return strings.HasPrefix(line, prefix) })
}
