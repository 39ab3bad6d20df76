//go:build dst

package websocket_test

import (
	"context"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/gorilla/websocket"
)

var control = os.Getenv("CONTROL") != ""

// chat echoes messages until the peer leaves.
func chat(rw http.ResponseWriter, r *http.Request) {
	conn, err := new(websocket.Upgrader).Upgrade(rw, r, nil)
	if err != nil {
		return
	}
	defer conn.Close()
	outbox := make(chan []byte, 16)
	go func() {
		for msg := range outbox {
			conn.WriteMessage(websocket.TextMessage, msg)
		}
	}()
	for {
		conn.SetReadDeadline(time.Now().Add(20 * time.Second))
		_, msg, err := conn.ReadMessage()
		if err != nil {
			if control || websocket.IsCloseError(err, websocket.CloseNormalClosure) {
				close(outbox)
			}
			return
		}
		outbox <- msg
	}
}

func visit(ctx context.Context, _ dst.Call) error {
	conn, _, err := websocket.DefaultDialer.DialContext(ctx, "ws://chat/room", nil)
	if err != nil {
		return err
	}
	defer conn.Close()
	deadline, _ := ctx.Deadline()
	conn.SetReadDeadline(deadline)
	if err := conn.WriteMessage(websocket.TextMessage, []byte("hello")); err != nil {
		return err
	}
	if _, _, err := conn.ReadMessage(); err != nil {
		return err
	}
	return conn.WriteMessage(websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseNormalClosure, ""))
}

func TestVisitors(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("chat", func() error { return http.ListenAndServe(":80", http.HandlerFunc(chat)) }).WaitTCP(80)
		clients := w.Host("browser").Clients(dst.Workload{Checks: dst.AllChecks}, dst.Op{Name: "visit", Do: visit})
		w.Chaos(dst.Chaos{})
		clients.Wait()
	})
}
