//go:build dst

package servers_test

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
	"github.com/dstkit/dst/simpostgres"
	"github.com/dstkit/dst/simredis"
)

// The client sends its first request before the server has accepted the connection. The server
// knows the client by the address of its NAT.
func TestEndSessionAtFirstRequest(t *testing.T) {
	sibling(t, "redis-server", "")
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "cache", simredis.Options{})
		h := w.Host("client")
		w.Net().NAT("nat", simnet.NAT{}, "client")
		w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(20 * time.Millisecond)})
		for _, network := range []string{"tcp4", "tcp6"} {
			w.At(h.BeforeRequest("BLPOP")).EndSession()
			h.Do(func() {
				c, err := net.Dial(network, "cache:6379")
				if err != nil {
					w.Fatalf("%v", err)
				}
				defer c.Close() //nolint:errcheck // only the read matters
				_, _ = fmt.Fprint(c, "*3\r\n$5\r\nBLPOP\r\n$1\r\nl\r\n$2\r\n60\r\n")
				if _, err := c.Read(make([]byte, 1)); err != io.EOF {
					w.Fatalf("%s: got %v, want EOF", network, err)
				}
			})
		}
	}, dst.Seeds(1))
}

func init() {
	child.Tests["ended session"] = func(t *testing.T) {
		psql := sibling(t, "postgres", "psql")
		dst.Run(t, func(w *dst.World) {
			db := simpostgres.Start(w, "db", simpostgres.Options{})
			w.At(db.AfterRequest("DO")).Later(time.Second).EndSession()
			w.Host("api").Do(func() {
				if dst.Command(psql, db.URL(), "-c", "SELECT 1", "-c", "DO 'BEGIN PERFORM pg_sleep(5); END'")() != nil {
					w.Fatalf("no result")
				}
			})
		}, dst.Seeds(1))
	}
}

func TestReportShowsEndedSession(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a database server many times")
	}
	sibling(t, "postgres", "")
	child.RunIn(t, t.TempDir(), "ended session", nil, "-dst.shrink=5m", "-test.timeout=10m").
		Has(t, "a connection from api to db:5432 was ended by the server", `"DO 'BEGIN PERFORM pg_sleep(5); END'" from api`, ` got "FATAL 57P01`)
}

// PostgreSQL only logs a failure to write its status to the lock file.
func TestReadyAfterFailedStatusUpdate(t *testing.T) {
	sibling(t, "postgres", "")
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{})
		const name = simpostgres.DataDir + "/postmaster.pid"
		db.Do(func() {
			data, err := os.ReadFile(name)
			if err != nil || !bytes.Contains(data, []byte("ready   ")) {
				w.Fatalf("the lock file holds %q: %v", data, err)
			}
			if err := os.WriteFile(name, bytes.Replace(data, []byte("ready   "), []byte("starting"), 1), 0o600); err != nil {
				w.Fatalf("%v", err)
			}
		})
		start := w.Elapsed()
		if db.WaitReady(); w.Elapsed()-start > 20*time.Second {
			w.Fatalf("WaitReady took %v", w.Elapsed()-start)
		}
	}, dst.Seeds(1))
}
