// Without a C compiler, the go command turns cgo off. Linking these tests compiles the standard
// library again, which -short cannot prevent, so they have a tag.

//go:build dst && cgo && executables

package executables_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/httpcall"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/internal/tests/child"
)

func TestChild(t *testing.T) { child.Main(t) }

func needCommands(t *testing.T) {
	t.Helper()
	if err := stub.Check(); err != nil {
		t.Skip(err)
	}
}

func ledger(args ...string) func() error { return dst.Executable("./testdata/ledger", args...) }

// powerLoss checks that a ledger keeps its count.
func powerLoss(mode string) func(*dst.World) {
	return func(w *dst.World) {
		server, client := w.Host("server", ledger(mode)), w.Host("client")
		for want := 1; want <= 4; want++ {
			server.WaitTCP(80)
			client.Do(func() {
				c, err := net.Dial("tcp", "server:80")
				if err != nil {
					w.Fatalf("%v", err)
				}
				var got int
				if _, err := fmt.Fscan(c, &got); errors.Join(err, c.Close()) != nil || got != want {
					w.Fatalf("the count is %d (%v), want %d", got, err, want)
				}
			})
			server.PowerLoss()
			server.Restart()
		}
	}
}

func TestPowerLoss(t *testing.T) {
	needCommands(t)
	dst.Run(t, powerLoss("serve"), dst.Seeds(3), dst.Twice())
	dst.Run(t, powerLoss("careless"), dst.Seeds(20), dst.ExpectFailure(`the count is \d \(<nil>\)`))
}

// The leak check sees an executable's connections, and does not take its idle threads for goroutines.
func TestLeaks(t *testing.T) {
	needCommands(t)
	load := func(mode string) func(*dst.World) {
		return func(w *dst.World) {
			w.Host("server", ledger(mode)).WaitTCP(80)
			count := dst.Op{Name: "count", Do: func(context.Context, dst.Call) error {
				c, err := net.Dial("tcp", "server:80")
				if err != nil {
					return err
				}
				_, err = fmt.Fscan(c, new(int))
				return errors.Join(err, c.Close())
			}}
			w.Host("client").Clients(dst.Workload{Clients: 1, Until: time.Minute, Checks: dst.NoLeaks}, count).Wait()
		}
	}
	dst.Run(t, load("threads"), dst.Seeds(1))
	dst.Run(t, load("hoard"), dst.Seeds(1), dst.ExpectFailure(`connection leak: .* to its port 80 open`))
}

func output(h *dst.Host) (text string) {
	for _, line := range h.Output() {
		text += line.Text + "\n"
	}
	return text
}

// A program sees the surroundings of dst.Main, and nothing of the machine that has built it.
func TestSurroundings(t *testing.T) {
	needCommands(t)
	const line = "ledger /usr/local/bin/ledger / 0 github.com/dstkit/dst github.com/dstkit/dst/internal/tests/executables/testdata/ledger/main.go <nil>\n"
	dst.Run(t, func(w *dst.World) {
		a, b := w.Host("a", ledger()).Args("ledger", "describe"), w.Host("b")
		b.Do(func() {
			if err := ledger("again")(); err != nil {
				w.Failf("%v", err)
			}
		})
		time.Sleep(time.Second)
		if got, want := output(a)+output(b), line+line+"<nil>\n"; got != want {
			w.Failf("got\n%swant\n%s", got, want)
		}
	}, dst.Seeds(1))
}

func TestCrashes(t *testing.T) {
	needCommands(t)
	for _, c := range []struct{ mode, env, want string }{
		{"panic", "A=", "^host a panicked: the books do not balance$"},
		{"panic", "GOTRACEBACK=none", "^host a panicked: the books do not balance$"},
		{"panic", "GOTRACEBACK=crash", "^host a panicked: the books do not balance$"},
		{"unlock", "A=", "^host a had a fatal error: sync: unlock of unlocked mutex$"},
		{"fault", "A=", "^host a had a fatal error: SIGSEGV: segmentation violation$"},
		{"usage", "A=", `^program ./testdata/ledger on host a failed \(exit status 2\)`},
	} {
		t.Run(c.mode+","+c.env, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				w.Host("a", ledger(c.mode)).Env(c.env)
				time.Sleep(time.Minute)
			}, dst.Seeds(1), dst.ExpectFailure(c.want))
		})
	}
	t.Run("child", func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() { _ = ledger("panic")() }) // the seed fails although the error is ignored
		}, dst.Seeds(1), dst.ExpectFailure("^host a: program ./testdata/ledger panicked: the books"))
	})
	t.Run("allowed", func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a", ledger("panic"))
			time.Sleep(time.Minute)
		}, dst.Seeds(1), dst.AllowPanics())
	})
	t.Run("aborted by the test", func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			h := w.Host("a", ledger("serve")).WaitTCP(80)
			h.Signal(syscall.SIGABRT)
			if time.Sleep(time.Second); h.Err() == nil {
				w.Failf("the program has survived SIGABRT")
			}
		}, dst.Seeds(1))
	})
}

func TestLoggedPanic(t *testing.T) {
	needCommands(t)
	get := func(paths ...string) func(*dst.World) {
		return func(w *dst.World) {
			w.Host("a", ledger("http")).WaitTCP(80)
			for _, path := range paths {
				w.Host("client").Do(func() { _, _ = httpcall.Do(context.Background(), "GET", "http://a"+path, "") })
			}
		}
	}
	const want = `^host a panicked: assignment to entry in nil map \(recovered and logged\)$`
	dst.Run(t, get("/add", "/add"), dst.Seeds(1), dst.ExpectFailure(want))
	dst.Run(t, get("/add"), dst.Seeds(1), dst.AllowPanics())
	dst.Run(t, get("/abort", "/trace"), dst.Seeds(1))
}

func TestFunctionValue(t *testing.T) {
	child.Run(t, "value").Has(t, "host a cannot run ./testdata/other", "call dst.Executable directly")
}

func init() {
	child.Tests["value"] = func(t *testing.T) {
		executable := dst.Executable
		dst.Run(t, func(w *dst.World) {
			w.Host("a", executable("./testdata/other"))
			time.Sleep(time.Second)
		}, dst.Seeds(1))
	}
	child.Tests["panic"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a", ledger("panic"))
			time.Sleep(time.Minute)
		}, dst.Seeds(1))
	}
}

func TestReport(t *testing.T) {
	needCommands(t)
	dir := t.TempDir()
	child.RunIn(t, dir, "panic", []string{"DST_SHRINK=2s"}).Has(t, "host a panicked: the books do not balance", "main.main  internal/tests/executables/testdata/ledger/main.go:",
		"./testdata/ledger ran as an ordinary executable", "without dst's goroutine schedules, the race detector and probes")
	// A saved failure that named the user's own program would be skipped after each edit.
	files, _ := filepath.Glob(dir + "/testdata/dst/*/*") // the pattern is valid
	if len(files) != 1 {
		t.Fatalf("saved %v, want one file", files)
	}
	saved, err := os.ReadFile(files[0])
	if err != nil || !strings.Contains(string(saved), `"libc.so`) || strings.Contains(string(saved), `"ledger"`) {
		t.Errorf("want the digest of the C library and not that of the program, got (%v)\n%s", err, saved)
	}
}
