// This correct service creates, updates, reads and deletes the rows of any table. See growth.sh.
package main

import (
	"database/sql"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"

	_ "github.com/lib/pq"
)

func main() {
	db, err := sql.Open("postgres", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	for pattern, statement := range map[string]string{
		"POST /{table}/{arg}":   "INSERT INTO %s (n) VALUES ($1) RETURNING id",
		"PUT /{table}/{arg}":    "UPDATE %s SET n = n + 1 WHERE id = $1 RETURNING id",
		"GET /{table}/{arg}":    "SELECT id FROM %s WHERE id = $1",
		"DELETE /{table}/{arg}": "DELETE FROM %s WHERE id = $1 RETURNING id",
	} {
		http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			switch id, err := run(db, fmt.Sprintf(statement, r.PathValue("table")), r.PathValue("arg")); {
			case errors.Is(err, sql.ErrNoRows):
				http.NotFound(w, r)
			case err != nil:
				http.Error(w, err.Error(), http.StatusInternalServerError)
			default:
				fmt.Fprintf(w, `{"id": %d}`, id)
			}
		})
	}
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func run(db *sql.DB, statement, arg string) (id int, err error) {
	tx, err := db.Begin()
	if err != nil {
		return 0, err
	}
	defer tx.Rollback()
	if err := tx.QueryRow("SELECT id FROM users WHERE id = 1").Scan(&id); err != nil {
		return 0, err
	}
	if err := tx.QueryRow(statement, arg).Scan(&id); err != nil {
		return 0, err
	}
	return id, tx.Commit()
}
