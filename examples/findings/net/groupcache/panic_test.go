//go:build dst

// Package groupcache shows bugs of github.com/golang/groupcache.
package groupcache

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/golang/groupcache"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

// After a getter has panicked once, which net/http survives, its key hangs for ever.
func TestPanic(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) (wrong error) {
		w.Host("server", func() error {
			asked := 0
			group := groupcache.NewGroup("pages", 1<<20, groupcache.GetterFunc(func(_ context.Context, key string, dest groupcache.Sink) error {
				if asked++; asked == 1 {
					panic("one bad answer of the database")
				}
				return dest.SetString("page " + key)
			}))
			return http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				var page string
				if err := group.Get(r.Context(), r.URL.Path, groupcache.StringSink(&page)); err != nil {
					http.Error(w, err.Error(), http.StatusBadGateway)
				}
				fmt.Fprint(w, page)
			}))
		})
		time.Sleep(time.Second)
		w.Host("user").Do(func() {
			c := http.Client{Timeout: time.Minute}
			for range 5 {
				var r *http.Response
				if r, wrong = c.Get("http://server/a"); wrong == nil {
					r.Body.Close()
					return
				}
			}
			wrong = errors.Join(errors.New("the page never comes again"), wrong)
		})
		return wrong
	}, dst.AllowPanics())
}
