//go:build dst

package mux

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"sync"
	"testing"

	"github.com/hashicorp/yamux"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

func TestSearchEOF(t *testing.T) { finding.Search(t, `^truncated echo`, workload) }

// workload sends messages to an echo server under Chaos, each on a new stream. No call may hang, and
// a response that ends without an error must equal the request.
func workload(w *dst.World) (wrong error) {
	config := yamux.DefaultConfig()
	config.LogOutput = io.Discard
	w.Host("server", func() error { return serveEcho(config) })
	host := w.Host("client")
	w.Chaos(dst.Chaos{})
	host.Do(func() {
		var mu sync.Mutex
		var session *yamux.Session
		open := func() (net.Conn, error) {
			mu.Lock()
			defer mu.Unlock()
			if session == nil || session.IsClosed() {
				conn, err := net.Dial("tcp", "server:80")
				if err != nil {
					return nil, err
				}
				if session, err = yamux.Client(conn, config); err != nil {
					return nil, err
				}
			}
			return session.Open()
		}
		err := finding.Calls(w, finding.Call{Name: "echo", Do: func() {
			stream, err := open()
			if err != nil {
				return
			}
			request := finding.Value(w)
			_, err = io.WriteString(stream, request)
			if cmp.Or(err, stream.Close()) != nil { // Close ends only this direction
				return
			}
			if got, err := io.ReadAll(stream); err == nil && string(got) != request {
				wrong = fmt.Errorf("truncated echo: %d of %d bytes, then io.EOF", len(got), len(request))
			}
		}})
		wrong = cmp.Or(wrong, err)
	})
	return wrong
}

func serveEcho(config *yamux.Config) error {
	l, err := net.Listen("tcp", ":80")
	if err != nil {
		return err
	}
	for {
		conn, err := l.Accept()
		if err != nil {
			return err
		}
		session, err := yamux.Server(conn, config)
		if err != nil {
			return err
		}
		go func() {
			for stream, err := session.Accept(); err == nil; stream, err = session.Accept() {
				go func() {
					if _, err := io.Copy(stream, stream); err == nil {
						_ = stream.Close() // the client sees a failure as an error or a hang
					}
				}()
			}
		}()
	}
}
