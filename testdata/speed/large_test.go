//go:build dst && large

package speed_test

import (
	"testing"

	"github.com/dstkit/dst"
)

// TestLarge links a large program into the test binary, and starts it.
func TestLarge(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("nats", dst.Main("github.com/nats-io/nats-server/v2@v2.15.3")).WaitTCP(4222)
	})
}
