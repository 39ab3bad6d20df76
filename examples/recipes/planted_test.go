//go:build dst

package recipes_test

import (
	"testing"

	"github.com/tidwall/buntdb"

	"github.com/dstkit/dst"
)

// TestPlanted checks that each recipe finds a bug of its kind.
func TestPlanted(t *testing.T) {
	with := func(bug string, body func(*dst.World)) func(*dst.World) {
		return func(w *dst.World) { w.Host("api").Env("BUG=" + bug); body(w) }
	}
	for _, c := range []struct {
		name    string
		body    func(*dst.World)
		failure string
	}{
		{"database", with("early-ack", database), "missing effect"},
		{"failover", failover(nil), "missing effect"},
		{"shutdown", with("no-drain", shutdown), "a request in progress has failed"},
		{"retries", retries(false), "repeated effect"},
		{"upgrade", upgrade(func(h *dst.Host, next func() error) { h.Boot(next) }), "missing effect"},
		{"udp", udp(naiveNode), "the replicas agree"},
		{"client", client(3), "repeated effect"},
		{"store", store(buntdb.EverySecond, 0), "missing effect"},
	} {
		t.Run(c.name, func(t *testing.T) { dst.Run(t, c.body, dst.Seeds(100), dst.ExpectFailure(c.failure)) })
	}
}
