//go:build dst

package mistakes_test

import (
	"context"
	"math/rand/v2"
	"net"
	"net/http"
	"time"

	"github.com/dstkit/dst"
)

// bodyLeftOpen returns on a bad status before it closes the body. Some users do not exist.
func bodyLeftOpen(w *dst.World, bug bool) {
	startHTTP(w, "users", func() http.Handler {
		return routes{"notify": func(context.Context, int) error {
			if rand.N(10) == 0 {
				return errNotFound
			}
			return nil
		}}
	})
	startHTTP(w, "api", func() http.Handler {
		client := &http.Client{Transport: &http.Transport{
			DialContext:           (&net.Dialer{Timeout: time.Second}).DialContext,
			ResponseHeaderTimeout: time.Second,
		}}
		return routes{"notify": func(_ context.Context, id int) error {
			resp, err := post(context.Background(), client, "users/notify", id)
			if err != nil {
				return err
			}
			if !bug {
				defer closeQuietly(resp.Body)
			}
			if resp.StatusCode != http.StatusOK {
				return errNotFound
			}
			return resp.Body.Close()
		}}
	})
	exercise(w, dst.Chaos{}, op("notify"))
}

// transportPerRequest abandons an idle connection with each transport. The twin shares a large
// pool without an idle timeout.
func transportPerRequest(w *dst.World, bug bool) {
	startBackend(w)
	newClient := func() *http.Client {
		return &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 100}}
	}
	startHTTP(w, "api", func() http.Handler {
		shared := newClient()
		return routes{"get": func(ctx context.Context, id int) error {
			client := shared
			if bug {
				client = newClient()
			}
			return requestWith(ctx, client, "backend/item", id)
		}}
	})
	exercise(w, dst.Chaos{}, op("get"))
}

// contextDropped does not pass its caller's context on.
func contextDropped(w *dst.World, bug bool) {
	startBackend(w)
	exerciseLibrary(w, func(ctx context.Context, id int) error {
		if bug {
			ctx = context.TODO()
		}
		return callBackend(ctx, id)
	})
}

// backoffIgnoresContext keeps sleeping and retrying after the deadline.
func backoffIgnoresContext(w *dst.World, bug bool) {
	startBackend(w)
	exerciseLibrary(w, func(ctx context.Context, id int) (err error) {
		for attempt := range 8 {
			if err = callBackend(ctx, id); err == nil {
				break
			}
			delay := 100 * time.Millisecond << attempt
			if bug {
				time.Sleep(delay)
			} else if sleep(ctx, delay) != nil {
				break
			}
		}
		return err
	})
}
