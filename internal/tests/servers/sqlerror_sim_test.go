//go:build dst

package servers_test

import (
	"crypto/tls"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simpostgres"
)

// A session is a minimal client of PostgreSQL. The examples test the public drivers.
type session struct{ net.Conn }

func login(w *dst.World, encrypted bool) session {
	c, err := net.Dial("tcp", "db:5432")
	if err == nil && encrypted {
		_, _ = io.WriteString(c, "\x00\x00\x00\x08\x04\xd2\x16\x2f")
		_, err = c.Read(make([]byte, 1))
		c = tls.Client(c, &tls.Config{ServerName: "db"})
	}
	if err == nil {
		err = session{c}.exchange("", "\x00\x03\x00\x00user\x00postgres\x00\x00")
	}
	if err != nil {
		w.Fatalf("%v", err)
	}
	return session{c}
}

func (s session) exec(sql string) error { return s.exchange("Q", sql+"\x00") }

// exchange sends a message, and reads the response. An error of the server is just its code.
func (s session) exchange(kind, fields string) (result error) {
	if _, err := s.Write(append(binary.BigEndian.AppendUint32([]byte(kind), uint32(4+len(fields))), fields...)); err != nil {
		return err
	}
	for header := make([]byte, 5); header[0] != 'Z'; {
		if _, err := io.ReadFull(s, header); err != nil {
			return err
		}
		body := make([]byte, binary.BigEndian.Uint32(header[1:])-4)
		if _, err := io.ReadFull(s, body); err != nil {
			return err
		}
		if _, code, _ := strings.Cut(string(body), "\x00C"); header[0] == 'E' {
			result = errors.New(code[:5])
		}
	}
	return result
}

func TestSQLErrorOfInstalledClient(t *testing.T) {
	psql := sibling(t, "postgres", "psql")
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{})
		w.At(w.Host("client").BeforeRequest("SELECT")).SQLError(dst.SQLDeadlock)
		expect(w, "40P01", psql, db.URL(), "-c", "SELECT 1", "-c", `\echo :LAST_ERROR_SQLSTATE`)
	}, dst.Seeds(1))
}

func init() {
	child.Tests["SQL error over TLS"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			simpostgres.Start(w, "db", simpostgres.Options{Settings: map[string]string{"ssl": "on"}})
			w.At(w.Host("app").BeforeRequest("SELECT")).SQLError(dst.SQLTimeout)
			w.Host("app").Do(func() {
				if err := login(w, true).exec("SELECT 1"); err != nil {
					w.Fatalf("%v", err)
				}
			})
		}, dst.Seeds(1))
	}
}

func TestSQLErrorOverTLS(t *testing.T) {
	sibling(t, "postgres", "")
	child.RunIn(t, t.TempDir(), "SQL error over TLS", nil).
		Has(t, `SQLError at the point before app sends request "SELECT" needs a connection without TLS`)
}
