//go:build dst

package servers_test

import (
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simredis"
)

// After a failed read of its snapshot, Redis checks the file, finds it intact and exits with status 0.
func TestRedisRestartsAfterAFailedLoad(t *testing.T) {
	if testing.Short() {
		t.Skip("boots several servers")
	}
	cli := sibling(t, "redis-server", "redis-cli")
	reload := func(inject func(*dst.World, *dst.Host)) func(*dst.World) {
		return func(w *dst.World) {
			cache := simredis.Start(w, "cache", simredis.Options{})
			expect(w, "1", cli, "-h", "cache", "INCR", "n")
			cache.Stop()
			inject(w, cache.Host)
			cache.Restart()
			time.Sleep(20 * time.Second)
			expect(w, "2", cli, "-h", "cache", "INCR", "n")
		}
	}
	t.Run("Fail", func(t *testing.T) {
		dst.Run(t, reload(func(w *dst.World, h *dst.Host) {
			w.At(h.BeforeFile(dst.FileRead, "*.rdb")).Fail(syscall.EIO)
		}), dst.Seeds(1))
	})
	t.Run("SetFaults", func(t *testing.T) {
		dst.Run(t, reload(func(_ *dst.World, h *dst.Host) {
			h.Disk().SetFaults(simfs.Faults{ReadError: 0.3}, simredis.DataDir+"/*.rdb")
		}), dst.Seeds(10))
	})
}

func TestRedisStaysDownAfterShutdown(t *testing.T) {
	cli := sibling(t, "redis-server", "redis-cli")
	dst.Run(t, func(w *dst.World) {
		cache := simredis.Start(w, "cache", simredis.Options{})
		w.Host("client", dst.Command(cli, "-h", "cache", "SHUTDOWN"))
		time.Sleep(time.Minute)
		if cache.Running() {
			w.Failf("the server was restarted")
		}
	}, dst.Seeds(1))
}

// A supervisor that restarts on failure leaves such a program down, so its status is a bug.
func TestOtherProgramStaysDownAfterAFailedLoad(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("store")
		if err := h.Disk().WriteFile("/snapshot", []byte("data")); err != nil {
			w.Fatalf("%v", err)
		}
		w.At(h.BeforeFile(dst.FileRead, "/snapshot")).Fail(syscall.EIO)
		h.Boot(func() error {
			if _, err := os.ReadFile("/snapshot"); err != nil {
				os.Exit(0)
			}
			select {}
		})
		time.Sleep(time.Minute)
		if !h.Running() {
			w.Failf("the store stays down")
		}
	}, dst.Seeds(1), dst.ExpectFailure("the store stays down"))
}
