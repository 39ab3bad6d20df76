//go:build dst

package workload

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"golang.org/x/net/http2"
)

// TestRequests checks that an HTTP/2 client with a request timeout recovers from faults.
func TestRequests(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var succeeded atomic.Bool
		w.Host("server", serve)
		w.Host("client", func() error {
			transport := &http2.Transport{AllowHTTP: true, DialTLSContext: dialCleartext}
			client := &http.Client{Transport: transport, Timeout: time.Second}
			for {
				time.Sleep(250 * time.Millisecond)
				if response, err := client.Get("http://server:80/"); err == nil {
					response.Body.Close()
					succeeded.Store(true)
				}
			}
		})
		w.Chaos(dst.Chaos{}).Wait()
		succeeded.Store(false)
		w.Eventually("the client recovers", 3*time.Minute, func() error {
			if !succeeded.Load() {
				return errors.New("no request succeeded")
			}
			return nil
		})
	})
}

func dialCleartext(ctx context.Context, network, addr string, _ *tls.Config) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, network, addr)
}

func serve() error {
	var server http2.Server
	handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusNoContent)
	})
	listener, err := net.Listen("tcp", ":80")
	if err != nil {
		return err
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go server.ServeConn(conn, &http2.ServeConnOpts{Handler: handler})
	}
}
