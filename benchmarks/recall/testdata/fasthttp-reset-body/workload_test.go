//go:build dst

package workload

import (
	"bytes"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/valyala/fasthttp"
)

var page = bytes.Repeat([]byte("0123456789abcdef"), 2048)

// TestDownload checks that a successful response has the whole body.
func TestDownload(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var succeeded atomic.Bool
		w.Host("server", serve)
		w.Host("client", func() error {
			client := &fasthttp.Client{ReadTimeout: time.Second, WriteTimeout: time.Second}
			for {
				time.Sleep(250 * time.Millisecond)
				status, body, err := client.Get(nil, "http://server/page")
				if err != nil || status != fasthttp.StatusOK {
					continue
				}
				if !bytes.Equal(body, page) {
					w.Fatalf("wrong body: got %d bytes, want %d", len(body), len(page))
				}
				succeeded.Store(true)
			}
		})
		w.Chaos(dst.Chaos{}).Wait()
		succeeded.Store(false)
		w.Eventually("the client recovers", 3*time.Minute, func() error {
			if !succeeded.Load() {
				return errors.New("no download succeeded")
			}
			return nil
		})
	})
}

func serve() error {
	return fasthttp.ListenAndServe(":80", func(ctx *fasthttp.RequestCtx) { ctx.SetBody(page) })
}
