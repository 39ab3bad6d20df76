//go:build dst

package processes

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"errors"
	"expvar"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/testdata/globals"
)

// initialized counts how often this file is.
var initialized = initialize()

func initialize() *int { return new(int) }

func init() { *initialized++ }

// Each process has the package variables of the program for itself, fresh.
func TestVariables(t *testing.T) {
	globals.Count = 100 // the test's own
	globals.Default.Name = "the test's"
	dst.Run(t, func(w *dst.World) {
		names := []string{"a", "b", "c"}
		check := func(name string) {
			if globals.Count != 0 || globals.Default.Name != "default" || !globals.First() || globals.First() {
				w.Failf("%s begins with %d, %q", name, globals.Count, globals.Default.Name)
			}
			if err := globals.Register("x"); err != nil {
				w.Failf("%s: %v", name, err)
			}
			if string(globals.Bytes) != "bytes" {
				w.Failf("%s begins with %q", name, globals.Bytes)
			}
			globals.Bytes[0] = name[0]
			*globals.Pointers[0] = len(name)
			if globals.Count != len(name) {
				w.Failf("%s: a pointer in a package variable leads elsewhere", name)
			}
			globals.Default = &globals.Setting{Name: name}
			expvar.NewInt("served") // panics if it is there
			http.HandleFunc("/", http.NotFound)
		}
		for _, name := range names {
			w.Host(name, func() error {
				check(name)
				time.Sleep(10 * time.Second)
				if globals.Default.Name != name {
					w.Failf("%s has the variables of %s", name, globals.Default.Name)
				}
				globals.Hold()
				select {}
			})
		}
		time.Sleep(20 * time.Second)
		for _, name := range names[:2] {
			w.Host(name).Crash() // with the lock held
			w.Host(name).Restart()
		}
		time.Sleep(5 * time.Second)
		w.Host("a").Do(func() {
			if n := globals.Ticks(); n < 4 || n > 5 {
				w.Failf("the goroutine that a started in init has seen %d seconds of 5", n)
			}
		})
		w.Program("child", func() int {
			check("child")
			return 0
		})
		w.Host("d").Do(func() {
			check("d")
			if err := exec.Command("child").Run(); err != nil {
				w.Failf("child: %v", err)
			}
		})
		if globals.Count != 100 || globals.Default.Name != "the test's" || globals.Register(fmt.Sprint("seed ", w.Seed())) != nil {
			w.Failf("the test has variables of hosts: %d, %q", globals.Count, globals.Default.Name)
		}
	})
}

// Initialization meets the host, not the machine that the tests run on.
func TestInitialization(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		drawn := map[uint64]bool{globals.Drawn: true}
		pid := 0
		for _, name := range []string{"a", "b"} {
			h := w.Host(name).Env("GLOBALS=of "+name).Args("/bin/"+name, "-n", "7")
			if err := h.Disk().WriteFile("/etc/globals", []byte(name)); err != nil {
				w.Fatalf("%v", err)
			}
			time.Sleep(time.Minute)
			h.Do(func() {
				n := flag.Int("n", 0, "a number")
				flag.Parse()
				if want := fmt.Sprintf("[/bin/%s -n 7]", name); globals.Args != want || fmt.Sprint(os.Args) != want || *n != 7 {
					w.Failf("%s: arguments %s", name, globals.Args)
				}
				if globals.Host != name || globals.PID != os.Getpid() || globals.Env != "of "+name || globals.Config != name {
					w.Failf("%s: host name %s, pid %d, environment %q, file %q", name, globals.Host, globals.PID, globals.Env, globals.Config)
				}
				if age := time.Since(globals.Started); age > time.Millisecond {
					w.Failf("%s started %v ago", name, age)
				}
				if drawn[globals.Drawn] {
					w.Failf("%s drew what another did", name)
				}
				if testing.Short() && testing.Verbose() {
					w.Logf("flags of the test are there to ask")
				}
				drawn[globals.Drawn] = true
				pid = globals.PID
			})
		}
		if len(drawn) != 3 || pid == 0 {
			w.Failf("%d processes have started", len(drawn)-1)
		}
		if *initialized != 1 {
			w.Failf("the test's own variables were initialized %d times", *initialized)
		}
	}, dst.Twice())
}

// Values that programs compare are the same for the test and for all hosts.
func TestSingletons(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		if err != nil {
			w.Fatalf("%v", err)
		}
		var errs []error
		for _, name := range []string{"a", "b"} {
			w.Host(name).Do(func() {
				globals.Register("x")
				errs = append(errs, globals.Register("x"))
				if globals.Codes[errs[0]] != 1 || globals.Table[0].Err != errs[0] || !errors.Is(globals.Wrapped(), errs[0]) {
					w.Failf("%s has another ErrTwice", name)
				}
				if key.Curve != elliptic.P256() {
					w.Failf("%s has another curve", name)
				}
				_, err := strings.NewReader("").Read(make([]byte, 1))
				errs = append(errs, err)
			})
		}
		if errs[0] != globals.ErrTwice || errs[2] != globals.ErrTwice || errs[1] != io.EOF || errs[3] != io.EOF {
			w.Failf("errors that hosts return are others: %v", errs)
		}
	})
}

// A stack says where a goroutine is, and nothing that another process would say otherwise.
func TestStackHasNoAddresses(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			here := new(int)
			func(p *int) {
				for _, all := range []bool{false, true} {
					buf := make([]byte, 1<<16)
					text := string(buf[:runtime.Stack(buf, all)])
					if !strings.Contains(text, "TestStackHasNoAddresses") || regexp.MustCompile(`\(0x|\b0x[0-9a-f]{6}`).MatchString(text) {
						w.Failf("all: %v, of %d\n%s", all, *p, text)
					}
				}
			}(here)
		})
	})
}

// The goroutines that start the body and restart a host are outside the world, and the runtime numbers
// them differently in each run.
func TestStackHasNoRealGoroutineNumbers(t *testing.T) {
	realNumber := regexp.MustCompile(`goroutine \d{1,9}\b`)
	dst.Run(t, func(w *dst.World) {
		check := func() {
			if stack := debug.Stack(); realNumber.Match(stack) {
				t.Errorf("the stack differs between runs:\n%s", stack)
			}
		}
		check()
		var boots atomic.Int32
		w.Host("a", func() error {
			check()
			if boots.Add(1) == 1 {
				return nil
			}
			select {}
		}).RestartPolicy(dst.RestartAlways)
		time.Sleep(time.Minute)
		if n := boots.Load(); n != 2 {
			w.Failf("the host has booted %d times, want 2", n)
		}
	})
}

// A boot must not write to a variable that other processes use, which would also be a data race.
func TestChangedVariablesAreNoConstants(t *testing.T) {
	addresses := func() [4]any {
		return [...]any{&globals.Assigned, &globals.Paired, &globals.Modified, &globals.ErrAssigned}
	}
	dst.Run(t, func(w *dst.World) {
		outside, constant := addresses(), globals.Constant
		w.Host("a").Do(func() {
			for i, address := range addresses() {
				if address == outside[i] {
					w.Failf("variable %d is shared", i)
				}
			}
			if !globals.Assigned.MatchString("a") || !globals.Modified.MatchString("a") || globals.ErrAssigned == nil {
				w.Failf("the process has not initialized its variables")
			}
			if globals.Constant != constant {
				w.Failf("a constant is not shared")
			}
		})
	})
}
