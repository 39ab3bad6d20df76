//go:build dst

package sqlite

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simfs"
)

// keepsTransfers checks that each acknowledged transfer is applied once, and that the books balance.
func keepsTransfers(c Config) func(*dst.World) {
	c.Addr, c.Path = ":80", "/bank.db"
	return func(w *dst.World) {
		w.Host("bank", func() error { return Run(context.Background(), c) }).WaitTCP(80).Disk().SetModel(simfs.Any)
		made := oracle.NewEffects[Transfer](oracle.ExactlyOnce)
		transfer := func(ctx context.Context, call dst.Call) error {
			t := Transfer{int64(call.ID), "alice", fmt.Sprint("payee", call.Client), 1}
			return made.Request(t, func() (err error) {
				for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
					if err = ask(&http.Client{Timeout: time.Second}, "PUT", "http://bank/transfer", t, nil); err == nil {
						break
					}
				}
				return err
			})
		}
		const duration = 5 * time.Second
		clients := w.Host("customer").Clients(dst.Workload{Until: duration, Checks: dst.AllChecks}, dst.Op{Name: "transfer", Do: transfer})
		w.Chaos(dst.Chaos{Until: duration})
		clients.Wait()

		var s Statement
		w.Host("auditor").Do(func() {
			w.Eventually("a statement", time.Minute, func() error { return ask(http.DefaultClient, "GET", "http://bank/statement", nil, &s) })
		})
		if err := made.Compare(s.Transfers); err != nil {
			w.Failf("%v", err)
		} else if s.Integrity != "ok" || s.Balances["alice"] != -int64(len(s.Transfers)) {
			w.Failf("damaged: integrity_check says %q, with %v after %d transfers", s.Integrity, s.Balances, len(s.Transfers))
		}
	}
}

func TestBank(t *testing.T) {
	for _, c := range []Config{{Journal: "WAL", Sync: "FULL"}, {Journal: "DELETE", Sync: "EXTRA"}, {Journal: "TRUNCATE", Sync: "FULL"}} {
		t.Run(c.Journal, func(t *testing.T) { dst.Run(t, keepsTransfers(c)) })
	}
}

func TestFlaws(t *testing.T) {
	for name, c := range map[string]Config{
		"defaults": {Journal: "DELETE", Sync: "FULL"},
		"normal":   {Journal: "WAL", Sync: "NORMAL"},
		"trusts":   {Journal: "WAL", Sync: "FULL", trusts: true},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, keepsTransfers(c), dst.Seeds(2000), dst.ExpectFailure("missing effect"))
		})
	}
}
