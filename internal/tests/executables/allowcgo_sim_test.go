//go:build dst && cgo && executables && amd64

package executables_test

import (
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/internal/tests/executables/testdata/calls"
)

func init() {
	withC := func(name string, f func(w *dst.World)) {
		child.Tests[name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				w.Host("idle")
				w.Host("app").Do(func() { f(w) })
			}, dst.AllowCgo(), dst.Seeds(3), dst.Twice())
		}
	}
	withC("create", func(w *dst.World) {
		if err := os.Mkdir("data", 0o755); err != nil || calls.Exists("data/old.db") || !calls.Create("data/store.db") {
			w.Fatalf("unable to open database file (%v)", err)
		}
	})
	withC("look up", func(w *dst.World) {
		if err := os.WriteFile("config", nil, 0o600); err != nil || !calls.Exists("config") {
			w.Fatalf("no configuration (%v)", err)
		}
	})
	withC("compute", func(w *dst.World) {
		if step := calls.Compute(); step != 0 {
			w.Fatalf("step %d failed", step)
		}
		calls.Block()
		calls.Handle()
	})
	child.Tests["main"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("app", dst.Main("./testdata/ledger", "fault"))
			time.Sleep(time.Second)
		}, dst.Seeds(1))
	}
}

// needDispatch skips the test if Linux cannot trap system calls, as before version 5.11.
func needDispatch(t *testing.T) {
	t.Helper()
	const setSyscallUserDispatch, on = 59, 1
	// A selector in the kernel's address space is refused, so the thread's setting stays as it is.
	if _, _, errno := syscall.RawSyscall6(syscall.SYS_PRCTL, setSyscallUserDispatch, on, 0, 1, ^uintptr(0), 0); errno != syscall.EFAULT {
		t.Skip(errno)
	}
}

const realDisk = "C code on host app used the real disk, which all seeds share, while Go used the simulated one"

func TestRealFiles(t *testing.T) {
	needDispatch(t)
	dir := t.TempDir()
	child.RunIn(t, dir, "create", nil).Has(t, "unable to open", realDisk+` (file "data/store.db")`, "dst.Executable(")
	child.RunIn(t, dir, "look up", nil).Has(t, "no configuration", realDisk+` (file "config")`)
	if err := os.Mkdir(dir+"/data", 0o755); err != nil {
		t.Fatal(err)
	}
	child.RunIn(t, dir, "create", nil, "-test.v").Passes(t).Says(t, "in 3 seeds, "+realDisk, "dst.Executable(")
}

func TestComputation(t *testing.T) {
	child.Run(t, "compute", "-test.v").Passes(t).HasNot(t, "real disk")
}

func TestMainCallsC(t *testing.T) {
	child.Run(t, "main").Has(t, "host app calls C", `replace dst.Main with dst.Executable("./testdata/ledger", "fault")`)
}
