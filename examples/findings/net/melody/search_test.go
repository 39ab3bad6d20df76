//go:build dst

package melody

import (
	"fmt"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/olahol/melody"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

func TestSearchCloseLeavesClient(t *testing.T) { finding.Search(t, `still connected`, workload) }

// workload connects, sends, disconnects, broadcasts and closes at random, on one host. No call may
// hang, and a minute after the last Close no client may be connected. Errors are allowed, since the
// calls come in any state.
func workload(w *dst.World) (wrong error) {
	w.Host("a").Do(func() {
		l, err := net.Listen("tcp", ":80")
		if err != nil {
			w.Fatalf("%v", err)
		}
		m := melody.New()
		handle := func(w http.ResponseWriter, r *http.Request) { _ = m.HandleRequest(w, r) }
		go func() { w.Fatalf("%v", http.Serve(l, http.HandlerFunc(handle))) }()

		connected := 0
		idle := make(chan *websocket.Conn, 100) // more than Calls can make
		dial := func() {
			conn, _, err := websocket.DefaultDialer.Dial("ws://localhost/", nil)
			if err != nil {
				return
			}
			connected++
			idle <- conn
			go func() {
				for err == nil {
					_, _, err = conn.ReadMessage()
				}
				connected--
			}()
		}
		withConn := func(f func(*websocket.Conn) error) func() {
			return func() {
				select {
				case conn := <-idle:
					_ = f(conn)
					idle <- conn
				default:
				}
			}
		}
		send := func(c *websocket.Conn) error { return c.WriteMessage(websocket.TextMessage, []byte("hi")) }
		closeAll := finding.Call{Name: "Close", Do: func() { _ = m.Close() }}
		wrong = finding.Calls(w,
			finding.Call{Name: "Dial", Do: dial},
			finding.Call{Name: "WriteMessage", Do: withConn(send)},
			finding.Call{Name: "disconnect", Do: withConn((*websocket.Conn).Close)},
			finding.Call{Name: "Broadcast", Do: func() { _ = m.Broadcast([]byte("news")) }},
			closeAll,
		)
		if wrong == nil {
			wrong = closeAll.Returns()
		}
		if time.Sleep(time.Minute); wrong == nil && connected > 0 {
			wrong = fmt.Errorf("clients still connected a minute after Close: %d", connected)
		}
	})
	return wrong
}
