//go:build dst

package workload

import (
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/go-sql-driver/mysql"
)

// TestInserts checks that a statement which the client issues once runs at most once.
func TestInserts(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var committed sync.Map // outlives the server's process, as a table does
		execute := func(statement string) {
			if _, repeated := committed.LoadOrStore(statement, true); repeated {
				w.Fatalf("%q was executed twice", statement)
			}
			time.Sleep(time.Millisecond)
		}
		var lastID atomic.Int64
		var succeeded atomic.Bool
		w.Host("server", func() error { return serve(execute) })
		w.Host("client", func() error {
			config := mysql.Config{
				User: "app", Net: "tcp", Addr: "server:3306", Collation: "utf8_general_ci",
				AllowNativePasswords: true, MaxAllowedPacket: 1 << 20,
				Timeout: time.Second, ReadTimeout: time.Second, WriteTimeout: time.Second,
			}
			db, err := sql.Open("mysql", config.FormatDSN())
			if err != nil {
				return err
			}
			for {
				time.Sleep(100 * time.Millisecond)
				if _, err := db.Exec(fmt.Sprintf("INSERT INTO orders VALUES (%d)", lastID.Add(1))); err == nil {
					succeeded.Store(true)
				}
			}
		})
		w.Chaos(dst.Chaos{}).Wait()
		succeeded.Store(false)
		w.Eventually("the client recovers", 3*time.Minute, func() error {
			if !succeeded.Load() {
				return errors.New("no insert succeeded")
			}
			return nil
		})
	})
}

func serve(execute func(statement string)) error {
	listener, err := net.Listen("tcp", ":3306")
	if err != nil {
		return err
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go session(conn, execute)
	}
}

// session speaks enough of the MySQL protocol to accept any login and acknowledge statements.
func session(conn net.Conn, execute func(statement string)) {
	const (
		greeting = "\x0a5.7.0\x00\x01\x00\x00\x00" + // protocol, version, connection ID
			"saltsalt\x00\x00\x82" + // salt, capabilities
			"\x21\x02\x00\x08\x00\x15" + // collation, status, more capabilities, salt length
			"\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00" + // reserved
			"saltsaltsalt\x00mysql_native_password\x00"
		ok       = "\x00\x01\x00\x02\x00\x00\x00"
		comQuery = 3
	)
	defer conn.Close()
	send := func(sequence byte, payload string) {
		conn.Write(append([]byte{byte(len(payload)), 0, 0, sequence}, payload...))
	}
	send(0, greeting)
	for {
		var header [4]byte
		if _, err := io.ReadFull(conn, header[:]); err != nil {
			return
		}
		payload, sequence := make([]byte, header[0]), header[3] // all packets here are short
		if _, err := io.ReadFull(conn, payload); err != nil {
			return
		}
		if sequence == 0 {
			if payload[0] != comQuery {
				return
			}
			execute(string(payload[1:]))
		}
		send(sequence+1, ok)
	}
}
