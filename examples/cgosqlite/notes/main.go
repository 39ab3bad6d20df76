// Notes is an HTTP service that stores notes in SQLite.
package main

import (
	"database/sql"
	"encoding/json"
	"flag"
	"log"
	"net/http"
	"time"

	_ "github.com/mattn/go-sqlite3"
)

func main() {
	synchronous := flag.String("synchronous", "FULL", "SQLite's PRAGMA synchronous")
	flag.Parse()
	db, err := sql.Open("sqlite3", "notes.db?_journal_mode=WAL&_busy_timeout=5000&_synchronous="+*synchronous)
	if err == nil {
		_, err = db.Exec("CREATE TABLE IF NOT EXISTS notes (id INTEGER PRIMARY KEY)")
	}
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /notes/{id}", func(w http.ResponseWriter, r *http.Request) {
		if _, err := db.ExecContext(r.Context(), "INSERT INTO notes VALUES (?)", r.PathValue("id")); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	http.HandleFunc("GET /notes", func(w http.ResponseWriter, r *http.Request) {
		var integrity, ids string
		const query = "SELECT (SELECT * FROM pragma_integrity_check), json_group_array(id) FROM notes"
		if err := db.QueryRowContext(r.Context(), query).Scan(&integrity, &ids); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		} else if integrity != "ok" {
			http.Error(w, integrity, http.StatusInternalServerError)
		} else if err := json.NewEncoder(w).Encode(json.RawMessage(ids)); err != nil {
			log.Print(err)
		}
	})
	server := http.Server{Addr: ":8080", ReadHeaderTimeout: time.Minute}
	log.Fatal(server.ListenAndServe())
}
