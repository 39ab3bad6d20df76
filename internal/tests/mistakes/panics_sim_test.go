//go:build dst

package mistakes_test

import (
	"context"
	"io"
	"log"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/dstkit/dst"
)

// recovering is the usual middleware that turns a panic into status 500.
func recovering(next http.Handler) http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		defer func() {
			if recover() != nil {
				http.Error(rw, "internal error", http.StatusInternalServerError)
			}
		}()
		next.ServeHTTP(rw, r)
	})
}

// nilResponse uses the response of a request that has failed.
func nilResponse(w *dst.World, bug bool) {
	startBackend(w)
	get := startEndpoint(w, "get", func(ctx context.Context, id int) error {
		resp, err := post(ctx, http.DefaultClient, "backend/item", id)
		if err != nil {
			log.Print(err)
			if !bug {
				return err
			}
		}
		return resp.Body.Close()
	})
	exercise(w, dst.Chaos{}, get)
}

// nilMapOnError counts errors in a map that it never made, behind a middleware.
func nilMapOnError(w *dst.World, bug bool) {
	startBackend(w)
	startHTTP(w, "api", func() http.Handler {
		var mu sync.Mutex
		var failures map[string]int
		if !bug {
			failures = map[string]int{}
		}
		return recovering(routes{"get": func(ctx context.Context, id int) error {
			err := callBackend(ctx, id)
			if err != nil {
				mu.Lock()
				defer mu.Unlock()
				failures["backend"]++
			}
			return err
		}})
	})
	exercise(w, dst.Chaos{}, op("get"))
}

type syntaxError struct{ error }

// parserOverrun indexes past the end of a short query. The parser unwinds from syntax errors
// with panic and recover, by design.
func parserOverrun(w *dst.World, bug bool) {
	parse := func(query string) (err error) {
		defer func() {
			switch r := recover().(type) {
			case nil:
			case syntaxError:
				err = r
			default:
				panic(r)
			}
		}()
		tokens := strings.Fields(query)
		if !bug && len(tokens) < 3 {
			panic(syntaxError{io.ErrUnexpectedEOF})
		}
		if _, err := strconv.Atoi(tokens[2]); err != nil {
			panic(syntaxError{err})
		}
		return nil
	}
	queries := []string{"a = 1", "b < 2", "c > 3", "d = 4", "e < 5", "f = x", "g ="}
	startHTTP(w, "api", func() http.Handler {
		return recovering(routes{"search": func(_ context.Context, id int) error {
			return parse(queries[id%len(queries)])
		}})
	})
	exercise(w, dst.Chaos{}, op("search"))
}

// emptyAverage divides by zero when no sample succeeds. The twin aborts the response with a
// panic, as a reverse proxy does.
func emptyAverage(w *dst.World, bug bool) {
	startBackend(w)
	measure := startEndpoint(w, "measure", func(ctx context.Context, id int) error {
		var total, samples int64
		for range 2 {
			if start := time.Now(); callBackend(ctx, id) == nil {
				total += time.Since(start).Milliseconds()
				samples++
			}
		}
		if !bug && samples == 0 {
			panic(http.ErrAbortHandler)
		}
		if total/samples > 500 {
			log.Print("the backend is slow")
		}
		return nil
	})
	exercise(w, apiAsClient, measure)
}

// doubleClose closes a job's channel again when the job is canceled twice. The twin recovers
// from that runtime error by design.
func doubleClose(w *dst.World, bug bool) {
	tryClose := func(c chan struct{}) (err error) {
		defer func() {
			if recover() != nil {
				err = errConflict
			}
		}()
		close(c)
		return nil
	}
	startHTTP(w, "api", func() http.Handler {
		var mu sync.Mutex
		canceled := make(chan struct{})
		return routes{
			"start": func(context.Context, int) error {
				mu.Lock()
				defer mu.Unlock()
				canceled = make(chan struct{})
				return nil
			},
			"cancel": func(context.Context, int) error {
				mu.Lock()
				defer mu.Unlock()
				if bug {
					close(canceled)
					return nil
				}
				return tryClose(canceled)
			},
		}
	})
	exercise(w, dst.Chaos{}, op("start"), op("cancel"))
}
