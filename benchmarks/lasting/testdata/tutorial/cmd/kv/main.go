package main

import (
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
)

const dir = "/var/lib/kv"

func main() {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		log.Fatal(err)
	}
	http.Handle("GET /", http.FileServer(http.Dir(dir)))
	http.HandleFunc("PUT /{key}", func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err == nil {
			err = save(filepath.Join(dir, filepath.Base(r.PathValue("key"))), value)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
