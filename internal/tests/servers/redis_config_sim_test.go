//go:build dst

package servers_test

import (
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simredis"
)

// Redis takes a failed read for the end of its configuration. It would then refuse other hosts.
func TestRedisKeepsItsSettingsOnAFailingDisk(t *testing.T) {
	if testing.Short() {
		t.Skip("boots a server many times")
	}
	cli := sibling(t, "redis-server", "redis-cli")
	dst.Run(t, func(w *dst.World) {
		cache := simredis.Start(w, "cache", simredis.Options{})
		faults := w.Chaos(dst.Chaos{Kinds: dst.FailingDisks, Until: time.Second})
		cache.Restart()
		faults.Wait()
		cache.WaitReady()
		expect(w, "PONG", cli, "-h", "cache", "PING")
	}, dst.Seeds(10))
}
