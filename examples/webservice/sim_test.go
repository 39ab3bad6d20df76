//go:build dst

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/webservice/client"
	"github.com/dstkit/dst/examples/webservice/ledger"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simnet"
)

// deploy starts the server, and a client that uses HTTP/2 in odd seeds.
func deploy(w *dst.World, flaw ledger.Flaw, clientFlaw client.Flaw) *dst.Embedded[*client.Client] {
	cert, roots := w.Certificate("server"), w.CertPool()
	w.Host("server", func() error {
		ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		defer stop()
		return ledger.Run(ctx, ledger.Config{Addr: ":443", Cert: cert, Dir: "/var/lib/ledger", Flaw: flaw})
	}).WaitTCP(443)
	return dst.Embed(w.Host("app"), func() (*client.Client, error) {
		return client.New(client.Config{URL: "https://server", Roots: roots, HTTP2: w.Seed()%2 == 1, OneTry: 2 * time.Second, Flaw: clientFlaw}), nil
	}, nil)
}

func content(id int) []byte { return bytes.Repeat(fmt.Appendln(nil, id), 1+id*7919%10_000) }

// download checks that a file is complete, if it can be read.
func download(ctx context.Context, w *dst.World, c *client.Client, id int) error {
	var got bytes.Buffer
	err := c.Download(ctx, fmt.Sprint(id), &got)
	if want := content(id); !bytes.HasPrefix(want, got.Bytes()) || err == nil && got.Len() != len(want) {
		w.Fatalf("damaged file: %d has %d bytes of %d, or wrong ones", id, got.Len(), len(want))
	}
	return err
}

// keepsPromises checks that each acknowledged order is applied once, and each upload stored whole.
func keepsPromises(flaw ledger.Flaw, clientFlaw client.Flaw) func(*dst.World) {
	return func(w *dst.World) {
		app := deploy(w, flaw, clientFlaw)
		orders, files := oracle.NewEffects[int](oracle.ExactlyOnce), oracle.NewEffects[int](oracle.ExactlyOnce)
		var uploads []int
		clients := w.Host("app").Clients(dst.Workload{Until: 15 * time.Second, Interval: time.Second / 2, Checks: dst.AllChecks},
			app.Op("order", func(ctx context.Context, call dst.Call, c *client.Client) error {
				return orders.Request(call.ID, func() error {
					_, err := c.Order(ctx, ledger.Order{Account: "alice", Amount: int64(call.ID)})
					return err
				})
			}),
			app.Op("upload", func(ctx context.Context, call dst.Call, c *client.Client) error {
				uploads = append(uploads, call.ID)
				return files.Request(call.ID, func() error { return c.Upload(ctx, fmt.Sprint(call.ID), content(call.ID)) })
			}),
			app.Op("download", func(ctx context.Context, _ dst.Call, c *client.Client) error {
				return download(ctx, w, c, uploads[w.Rand().IntN(len(uploads))])
			}))
		// After a disk error, the ledger refuses orders until an operator restarts it.
		w.Chaos(dst.Chaos{Until: 15 * time.Second, NetworkOnly: []string{"app"}, Kinds: dst.DefaultKinds &^ (dst.FullDisks | dst.FailingDisks)})
		clients.Wait()

		var applied, stored []int
		w.Eventually("everything is read", time.Minute, func() error {
			return app.Do(func(c *client.Client) error {
				ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
				defer cancel()
				applied, stored = nil, nil
				for _, id := range uploads {
					if err := download(ctx, w, c, id); err == nil {
						stored = append(stored, id)
					} else if status, ok := errors.AsType[*client.StatusError](err); !ok || status.Code != http.StatusNotFound {
						return err
					}
				}
				return c.Statement(ctx, func(e ledger.Entry) error { applied = append(applied, int(e.Amount)); return nil })
			})
		})
		if err := errors.Join(orders.Compare(applied), files.Compare(stored)); err != nil {
			w.Failf("%v", err)
		}
	}
}

// drains checks that a download in progress at SIGTERM completes.
func drains(flaw ledger.Flaw) func(*dst.World) {
	return func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(5 * time.Millisecond), Bandwidth: 8e6})
		if err := deploy(w, flaw, client.None).Do(func(c *client.Client) error {
			large := make([]byte, 1<<20)
			if err := c.Upload(context.Background(), "large", large); err != nil {
				w.Fatalf("%v", err)
			}
			time.AfterFunc(200*time.Millisecond, func() { w.Host("server").Stop() })
			return c.Download(context.Background(), "large", new(bytes.Buffer))
		}); err != nil {
			w.Failf("the shutdown has cut a download: %v", err)
		}
	}
}

func TestLedger(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	dst.Run(t, keepsPromises(ledger.None, client.None), dst.Seeds(16))
}

func TestShutdown(t *testing.T) { dst.Run(t, drains(ledger.None)) }

func TestFlaws(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	for _, c := range []struct {
		name    string
		body    func(*dst.World)
		failure string
	}{
		{"AckBeforeSync", keepsPromises(ledger.AckBeforeSync, client.None), "missing effect"},
		{"KeysInMemory", keepsPromises(ledger.KeysInMemory, client.None), "repeated effect"},
		{"WritesInPlace", keepsPromises(ledger.WritesInPlace, client.None), "damaged file|missing effect"},
		{"NoFolderSync", keepsPromises(ledger.NoFolderSync, client.None), "missing effect"},
		{"SharedBuffer", keepsPromises(ledger.SharedBuffer, client.None), "damaged file"},
		{"KeyATry", keepsPromises(ledger.None, client.KeyATry), "repeated effect"},
		{"NoShutdown", drains(ledger.NoShutdown), "the shutdown has cut a download"},
	} {
		t.Run(c.name, func(t *testing.T) { dst.Run(t, c.body, dst.Seeds(200), dst.ExpectFailure(c.failure)) })
	}
}
