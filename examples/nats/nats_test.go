//go:build dst

package nats_test

import (
	"context"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

func start(w *dst.World, syncInterval string, kinds dst.Kinds) *cluster.Cluster[server] {
	config := `
server_name: {{.Name}}
ping_interval: "5s"
jetstream { store_dir: /var/lib/nats, sync_interval: "` + syncInterval + `" }
cluster { name: shop, port: 6222, routes: [{{peers "nats://%s:6222"}}] }`
	return cluster.New(w, cluster.Spec[server]{
		Main:    dst.Main("github.com/nats-io/nats-server/v2@v2.15.3", "-c", "/etc/nats.conf"),
		Files:   map[string]string{"/etc/nats.conf": config},
		Open:    connect,
		Quorum:  true,
		Durable: true,
		// Publish ignores its context while the client reconnects.
		Load:  dst.Workload{Interval: time.Second, Checks: dst.AllChecks &^ dst.Deadlines},
		Chaos: dst.Chaos{Kinds: kinds},
	})
}

// orders checks that each replica of a stream has each acknowledged message once, and in order.
func orders(syncInterval string, kinds dst.Kinds, publish func(context.Context, server, string) error) func(*dst.World) {
	return func(w *dst.World) { start(w, syncInterval, kinds).Run(cluster.Log(publish, read)) }
}

// nats.go does not close a connection whose handshake has failed. Some of the server's assertions
// assume that a disk never fails.
var known = dst.KnownFailure(`connection leak: .* host client .*createConn|assert.Unreachable .*(encountered \w+ error|flush failed|Reset clustered state)`)

func TestOrders(t *testing.T) {
	dst.Run(t, orders("always", dst.DefaultKinds, publishWithID), known, dst.Antithesis())
}

func TestDefaultSync(t *testing.T) {
	dst.Run(t, orders("2m", dst.DefaultKinds, publishWithID), known, dst.Seeds(100), dst.ExpectFailure("violated|still false"))
}

func TestRottingDisks(t *testing.T) {
	dst.Run(t, orders("always", dst.DefaultKinds|dst.RottingDisks, publishWithID), known, dst.Seeds(100), dst.ExpectFailure("violated|still false"))
}

func TestWithoutIDs(t *testing.T) {
	dst.Run(t, orders("always", dst.DefaultKinds, publishWithoutID), known, dst.Seeds(100), dst.ExpectFailure("at most once violated"))
}
