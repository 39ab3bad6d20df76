// Orders is an HTTP service that stores orders in PostgreSQL. It has no simulation code.
//
// The variable BUG plants a bug: "early-ack" responds before the insert, and "no-drain" exits at
// SIGTERM without waiting for requests.
package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

func main() {
	db, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("PUT /orders/{id}", func(w http.ResponseWriter, r *http.Request) {
		insert := func(ctx context.Context) error {
			_, err := db.Exec(ctx, "INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING", r.PathValue("id"))
			return err
		}
		if os.Getenv("BUG") == "early-ack" {
			go func() {
				// Without a deadline, black-holed connections would exhaust the pool, which is another bug.
				ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
				defer cancel()
				log.Print(insert(ctx))
			}()
		} else if err := insert(r.Context()); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
	http.HandleFunc("GET /orders", func(w http.ResponseWriter, r *http.Request) {
		rows, _ := db.Query(r.Context(), "SELECT id FROM orders") // CollectRows returns the error
		ids, err := pgx.CollectRows(rows, pgx.RowTo[int])
		if err == nil {
			err = json.NewEncoder(w).Encode(ids)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})

	term, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	server := &http.Server{Addr: ":80", Handler: http.TimeoutHandler(http.DefaultServeMux, 3*time.Second, "")}
	go func() {
		if err := server.ListenAndServe(); err != http.ErrServerClosed {
			log.Fatal(err)
		}
	}()
	if <-term.Done(); os.Getenv("BUG") != "no-drain" {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		log.Print("shutdown: ", server.Shutdown(ctx))
	}
}
