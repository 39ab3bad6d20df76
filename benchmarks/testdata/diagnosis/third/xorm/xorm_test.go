//go:build dst

package xorm_test

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simpostgres"
	_ "github.com/jackc/pgx/v5/stdlib"
	"xorm.io/xorm"
)

var control = os.Getenv("CONTROL") != ""

type Account struct {
	Number int
	Plan   string
}

func TestSignups(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		settings := map[string]string{"synchronous_commit": "off"}
		if control {
			settings = nil
		}
		pg := simpostgres.Start(w, "db", simpostgres.Options{
			Schema:   "CREATE TABLE account (number int PRIMARY KEY, plan text)",
			Settings: settings,
		})
		app := dst.Embed(w.Host("web"), func() (*xorm.Engine, error) { return xorm.NewEngine("pgx", pg.URL()) }, (*xorm.Engine).Close)
		accounts := oracle.NewEffects[int](oracle.ExactlyOnce)
		signup := func(ctx context.Context, c dst.Call) error {
			return accounts.Request(c.ID, func() error {
				return app.Do(func(e *xorm.Engine) error {
					_, err := e.Context(ctx).Insert(&Account{Number: c.ID, Plan: "trial"})
					return err
				})
			})
		}
		clients := w.Host("web").Clients(dst.Workload{Clients: 2, Checks: dst.Recovers}, dst.Op{Name: "signup", Do: signup})
		w.Chaos(dst.Chaos{Clients: []string{"web"}})
		clients.Wait()
		var numbers []int
		w.Eventually("the accounts can be read", time.Minute, func() error {
			numbers = nil
			return app.Do(func(e *xorm.Engine) error { return e.Table("account").Cols("number").Find(&numbers) })
		})
		if err := accounts.Compare(numbers); err != nil {
			w.Failf("%v", err)
		}
	})
}
