package panics

import (
	"strings"
	"testing"
)

func TestOutput(t *testing.T) {
	const (
		header  = "goroutine 7 [running]:\n"
		guard   = "main.serve.func1()\n\t/app/main.go:10 +0x1d\n"
		raise   = "panic({0x4a0b20?, 0x4e1c30?})\n\t/go/src/runtime/panic.go:860 +0x13a\n"
		job     = "main.job(...)\n\t/app/main.go:20\n"
		creator = "created by main.main in goroutine 1\n\t/app/main.go:30 +0x1a\n"
		unknown = "see its output"
		stack   = header + guard + raise + job + creator
	)
	for name, c := range map[string]struct{ output, want string }{
		"net/http":           {"2026/01/01 00:00:00 http: panic serving [::1]:4001: bad state\n" + stack, "bad state"},
		"on one line":        {"job 7: runtime error: integer divide by zero " + stack, "runtime error: integer divide by zero"},
		"only a stack":       {stack, unknown},
		"a crash's words":    {"panic: bad state\n" + stack, unknown},
		"the main goroutine": {"bad state\n" + header + guard + raise + job + "main.main()\n\t/app/main.go:30 +0x1a\n", unknown},
		"a short buffer":     {"bad state\n" + header + guard + raise + job + "main.ser\nnext request\n", unknown},
		"a crash":            {"panic: bad state\n\n" + stack, ""},
		"no panic":           {"slow request\n" + header + guard + job + creator, ""},
		"an aborted handler": {"recovered: net/http: abort Handler\n" + stack, ""},
	} {
		var o Output
		got := ""
		for line := range strings.Lines(c.output) {
			if logged, ok := o.Add(strings.TrimSuffix(line, "\n")); ok {
				got += logged.Message
				if logged.Stack[0].Function != "main.job" {
					t.Errorf("%s: got the stack %v, want one from main.job", name, logged.Stack)
				}
			}
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
