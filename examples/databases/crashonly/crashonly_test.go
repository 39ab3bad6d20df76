//go:build dst

package crashonly_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
)

const schema = `CREATE TABLE entries (id text PRIMARY KEY); CREATE TABLE pending (id text PRIMARY KEY);`

func put(ctx context.Context, c dst.Call) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, fmt.Sprint("http://ledger/", c.ID), nil)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

func deployment(args ...string) func(*dst.World) {
	return func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: schema})
		w.Host("ledger", dst.Main("./ledger", args...)).Env("DATABASE_URL=" + db.URL()).WaitTCP(80)
		clients := w.Host("client").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks}, dst.Op{Name: "put", Do: put})
		w.Chaos(dst.Chaos{})
		clients.Wait()
	}
}

func TestRecovers(t *testing.T) { dst.Run(t, deployment()) }

func TestCannotStartAgain(t *testing.T) {
	dst.Run(t, deployment("-bug"), dst.Seeds(50), dst.ExpectFailure(`"put" still fails .*connection refused|on host ledger failed .*duplicate key`))
}
