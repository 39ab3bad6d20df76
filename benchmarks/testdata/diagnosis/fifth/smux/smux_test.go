//go:build dst

package smux_test

import (
	"bytes"
	"context"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/xtaci/smux"
)

var control = os.Getenv("CONTROL") != ""

// serve answers each stream with a log file of 40 kB.
func serve() error {
	l, _ := net.Listen("tcp", ":7000")
	conn, _ := l.Accept()
	session, _ := smux.Server(conn, nil)
	for {
		stream, err := session.AcceptStream()
		if err != nil {
			return err
		}
		go func() { stream.Write(bytes.Repeat([]byte("ok\n"), 13333)); stream.Close() }()
	}
}

// preview reads the first line of the file.
func preview(_ context.Context, _ dst.Call, session *smux.Session) error {
	stream, err := session.OpenStream()
	if err != nil {
		return err
	}
	if control {
		defer stream.Close()
	}
	stream.SetDeadline(time.Now().Add(2 * time.Second))
	_, err = io.ReadFull(stream, make([]byte, 3))
	return err
}

func TestPreviews(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("agent", serve).WaitTCP(7000)
		app := dst.Embed(w.Host("console"), func() (*smux.Session, error) {
			conn, _ := net.Dial("tcp", "agent:7000")
			config := smux.DefaultConfig()
			config.MaxReceiveBuffer = 256 << 10
			return smux.Client(conn, config)
		}, (*smux.Session).Close)
		w.Host("console").Clients(dst.Workload{Clients: 1, Interval: time.Second, Checks: dst.Returns | dst.Recovers}, app.Op("preview", preview)).Wait()
	})
}
