//go:build dst

package nsq_test

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// A bug in nsqd: a connection that has sent nothing yet survives the start of a graceful shutdown.
// If it then publishes to a new topic, nsqd acknowledges the message and never saves it.
func TestNewTopicDuringShutdown(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		broker := w.Host("broker", dst.Main("github.com/nsqio/nsq/apps/nsqd@v1.3.0")).WaitTCP(4150)
		acknowledged := make(chan bool, 1)
		w.Host("producer").Go(func() {
			conn, err := net.Dial("tcp", "broker:4150")
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(2 * time.Second)
			response := make([]byte, 10) // size, frame type, "OK"
			if _, err = io.WriteString(conn, "  V2PUB orders\n\x00\x00\x00\x05hello"); err == nil {
				_, err = io.ReadFull(conn, response)
			}
			acknowledged <- conn.Close() == nil && err == nil && strings.HasSuffix(string(response), "OK")
		})
		time.Sleep(time.Second)
		broker.Stop()
		if _, err := broker.Disk().Stat("/orders.diskqueue.000000.dat"); <-acknowledged && err != nil {
			t.Errorf("an acknowledged message was not saved: %v", err)
		}
	}, dst.ExpectFailure("an acknowledged message was not saved"))
}
