//go:build dst

package backoff_test

import (
	"errors"
	"net/http"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cenkalti/backoff/v4"
	"github.com/dstkit/dst"
)

var control = os.Getenv("CONTROL") != ""

// report sends a heartbeat every second, until one fails for good.
func report() error {
	client := &http.Client{Timeout: 2 * time.Second}
	policy := backoff.NewExponentialBackOff(backoff.WithMaxInterval(2*time.Second), backoff.WithMaxElapsedTime(8*time.Second))
	if control {
		policy.MaxElapsedTime = 0
	}
	for ; ; time.Sleep(time.Second) {
		err := backoff.Retry(func() error {
			resp, err := client.Post("http://registry/heartbeat", "text/plain", nil)
			if err != nil {
				return err
			}
			return resp.Body.Close()
		}, policy)
		if err != nil {
			return err
		}
	}
}

func TestHeartbeats(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var beats atomic.Int64
		w.Host("registry", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) { beats.Add(1) }))
		}).WaitTCP(80)
		w.Host("node", func() error {
			go report()
			return http.ListenAndServe(":8080", nil)
		})
		w.Chaos(dst.Chaos{Clients: []string{"node"}}).Wait()
		time.Sleep(5 * time.Second)
		before := beats.Load()
		w.Eventually("the node is registered", time.Minute, func() error {
			if beats.Load() == before {
				return errors.New("no heartbeat has arrived")
			}
			return nil
		})
	})
}
