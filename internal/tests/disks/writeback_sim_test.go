//go:build dst

package disks

import (
	"errors"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

func TestOldWriteSurvives(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		h.Do(func() {
			if err := os.WriteFile("/config", []byte("x"), 0o600); err != nil {
				w.Fatalf("%v", err)
			}
		})
		time.Sleep(12 * time.Hour)
		h.PowerLoss()
		if b, err := h.Disk().ReadFile("/config"); string(b) != "x" {
			w.Failf("read %q, %v; want x", b, err)
		}
	}, dst.Seeds(20))
}

// mapNew maps a new file of two bytes.
func mapNew(w *dst.World, path string) []byte {
	f, err := os.Create(path)
	if err != nil {
		w.Fatalf("%v", err)
	}
	mem, err := syscall.Mmap(int(f.Fd()), 0, 2, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err := errors.Join(err, f.Truncate(2), f.Close()); err != nil {
		w.Fatalf("%v", err)
	}
	return mem
}

// A store makes no system call, but ages like a write, however often the process wakes.
func TestMappedStoresAge(t *testing.T) {
	for _, step := range []time.Duration{time.Second, 40 * time.Second} {
		dst.Run(t, func(w *dst.World) {
			h := w.Host("a")
			h.Do(func() {
				mem := mapNew(w, "/db")
				copy(mem, "aa")
				for range 40 * time.Second / step {
					time.Sleep(step)
				}
				mem[1] = 'b'
			})
			states, _ := h.Disk().CrashStates(10)
			var got string
			for _, s := range states {
				b, err := s.ReadFile("/db")
				if err != nil {
					w.Fatalf("%v", err)
				}
				got += string(b) + ";"
			}
			if got != "ab;aa;" {
				w.Failf("waking every %v, a power loss can leave %q, want ab or aa", step, got)
			}
		}, dst.Seeds(1))
	}
}

func TestWritebackHidesNoDeadlock(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			mapNew(w, "/db")[0] = 1
			select {}
		})
	}, dst.Seeds(1), dst.ExpectFailure("deadlock"))
}
