//go:build dst

package shop_test

import (
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/shop/internal/bug"
)

// TestPlanted runs the test of TestShop with each bug, until a seed finds it.
func TestPlanted(t *testing.T) {
	for _, c := range []struct {
		bug     bug.Bug
		failure string
	}{
		{bug.BlindRetry, "duplicate orders"},
		{bug.NoKey, "was charged twice"},
		{bug.NoOutbox, "unpaid orders"},
		{bug.ExpiredLock, "duplicate invoice numbers"},
		{bug.LostUpdate, "wrong stock"},
		{bug.StaleRead, "was accepted and then not found"},
	} {
		t.Run(string(c.bug), func(t *testing.T) {
			dst.Run(t, shop(string(c.bug)), dst.Seeds(100), dst.ExpectFailure(c.failure))
		})
	}
}
