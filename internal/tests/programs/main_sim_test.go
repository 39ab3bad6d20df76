//go:build dstsim

package programs

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/testdata/mains/lib"
)

const (
	first  = "../../../testdata/mains/first"
	second = "github.com/dstkit/dst/testdata/mains/second"
)

func TestChild(t *testing.T) { child.Main(t) }

// wantOutput waits for a second, and compares all that h has printed.
func wantOutput(w *dst.World, h *dst.Host, want ...string) {
	time.Sleep(time.Second)
	var got []string
	for _, line := range h.Output() {
		got = append(got, line.Text)
	}
	if !slices.Equal(got, want) {
		w.Failf("%s printed %q, want %q", h.Name(), got, want)
	}
}

func TestProgramsAreSeparate(t *testing.T) {
	if flag.Lookup("config") != nil {
		t.Error("the test binary has initialized a program")
	}
	dst.Run(t, func(w *dst.World) {
		wantOutput(w, w.Host("a", dst.Main(first, "types")), "first 2 main true", "true true")
		wantOutput(w, w.Host("b", dst.Main(second)), "second.yml second cd <nil>")
		wantOutput(w, w.Host("c", dst.Main(first, "identity")), "main.main github.com/dstkit/dst/testdata/mains/first false")
	})
}

func TestEveryBootInitializesEveryVariable(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a", dst.Main(first, "variables")).Env("NAME=one")
		time.Sleep(time.Second)
		h.Env("NAME=two").Restart()
		wantOutput(w, h, "one ^one$ 1 42", "two ^two$ 1 42")
	})
}

func TestVariableDefinedInAssembly(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		h.Do(func() { fmt.Println(lib.Defined) })
		wantOutput(w, h, "7")
		wantOutput(w, w.Host("b", dst.Main(first, "assembly")), "7")
	})
}

func TestArguments(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		wantOutput(w, w.Host("a", dst.Main(first)), "[first] first.yml")
		wantOutput(w, w.Host("b", dst.Main(first)).Args("x", "-config=host"), "[x -config=host] host")
		wantOutput(w, w.Host("c", dst.Main(first, "-config=main")).Args("x", "-config=host"), "[first -config=main] main")
	})
}

func TestDoBesideProgram(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a", dst.Main(first, "serve")).Env("NAME=one")
		for range 2 {
			ran := false
			h.Do(func() {
				name, _ := os.Hostname()
				ran = name == "a" && os.Getenv("NAME") == "one" && flag.Lookup("config") == nil && !*lib.Verbose
				*lib.Verbose = true
			})
			if !ran {
				w.Failf("Do did not run in a fresh process of the test on host a")
			}
			h.Restart()
		}
		time.Sleep(time.Second)
		h.Do(h.Stop)
		wantOutput(w, h, "terminated")
	})
}

func TestCalledOnHost(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a", func() error {
			return errors.Join(os.Setenv("NAME", "set"), dst.Main(first, "variables")(), dst.Main(first, "serve")())
		})
		time.Sleep(time.Second)
		h.Stop()
		wantOutput(w, h, "set ^set$ 1 42", "terminated")

		w.Program("tool", func() int {
			if dst.Main(first)() != nil {
				return 1
			}
			return 0
		})
		w.Host("b").Do(func() {
			if exit, ok := errors.AsType[*dst.ExitError](dst.Main(first, "wrong")()); !ok || exit.Code != 1 {
				w.Failf("a failing program returned %v", exit)
			}
			if out, err := exec.Command("tool", "-config=x").Output(); string(out) != "[tool -config=x] x\n" || err != nil {
				w.Failf("tool printed %q: %v", out, err)
			}
		})
	})
}

func TestExpectedExit(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a", dst.Main(first, "wrong"))
		time.Sleep(time.Second)
		if h.Err() == nil {
			w.Failf("the program did not fail")
		}
	})
}

var failures = map[string]struct {
	body func(w *dst.World)
	want []string
}{
	"exit": {func(w *dst.World) {
		h := w.Host("a", dst.Main(first, "wrong"))
		time.Sleep(time.Second)
		h.Boot(dst.Main(first))
	}, []string{"on host a failed (exit status 1)", "unknown command"}},
	"panic": {func(w *dst.World) { w.Host("a", dst.Main(first, "panic")) }, []string{"host a panicked: on request", "main.main  testdata/mains/first/main.go:"}},
	"exit in Do": {func(w *dst.World) {
		w.Host("a", dst.Main(first, "serve")).Do(func() { os.Exit(3) })
	}, []string{"Host.Do did not finish", "exit status 3"}},
	"function value": {func(w *dst.World) {
		main := dst.Main
		w.Host("a", main("./other"))
	}, []string{"call dst.Main directly"}},
	"outside":      {func(*dst.World) { _ = dst.Main(first)() }, []string{"outside of a host"}},
	"missed probe": {func(w *dst.World) { w.Host("a", dst.Main(first)) }, []string{"an unknown command"}},
}

func init() {
	for name, c := range failures {
		child.Tests[name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				c.body(w)
				time.Sleep(time.Second)
			}, dst.Seeds(100))
		}
	}
}

func TestFailures(t *testing.T) {
	for name, c := range failures {
		t.Run(name, func(t *testing.T) {
			got := child.RunIn(t, t.TempDir(), name, nil)
			for _, want := range c.want {
				if !got.Failed || !strings.Contains(got.Out, want) {
					t.Errorf("want a failure with %q, got:\n%s", want, got.Out)
				}
			}
		})
	}
}
