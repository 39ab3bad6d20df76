// Bank is the Compose application of dst's README: accounts over HTTP, which are stored in Redis.
//
// It has two planted bugs. It never replaces a broken connection to Redis, and it reads and writes
// a balance in two steps.
package main

import (
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/gomodule/redigo/redis"
)

type bank struct {
	mu   sync.Mutex // guards conn
	conn redis.Conn
}

func main() {
	conn, err := redis.DialURL(os.Getenv("REDIS_URL"), redis.DialReadTimeout(time.Second))
	if err != nil {
		log.Fatal(err)
	}
	b := &bank{conn: conn}
	handle("GET /health", func(string) (any, error) { return b.do("PING") })
	handle("GET /accounts/{name}", func(name string) (any, error) { return b.balance(name) })
	handle("POST /accounts/{name}/deposit", func(name string) (any, error) { return "ok", b.deposit(name) })
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func handle(pattern string, f func(name string) (any, error)) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		result, err := f(r.PathValue("name"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		fmt.Fprintln(w, result)
	})
}

func (b *bank) deposit(name string) error {
	balance, err := b.balance(name)
	if err != nil {
		return err
	}
	_, err = b.do("SET", name, balance+10)
	return err
}

func (b *bank) balance(name string) (int, error) {
	balance, err := redis.Int(b.do("GET", name))
	if errors.Is(err, redis.ErrNil) {
		return 0, nil
	}
	return balance, err
}

func (b *bank) do(command string, args ...any) (any, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.conn.Do(command, args...)
}
