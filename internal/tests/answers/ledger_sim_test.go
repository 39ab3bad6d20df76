//go:build dst

package answers

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"maps"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/selfspec"
)

// A ledger keeps balances in memory, and their changes in a log. It is correct unless its variant says otherwise.
type ledger struct {
	variant string

	mu       sync.Mutex
	balances map[string]int
	log      *os.File
	buffer   *bufio.Writer // of "write behind"
	writing  sync.Mutex    // of "late write"
	broken   error
}

var errOverdrawn = errors.New("overdrawn")

// apply writes one record, under the lock.
func (l *ledger) apply(record map[string]int) error {
	for _, balance := range record {
		if balance < 0 {
			return errOverdrawn
		}
	}
	if l.broken == nil {
		l.broken = l.write(record)
	}
	if l.broken != nil && l.variant == "exits on an error" {
		log.Fatal(l.broken)
	}
	if l.broken != nil && l.variant != "ignores errors" {
		return l.broken
	}
	maps.Copy(l.balances, record)
	return nil
}

func (l *ledger) write(record map[string]int) error {
	if l.variant == "write behind" {
		return json.NewEncoder(l.buffer).Encode(record)
	}
	err := json.NewEncoder(l.log).Encode(record)
	if err != nil || l.variant == "no sync" {
		return err
	}
	return l.log.Sync()
}

func (l *ledger) deposit(name string, amount int) error {
	l.mu.Lock()
	balance := l.balances[name]
	if l.variant == "lost update" {
		l.mu.Unlock()
		l.mu.Lock()
	}
	record := map[string]int{name: balance + amount}
	if l.variant == "late write" && record[name] >= 0 {
		maps.Copy(l.balances, record)
		l.mu.Unlock()
		l.writing.Lock()
		defer l.writing.Unlock()
		return l.write(record)
	}
	defer l.mu.Unlock()
	return l.apply(record)
}

func (l *ledger) move(from, to string, amount int) error {
	if l.variant == "two steps" {
		err := l.deposit(from, -amount)
		if err != nil {
			return err
		}
		return l.deposit(to, amount)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.apply(map[string]int{from: l.balances[from] - amount, to: l.balances[to] + amount})
}

func (l *ledger) list() (any, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.balances), l.broken
}

func (l *ledger) open() (err error) {
	l.log, err = os.OpenFile("/ledger", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	l.buffer = bufio.NewWriter(l.log)
	data, err := os.ReadFile("/ledger")
	for line := range bytes.Lines(data) {
		err = errors.Join(err, json.Unmarshal(line, &l.balances))
	}
	go func() {
		for range time.Tick(2 * time.Second) {
			l.mu.Lock()
			_ = l.buffer.Flush() // the next write gets its error
			l.mu.Unlock()
		}
	}()
	return err
}

func serveLedger(variant string) error {
	l := &ledger{variant: variant, balances: map[string]int{}}
	err := l.open()
	if err != nil {
		return err
	}
	mux := http.NewServeMux()
	handle := func(pattern string, f func(r *http.Request, amount int) (any, error)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			amount, _ := strconv.Atoi(r.PathValue("amount"))
			result, err := f(r, amount)
			if err != nil { // even for an error of the disk
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}
			_ = json.NewEncoder(w).Encode(result)
		})
	}
	handle("POST /deposit/{name}/{amount}", func(r *http.Request, amount int) (any, error) {
		return nil, l.deposit(r.PathValue("name"), amount)
	})
	handle("POST /move/{from}/{to}/{amount}", func(r *http.Request, amount int) (any, error) {
		return nil, l.move(r.PathValue("from"), r.PathValue("to"), amount)
	})
	handle("/balances", func(*http.Request, int) (any, error) { return l.list() })
	return serve(mux)
}

func ledgerCalls(w *dst.World, variant string) *selfspec.Service {
	s := &selfspec.Service{Host: w.Host("server", func() error { return serveLedger(variant) }), Durable: true}
	s.Setup("open ann", send("POST", "/deposit/ann/10", ""))
	for _, pair := range [][2]string{{"ann", "bob"}, {"bob", "ann"}} {
		s.Write("deposit "+pair[0], send("POST", "/deposit/"+pair[0]+"/10", ""))
		s.Write(fmt.Sprint("move ", pair[0], " to ", pair[1]), send("POST", "/move/"+pair[0]+"/"+pair[1]+"/6", ""))
	}
	s.Read("balances", send("GET", "/balances", ""))
	return s
}
