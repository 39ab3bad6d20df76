// Worker charges for the shop's orders and gives them consecutive invoice numbers.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/dstkit/dst/examples/shop/internal/bug"
	"github.com/dstkit/dst/examples/shop/internal/connect"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

const (
	lease   = 500 * time.Millisecond // of the lock
	timeout = time.Second            // of each request
)

type worker struct {
	db       *pgxpool.Pool
	queue    *redis.Client
	payments string // URL
}

func main() {
	w := &worker{connect.Database(), connect.Redis(), os.Getenv("PAYMENTS_URL")}
	go repeat(3*time.Second, w.relay)
	repeat(300*time.Millisecond, w.drain)
}

func repeat(interval time.Duration, task func() error) {
	for ; ; time.Sleep(interval) {
		if err := task(); err != nil {
			log.Print(err)
		}
	}
}

// transact runs f in a transaction with a timeout.
func (w *worker) transact(f func(context.Context, pgx.Tx) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return pgx.BeginFunc(ctx, w.db, func(tx pgx.Tx) error { return f(ctx, tx) })
}

// relay publishes the orders in the outbox.
func (w *worker) relay() error {
	return w.transact(func(ctx context.Context, tx pgx.Tx) error {
		var ids []string
		if err := tx.QueryRow(ctx, "SELECT ARRAY (SELECT order_id FROM outbox)").Scan(&ids); err != nil || len(ids) == 0 {
			return err
		}
		return w.queue.SAdd(ctx, "orders", ids).Err()
	})
}

var unlock = redis.NewScript(`if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`)

// drain processes the published orders, each under the lock.
func (w *worker) drain() error {
	for ctx, token := context.Background(), rand.Text(); ; {
		id, err := w.queue.SRandMember(ctx, "orders").Result()
		if errors.Is(err, redis.Nil) {
			return nil
		} else if err != nil {
			return err
		}
		if locked, err := w.queue.SetNX(ctx, "invoice-lock", token, lease).Result(); !locked {
			return err
		}
		if err = w.process(id); err == nil {
			err = w.queue.SRem(ctx, "orders", id).Err()
		}
		if err := errors.Join(err, unlock.Run(ctx, w.queue, []string{"invoice-lock"}, token).Err()); err != nil {
			return err
		}
	}
}

func (w *worker) process(id string) error {
	var request, last int
	var paid bool
	err := w.transact(func(ctx context.Context, tx pgx.Tx) error {
		return tx.QueryRow(ctx, "SELECT request, invoice IS NOT NULL, number FROM orders, last_invoice WHERE id = $1", id).Scan(&request, &paid, &last)
	})
	if err != nil || paid {
		return err
	}
	if err := w.charge(request); err != nil {
		return err
	}
	return w.transact(func(ctx context.Context, tx pgx.Tx) error {
		// The lock may have expired by now, so the database has to check that nobody else has had it.
		advance := "UPDATE last_invoice SET number = $1 WHERE number = $1 - 1"
		if bug.ExpiredLock.Planted() {
			advance = "UPDATE last_invoice SET number = $1"
		}
		if tag, err := tx.Exec(ctx, advance, last+1); err != nil {
			return err
		} else if tag.RowsAffected() == 0 {
			return fmt.Errorf("invoice %d is taken", last+1)
		}
		_, err := tx.Exec(ctx, "WITH done AS (DELETE FROM outbox WHERE order_id = $1) UPDATE orders SET invoice = $2 WHERE id = $1", id, last+1)
		return err
	})
}

func (w *worker) charge(request int) error {
	req, err := http.NewRequest(http.MethodPost, fmt.Sprint(w.payments, "/charges?order=", request), nil)
	if err != nil {
		return err
	}
	if !bug.NoKey.Planted() {
		req.Header.Set("Idempotency-Key", fmt.Sprint("order-", request))
	}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("charging for order %d: %s", request, resp.Status)
	}
	return errors.Join(err, resp.Body.Close())
}

// client drops an HTTP/2 connection that has gone silent. The default one would keep using it.
var client = &http.Client{Timeout: timeout, Transport: &http.Transport{
	ForceAttemptHTTP2: true,
	HTTP2:             &http.HTTP2Config{SendPingTimeout: 5 * time.Second, PingTimeout: 5 * time.Second},
}}
