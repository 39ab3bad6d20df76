//go:build dst

package nats_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

const config = `
server_name: %s
jetstream { store_dir: /var/lib/nats, sync_interval: %s }
cluster { name: shop, port: 6222, routes: [nats://a:6222, nats://b:6222, nats://c:6222] }`

func connect() (jetstream.JetStream, error) {
	nc, err := nats.Connect("a,b,c", nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1), nats.PingInterval(5*time.Second))
	if err != nil {
		return nil, err
	}
	return jetstream.New(nc)
}

// read returns the messages of the stream.
func read(js jetstream.JetStream) (all []string, err error) {
	s, err := js.Stream(context.Background(), "orders")
	for seq := uint64(1); err == nil && seq <= s.CachedInfo().State.LastSeq; seq++ {
		var m *jetstream.RawStreamMsg
		if m, err = s.GetMsg(context.Background(), seq); err == nil {
			all = append(all, string(m.Data))
		}
	}
	return all, err
}

// orders checks that a stream with three replicas has each acknowledged message once, and in order.
func orders(syncInterval string, withID bool) func(*dst.World) {
	return func(w *dst.World) {
		for _, name := range []string{"a", "b", "c"} {
			h := w.Host(name, dst.Main("github.com/nats-io/nats-server/v2@v2.15.3", "-c", "/etc/nats.conf"))
			if err := h.Disk().WriteFile("/etc/nats.conf", fmt.Appendf(nil, config, name, syncInterval)); err != nil {
				w.Fatalf("%v", err)
			}
		}
		shop := dst.Embed(w.Host("shop"), connect, nil)
		w.Eventually("the stream is created", time.Minute, func() error {
			return shop.Do(func(js jetstream.JetStream) error {
				_, err := js.CreateOrUpdateStream(context.Background(), jetstream.StreamConfig{Name: "orders", Replicas: 3, Duplicates: time.Hour})
				return err
			})
		})
		placed := oracle.NewEffects[string](oracle.ExactlyOnce | oracle.InOrder)
		publish := shop.Op("publish", func(ctx context.Context, c dst.Call, js jetstream.JetStream) error {
			id := fmt.Sprint(c.ID)
			var options []jetstream.PublishOpt
			if withID {
				options = append(options, jetstream.WithMsgID(id))
			}
			return placed.Request(id, func() (err error) {
				for range 3 {
					attempt, cancel := context.WithTimeout(ctx, time.Second)
					_, err = js.Publish(attempt, "orders", []byte(id), options...)
					if cancel(); err == nil {
						break
					}
				}
				return err
			})
		})
		// Publish ignores its context while the client reconnects.
		clients := w.Host("shop").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks &^ dst.Deadlines}, publish)
		w.Chaos(dst.Chaos{Clients: []string{"shop"}, Down: 3, Split: true})
		clients.Wait()

		var all []string
		w.Eventually("the stream is read", 2*time.Minute, func() error {
			return shop.Do(func(js jetstream.JetStream) (err error) { all, err = read(js); return err })
		})
		if err := placed.Compare(all); err != nil {
			w.Failf("%v", err)
		}
	}
}

// nats.go does not close a connection whose handshake has failed.
var known = dst.KnownFailure("connection leak: .* host shop .*createConn")

func TestOrders(t *testing.T) { dst.Run(t, orders("always", true), known) }

func TestDefaultSync(t *testing.T) {
	dst.Run(t, orders("2m", true), known, dst.Seeds(100), dst.ExpectFailure("missing effect|still fails|the stream is read"))
}

func TestWithoutIDs(t *testing.T) {
	dst.Run(t, orders("always", false), known, dst.Seeds(100), dst.ExpectFailure("repeated effect"))
}
