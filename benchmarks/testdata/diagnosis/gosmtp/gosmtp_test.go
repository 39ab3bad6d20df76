//go:build dst

package gosmtp_test

import (
	"context"
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/emersion/go-smtp"
)

var control = os.Getenv("CONTROL") != ""

func TestShutdown(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("mx").Do(func() {
			s := smtp.NewServer(nil)
			ctx, cancel := context.WithCancel(context.Background())
			stop := s.Close
			if control {
				stop = sync.OnceValue(s.Close)
			}
			var wg sync.WaitGroup
			for _, addr := range []string{":25", ":587"} {
				l, err := net.Listen("tcp", addr)
				if err != nil {
					w.Fatalf("%v", err)
				}
				wg.Go(func() { s.Serve(l) })
				wg.Go(func() {
					<-ctx.Done()
					stop()
				})
			}
			time.Sleep(time.Second)
			cancel()
			wg.Wait()
		})
	})
}
