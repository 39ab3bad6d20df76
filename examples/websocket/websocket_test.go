//go:build dst

package websocket_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simnet"
)

// serve starts a server that calls handle for each connection.
func serve(w *dst.World, handle func(*websocket.Conn)) {
	w.Host("server", func() error {
		return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
			if c, err := websocket.Accept(rw, r, &websocket.AcceptOptions{CompressionMode: websocket.CompressionContextTakeover}); err == nil {
				defer c.CloseNow() //nolint:errcheck // the peer may have closed it
				handle(c)
			}
		}))
	}).WaitTCP(80)
}

// In echoes, each operation connects and sends three compressed messages, which the server returns.
func echoes(kinds dst.Kinds) func(*dst.World) {
	return func(w *dst.World) {
		received := oracle.NewEffects[string](oracle.ExactlyOnce | oracle.InOrder)
		serve(w, func(c *websocket.Conn) {
			ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
			defer cancel()
			for kind, m, err := c.Read(ctx); err == nil; kind, m, err = c.Read(ctx) {
				received.Observe(strings.TrimSpace(string(m)))
				_ = c.Write(ctx, kind, m) // the next Read fails too
			}
		})
		chat := func(ctx context.Context, call dst.Call) error {
			c, _, err := websocket.Dial(ctx, "ws://server/", &websocket.DialOptions{CompressionMode: websocket.CompressionContextTakeover})
			if err != nil {
				return err
			}
			defer c.CloseNow() //nolint:errcheck // see TestCloseSilent for Close
			for i := 0; i < 3 && err == nil; i++ {
				id := fmt.Sprint(call.ID, ".", i)
				sent := id + strings.Repeat(" ", 2000)
				err = received.Request(id, func() error {
					if err := c.Write(ctx, websocket.MessageText, []byte(sent)); err != nil {
						return err
					}
					_, echo, err := c.Read(ctx)
					if err == nil && string(echo) != sent {
						w.Failf("wrong echo of message %s: %.20q", id, echo)
					}
					return err
				})
			}
			return err
		}
		clients := w.Host("client").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks}, dst.Op{Name: "chat", Do: chat})
		w.Chaos(dst.Chaos{Kinds: kinds})
		clients.Wait()
		w.Eventually("the echoed messages were received", time.Second, received.Check)
	}
}

func TestEcho(t *testing.T) { dst.Run(t, echoes(dst.DefaultKinds&^dst.Hangups)) }

func TestHangup(t *testing.T) {
	dst.Run(t, echoes(dst.Hangups), dst.Seeds(100), dst.ExpectFailure("wrong echo|(invented|missing) effect"))
}

// Close is documented to take at most ten seconds. The peer falls silent inside a message.
func TestCloseSilent(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		ctx := context.Background()
		w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(5 * time.Millisecond), Bandwidth: 1e6})
		serve(w, func(c *websocket.Conn) { w.Logf("write: %v", c.Write(ctx, websocket.MessageBinary, make([]byte, 1e6))) })
		w.Host("client").Do(func() {
			c, _, err := websocket.Dial(ctx, "ws://server/", nil)
			if err == nil {
				_, _, err = c.Reader(ctx)
			}
			if err != nil {
				w.Fatalf("%v", err)
			}
			w.Net().Partition([]string{"server"})
			w.Within("Close", 10*time.Minute, func() { w.Logf("close: %v", c.Close(websocket.StatusNormalClosure, "")) })
		})
	}, dst.ExpectFailure(`"Close" has not returned`))
}
