//go:build dst

package answers

import (
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/selfspec"
)

// tables counts the rows of one table, and says in each answer how long the call took. A call may take longer
// in a race than ever alone: it may be held, or find the pool empty.
type tables struct {
	variant string
	pool    chan struct{} // the idle sessions

	mu     sync.Mutex
	exists bool
	rows   int
}

func (s *tables) withSession(query func() (int, error)) (int, error) {
	select {
	case <-s.pool:
	default:
		time.Sleep(5 * time.Millisecond) // opens another one
	}
	defer func() { s.pool <- struct{}{} }()
	return query()
}

func (s *tables) create() (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.exists = true
	return s.rows, nil
}

func (s *tables) count() (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rows, nil
}

func (s *tables) insert() (int, error) {
	earlier, _ := s.count()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.exists {
		return 0, errors.New("no such table")
	}
	if s.variant == "lost update" {
		s.rows = earlier
	}
	s.rows++
	return s.rows, nil
}

func serveTables(variant string) error {
	s := &tables{variant: variant, pool: make(chan struct{}, 10)}
	s.pool <- struct{}{}
	mux := http.NewServeMux()
	for path, query := range map[string]func() (int, error){"/create": s.create, "/insert": s.insert, "/count": s.count} {
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
			start := time.Now()
			rows, err := s.withSession(query)
			if err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}
			_, _ = fmt.Fprintf(w, `{"rows": %d, "ms": %d}`, rows, time.Since(start).Milliseconds())
		})
	}
	return serve(mux)
}

func tablesCalls(w *dst.World, variant string) *selfspec.Service {
	s := &selfspec.Service{Host: w.Host("server", func() error { return serveTables(variant) })}
	s.Write("create", send("POST", "/create", ""))
	s.Write("insert", send("POST", "/insert", ""))
	s.Read("count", send("GET", "/count", ""))
	return s
}
