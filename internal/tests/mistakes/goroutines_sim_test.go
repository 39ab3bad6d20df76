//go:build dst

package mistakes_test

import (
	"context"
	"errors"
	"log"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
)

// abandonedSender sends its result on an unbuffered channel after the receiver has timed out.
func abandonedSender(w *dst.World, bug bool) {
	startBackend(w)
	get := startEndpoint(w, "get", func(ctx context.Context, id int) error {
		result := make(chan error, 1)
		if bug {
			result = make(chan error)
		}
		go func() { result <- callBackend(ctx, id) }()
		select {
		case err := <-result:
			return err
		case <-time.After(time.Second):
			return errors.New("the backend timed out")
		}
	})
	exercise(w, dst.Chaos{}, get)
}

// stoppedTicker expects Stop to close the ticker's channel, in an operation that is rare.
func stoppedTicker(w *dst.World, bug bool) {
	export := func(ctx context.Context, id int) error {
		progress := time.NewTicker(time.Second)
		defer progress.Stop()
		var done <-chan struct{}
		if !bug {
			done = ctx.Done()
		}
		go func() {
			for {
				select {
				case _, open := <-progress.C:
					if !open {
						return
					}
					log.Print("still exporting ", id)
				case <-done:
					return
				}
			}
		}()
		return sleep(ctx, 1200*time.Millisecond)
	}
	startHTTP(w, "api", func() http.Handler { return routes{"get": work, "export": export} })
	get := op("get")
	get.Weight = 30
	exercise(w, dst.Chaos{}, get, op("export"))
}

// subscriberNotRemoved stays subscribed after a timeout, and blocks publishers once its buffer is
// full. A poll succeeds only if another client publishes meanwhile.
func subscriberNotRemoved(w *dst.World, bug bool) {
	startHTTP(w, "api", func() http.Handler {
		type subscriber struct {
			events chan int
			gone   chan struct{}
		}
		var subscribers sync.Map
		return routes{
			"publish": func(_ context.Context, id int) error {
				for key := range subscribers.Range {
					s := key.(*subscriber)
					select {
					case s.events <- id:
					case <-s.gone:
					}
				}
				return nil
			},
			"poll": func(ctx context.Context, _ int) error {
				s := &subscriber{make(chan int, 16), make(chan struct{})}
				subscribers.Store(s, true)
				select {
				case <-s.events:
				case <-ctx.Done():
					if bug {
						return ctx.Err()
					}
				}
				subscribers.Delete(s)
				close(s.gone)
				return ctx.Err()
			},
		}
	})
	exercise(w, dst.Chaos{}, op("publish"), op("poll"))
}

// renewalNotCanceled replaces a user's session without canceling its renewal. A logout needs an
// earlier login, and sessions last until then.
func renewalNotCanceled(w *dst.World, bug bool) {
	const users = 11
	startHTTP(w, "api", func() http.Handler {
		var sessions [users]atomic.Pointer[context.CancelFunc]
		return routes{
			"login": func(_ context.Context, id int) error {
				ctx, cancel := context.WithCancel(context.Background())
				go func() {
					for sleep(ctx, 10*time.Minute) == nil {
						log.Print("renewed the token of user ", id%users)
					}
				}()
				if old := sessions[id%users].Swap(&cancel); old != nil && !bug {
					(*old)()
				}
				return nil
			},
			"logout": func(_ context.Context, id int) error {
				cancel := sessions[id%users].Swap(nil)
				if cancel == nil {
					return errNotFound
				}
				(*cancel)()
				return nil
			},
		}
	})
	exercise(w, dst.Chaos{}, op("login"), op("logout"))
}

// lockHeldOnError returns with its mutex locked when a token cannot be refreshed.
func lockHeldOnError(w *dst.World, bug bool) {
	type token struct {
		sync.Mutex
		expires time.Time
	}
	startBackend(w)
	library := dst.Embed(w.Host("api"), func() (*token, error) { return new(token), nil }, nil)
	get := library.Op("get", func(ctx context.Context, c dst.Call, t *token) error {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		t.Lock()
		if time.Now().After(t.expires) {
			if err := callBackend(ctx, 0); err != nil {
				if !bug {
					t.Unlock()
				}
				return err
			}
			t.expires = time.Now().Add(5 * time.Second)
		}
		t.Unlock()
		return callBackend(ctx, c.ID)
	})
	exercise(w, apiAsClient, get)
}
