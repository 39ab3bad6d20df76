//go:build dst

package chaos

import (
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// A server may shut down slowly after a disk error, as PostgreSQL does.
func TestRestartAfterLateDiskError(t *testing.T) {
	restarted := 0
	dst.Run(t, func(w *dst.World) {
		boots := 0
		h := w.Host("a", func() error {
			for boots++; ; time.Sleep(10 * time.Millisecond) {
				if err := os.WriteFile("/tmp/f", []byte("x"), 0o600); err != nil {
					time.Sleep(20 * time.Second)
					return err
				}
			}
		})
		w.Chaos(dst.Chaos{Kinds: dst.FullDisks, Until: 5 * time.Second}).Wait()
		if time.Sleep(30 * time.Second); !h.Running() {
			w.Failf("the host stays down after %v", h.Err())
		}
		restarted += boots - 1
	}, dst.Seeds(10))
	if restarted == 0 {
		t.Error("no seed made the program fail")
	}
}
