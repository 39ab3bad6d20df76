//go:build dst

package mistakes_test

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
)

// permitLostOnTimeout does not release its semaphore after a timeout, so ever fewer requests can
// run at once.
func permitLostOnTimeout(w *dst.World, bug bool) {
	startBackend(w)
	startHTTP(w, "api", func() http.Handler {
		permits := make(chan struct{}, 4)
		return routes{"get": func(ctx context.Context, id int) error {
			select {
			case permits <- struct{}{}:
			default:
				return errBusy
			}
			err := callBackend(ctx, id)
			if bug && errors.Is(err, context.DeadlineExceeded) {
				return errors.New("the backend timed out")
			}
			<-permits
			return err
		}}
	})
	exercise(w, apiAsClient, op("get"))
}

// breakerStuckHalfOpen allows no further trial after one has failed. The twin backs off for up to
// a minute.
func breakerStuckHalfOpen(w *dst.World, bug bool) {
	const threshold = 3
	startBackend(w)
	startHTTP(w, "api", func() http.Handler {
		var mu sync.Mutex
		var failures int
		var retryAt time.Time
		var onTrial bool
		allow := func() bool {
			mu.Lock()
			defer mu.Unlock()
			if failures < threshold {
				return true
			}
			if onTrial || time.Now().Before(retryAt) {
				return false
			}
			onTrial = true
			return true
		}
		return routes{"get": func(ctx context.Context, id int) error {
			if !allow() {
				return errors.New("the circuit is open")
			}
			err := callBackend(ctx, id)
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				failures, onTrial = 0, false
				return nil
			}
			failures++
			retryAt = time.Now().Add(time.Minute >> max(8-failures, 0))
			if !bug {
				onTrial = false
			}
			return err
		}}
	})
	exercise(w, dst.Chaos{}, op("get"))
}

// errorCachedForever caches a failed lookup without an expiry. The twin keeps it for 30 seconds.
func errorCachedForever(w *dst.World, bug bool) {
	type entry struct {
		err     error
		expires time.Time // zero means never
	}
	startBackend(w)
	startHTTP(w, "api", func() http.Handler {
		var cache [7]atomic.Pointer[entry]
		return routes{"get": func(ctx context.Context, id int) error {
			key := id % len(cache)
			if e := cache[key].Load(); e != nil && (e.expires.IsZero() || time.Until(e.expires) > 0) {
				return e.err
			}
			e := &entry{err: callBackend(ctx, key)}
			if e.err == nil {
				e.expires = time.Now().Add(5 * time.Second)
			} else if !bug {
				e.expires = time.Now().Add(30 * time.Second)
			}
			cache[key].Store(e)
			return e.err
		}}
	})
	exercise(w, apiAsClient, op("get"))
}

// rateNeverRestored halves its rate limit on errors, and never raises it. Even the full rate
// refuses a part of the workload.
func rateNeverRestored(w *dst.World, bug bool) {
	const fullRate = 10.0 // requests a second
	startBackend(w)
	startHTTP(w, "api", func() http.Handler {
		var mu sync.Mutex
		rate, tokens, last := fullRate, fullRate, time.Now()
		allow := func() bool {
			mu.Lock()
			defer mu.Unlock()
			now := time.Now()
			tokens = min(tokens+rate*now.Sub(last).Seconds(), fullRate)
			last = now
			if tokens < 1 {
				return false
			}
			tokens--
			return true
		}
		return routes{"get": func(ctx context.Context, id int) error {
			if !allow() {
				return errBusy
			}
			err := callBackend(ctx, id)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				rate = max(rate/2, 1)
			} else if !bug {
				rate = min(rate+0.25, fullRate)
			}
			return err
		}}
	})
	exercise(w, apiAsClient, op("get"))
}
