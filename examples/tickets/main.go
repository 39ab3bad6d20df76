// Tickets sells the seats of events. Its first way to do so has two planted bugs: see README.md.
package main

import (
	"database/sql"
	"encoding/json"
	"errors"
	"flag"
	"log"
	"net/http"
	"os"

	_ "github.com/lib/pq"
)

func main() {
	fixed := flag.Bool("fixed", false, "sell tickets in a transaction")
	flag.Parse()
	db, err := sql.Open("postgres", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	sell := sellNaively
	if *fixed {
		sell = sellAtomically
	}
	handle("POST /events", func(r *http.Request) (id int, err error) {
		const insert = "INSERT INTO events (name, seats) VALUES ($1, $2) RETURNING id"
		err = db.QueryRow(insert, r.FormValue("name"), r.FormValue("seats")).Scan(&id)
		return id, err
	})
	handle("POST /events/{event}/orders", func(r *http.Request) (int, error) {
		return sell(db, r.PathValue("event"), r.FormValue("email"))
	})
	log.Fatal(http.ListenAndServe(":8080", nil)) //nolint:gosec // an example
}

// handle serves a request that creates an object.
func handle(pattern string, create func(*http.Request) (id int, err error)) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		switch id, err := create(r); {
		case errors.Is(err, sql.ErrNoRows):
			http.Error(w, "sold out", http.StatusConflict)
		case err != nil:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		default:
			_ = json.NewEncoder(w).Encode(map[string]int{"id": id})
		}
	})
}
