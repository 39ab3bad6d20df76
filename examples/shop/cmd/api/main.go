// Api takes the shop's orders over HTTP.
package main

import (
	"context"
	"crypto/rand"
	"log"
	"net/http"
	"strconv"
	"time"

	"github.com/dstkit/dst/examples/shop/internal/bug"
	"github.com/dstkit/dst/examples/shop/internal/connect"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

const (
	attempts = 3
	timeout  = 500 * time.Millisecond // of each attempt
)

type api struct {
	db    *pgxpool.Pool
	reads *pgxpool.Pool // separate, so that slow writes do not hold up reads
	queue *redis.Client
}

func main() {
	a := &api{connect.Database(), connect.Database(), connect.Redis()}
	http.HandleFunc("PUT /orders/{request}", handle(a.place))
	http.HandleFunc("GET /orders/{request}", handle(a.find))
	log.Fatal(http.ListenAndServe(":80", nil))
}

// handle retries an operation on an order, and responds with its status.
func handle(operation func(ctx context.Context, request int) (status int, err error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		request, err := strconv.Atoi(r.PathValue("request"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		for range attempts {
			ctx, cancel := context.WithTimeout(r.Context(), timeout)
			status, err := operation(ctx, request)
			if cancel(); err == nil {
				w.WriteHeader(status)
				return
			}
			log.Printf("%s %s: %v", r.Method, r.URL, err)
		}
		w.WriteHeader(http.StatusServiceUnavailable)
	}
}

func (a *api) place(ctx context.Context, request int) (int, error) {
	id := "order-" + strconv.Itoa(request)
	if bug.BlindRetry.Planted() {
		id = rand.Text()
	}
	err := pgx.BeginFunc(ctx, a.db, func(tx pgx.Tx) error {
		inserted, err := tx.Exec(ctx, "INSERT INTO orders (id, request) VALUES ($1, $2) ON CONFLICT DO NOTHING", id, request)
		if err != nil {
			return err
		}
		if inserted.RowsAffected() == 0 {
			return confirm(ctx, tx) // the earlier attempt may not have reached the replica
		}
		if err := takeStock(ctx, tx); err != nil || bug.NoOutbox.Planted() {
			return err
		}
		_, err = tx.Exec(ctx, "INSERT INTO outbox VALUES ($1)", id)
		return err
	})
	if err == nil {
		// This only saves time: the workers publish what stays in the outbox.
		if err := a.queue.SAdd(ctx, "orders", id).Err(); err != nil {
			log.Printf("publishing %s: %v", id, err)
		}
	}
	return http.StatusCreated, err
}

func takeStock(ctx context.Context, tx pgx.Tx) error {
	if !bug.LostUpdate.Planted() {
		_, err := tx.Exec(ctx, "UPDATE stock SET units = units - 1")
		return err
	}
	var units int
	if err := tx.QueryRow(ctx, "SELECT units FROM stock").Scan(&units); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, "UPDATE stock SET units = $1", units-1)
	return err
}

func (a *api) find(ctx context.Context, request int) (int, error) {
	var found bool
	err := pgx.BeginFunc(ctx, a.reads, func(tx pgx.Tx) error {
		err := tx.QueryRow(ctx, "SELECT EXISTS (SELECT FROM orders WHERE request = $1)", request).Scan(&found)
		if err != nil || found || bug.StaleRead.Planted() {
			return err
		}
		return confirm(ctx, tx)
	})
	if !found {
		return http.StatusNotFound, err
	}
	return http.StatusOK, err
}

// confirm makes the commit of tx wait for the synchronous replica. It therefore fails on a server
// that has been replaced as the primary.
func confirm(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, "UPDATE heartbeat SET beats = beats + 1")
	return err
}
