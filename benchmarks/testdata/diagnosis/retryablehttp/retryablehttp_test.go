//go:build dst

package retryablehttp_test

import (
	"fmt"
	"net/http"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/hashicorp/go-retryablehttp"
)

var control = os.Getenv("CONTROL") != ""

func TestVouchers(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var redeemed sync.Map
		w.Host("api", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
				if _, used := redeemed.LoadOrStore(r.URL.Path, true); used {
					rw.WriteHeader(http.StatusConflict)
				}
			}))
		})
		chaos := w.Chaos(dst.Chaos{Kinds: dst.Loss | dst.SlowLinks | dst.Flapping | dst.Duplication})
		w.Host("till").Do(func() {
			c := retryablehttp.NewClient()
			c.HTTPClient.Timeout = 500 * time.Millisecond
			if control {
				c.RetryMax = 0
			}
			for i := range 60 {
				time.Sleep(500 * time.Millisecond)
				resp, err := c.PostForm(fmt.Sprint("http://api/redeem/", i), nil)
				if err != nil {
					continue
				}
				resp.Body.Close()
				if resp.StatusCode != http.StatusOK {
					w.Fatalf("voucher %d: %s", i, resp.Status)
				}
			}
		})
		chaos.Wait()
	})
}
