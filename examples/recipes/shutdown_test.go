//go:build dst

package recipes_test

import (
	"context"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/recipes/orders"
	"github.com/dstkit/dst/simpostgres"
)

func TestShutdown(t *testing.T) { dst.Run(t, shutdown) }

func shutdown(w *dst.World) {
	db := simpostgres.Start(w, "db", simpostgres.Options{Schema: orders.Schema})
	api := w.Host("api", dst.Main("./cmd/orders")).Env("DATABASE_URL=" + db.URL()).WaitTCP(80)

	// SIGTERM arrives while the service waits for a slow database.
	w.At(db.BeforeResponse("INSERT")).Delay(time.Second)
	w.At(api.AfterRequest("INSERT").To("db")).Stop()
	w.Host("client").Do(func() {
		if err := orders.Place(context.Background(), 1); err != nil {
			w.Failf("a request in progress has failed: %v", err)
		}
	})
	w.Within("the exit", 5*time.Second, func() {
		for api.Running() {
			time.Sleep(time.Second)
		}
	})
}
