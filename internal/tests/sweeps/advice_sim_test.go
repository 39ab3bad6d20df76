//go:build dst

package sweeps

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// With dst.Limit, every seed would fail in a test that is long anyway.
func TestSlowRecoverySuggestsShorterWait(t *testing.T) {
	testbin.ExpectNotice(t, "give Eventually less time")
	dst.Run(t, func(w *dst.World) {
		w.Host("server", func() error { return http.ListenAndServe(":80", nil) })
		w.Host("client", func() error {
			client := http.Client{Timeout: time.Second}
			for range 100 {
				if resp, err := client.Get("http://server"); err == nil {
					_ = resp.Body.Close()
				}
				time.Sleep(100 * time.Millisecond)
			}
			select {}
		})
		w.Chaos(dst.Chaos{Kinds: dst.BlackHoles, Until: 10 * time.Second}).Wait()
		w.Eventually("it has recovered", time.Hour, func() error {
			if w.Elapsed() < 11*time.Minute {
				return errors.New("not yet")
			}
			return nil
		})
	}, dst.Seeds(5))
}
