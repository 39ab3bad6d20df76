//go:build dst

package ksuid_test

import (
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/segmentio/ksuid"
)

var control = os.Getenv("CONTROL") != ""

func TestFeedOrder(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("feed", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) {
				rw.Header().Set("Post-Id", ksuid.New().String())
			}))
		})
		chaos := w.Chaos(dst.Chaos{})
		w.Host("author").Do(func() {
			client, last := &http.Client{Timeout: time.Second}, ""
			for i := range 30 {
				// IDs have a resolution of one second.
				time.Sleep(time.Second)
				if control {
					time.Sleep(time.Second)
				}
				resp, err := client.PostForm("http://feed/posts", nil)
				if err != nil {
					continue
				}
				resp.Body.Close()
				id := resp.Header.Get("Post-Id")
				if id < last {
					w.Fatalf("post %d sorts before the previous post", i)
				}
				last = id
			}
		})
		chaos.Wait()
	})
}
