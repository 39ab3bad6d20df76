//go:build dst

package sweeps

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
)

// A release wrote the files in testdata/v7-v8 from these tests, so their runs must not be changed.
// Each has a planted bug, unless FIXED is set.
func init() {
	child.Tests["released-steps"] = func(t *testing.T) {
		run := func(name string, body func(*dst.World)) {
			t.Run(name, func(t *testing.T) { dst.Run(t, body, dst.Seeds(1)) })
		}
		run("timeout", func(w *dst.World) { ignoreSQLError(w, dst.SQLTimeout) })
		run("deadlock", func(w *dst.World) { ignoreSQLError(w, dst.SQLDeadlock) })
		run("drop", func(w *dst.World) { trustDatagrams(w, dst.Loss) })
		run("duplicate", func(w *dst.World) { trustDatagrams(w, dst.Duplication) })
		run("late", func(w *dst.World) { trustDatagrams(w, dst.Reordering) })
	}
}

// trustDatagrams fails unless each entry of a log arrives once, and in order. The fix sends each
// entry twice, and the replica sorts them and drops the copies.
func trustDatagrams(w *dst.World, kinds dst.Kinds) {
	fixed := os.Getenv("FIXED") != ""
	w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(time.Millisecond)})
	var mu sync.Mutex
	var replicated []string
	replica := w.Host("replica", func() error {
		c, err := net.ListenPacket("udp", ":7")
		if err != nil {
			return err
		}
		buf := make([]byte, 16)
		for {
			n, _, err := c.ReadFrom(buf)
			if err != nil {
				return err
			}
			mu.Lock()
			replicated = append(replicated, string(buf[:n]))
			mu.Unlock()
		}
	})
	replica.WaitUDP(7)
	primary := w.Host("primary")
	faults := w.Chaos(dst.Chaos{Kinds: kinds, Until: time.Second})
	entries := []string{"append 1", "append 2", "append 3", "append 4", "append 5"}
	primary.Do(func() {
		c, err := net.Dial("udp", replica.Addr().String()+":7")
		if err != nil {
			w.Fatalf("%v", err)
		}
		for _, entry := range entries {
			fmt.Fprint(c, entry)
			if fixed {
				fmt.Fprint(c, entry)
			}
			time.Sleep(10 * time.Millisecond)
		}
	})
	faults.Wait()
	time.Sleep(time.Minute)

	mu.Lock()
	defer mu.Unlock()
	if fixed {
		slices.Sort(replicated)
		replicated = slices.Compact(replicated)
	}
	if !slices.Equal(replicated, entries) {
		w.Failf("the replica has another log")
	}
}

// ignoreSQLError fails if an INSERT fails. The fix retries it. The database is written in Go, because
// a failure with an installed server is saved as version 9.
func ignoreSQLError(w *dst.World, sqlError dst.SQLError) {
	const (
		orders = 5
		insert = "INSERT INTO orders VALUES (1)\x00"
	)
	fixed := os.Getenv("FIXED") != ""
	var rows atomic.Int64
	w.Host("db", func() error { return countInserts(&rows) }).WaitTCP(5432)
	app := w.Host("app")
	faults := w.Chaos(dst.Chaos{Clients: []string{"app"}, Kinds: dst.Stalls, SQLErrors: []dst.SQLError{sqlError}, Until: time.Second})
	app.Do(func() {
		c, err := net.Dial("tcp", "db:5432")
		if err != nil {
			w.Fatalf("%v", err)
		}
		if err := pgExchange(c, "", "\x00\x03\x00\x00user\x00postgres\x00\x00"); err != nil {
			w.Fatalf("%v", err)
		}
		for range orders {
			time.Sleep(100 * time.Millisecond)
			err := pgExchange(c, "Q", insert)
			for fixed && errors.Is(err, errStatement) {
				err = pgExchange(c, "Q", insert)
			}
		}
	})
	faults.Wait()
	if rows.Load() != orders {
		w.Failf("an order is lost")
	}
}

// countInserts speaks enough of PostgreSQL's protocol to accept a login and INSERT statements.
func countInserts(rows *atomic.Int64) error {
	l, err := net.Listen("tcp", ":5432")
	if err != nil {
		return err
	}
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go servePG(c, rows)
	}
}

func servePG(c net.Conn, rows *atomic.Int64) {
	defer func() { _ = c.Close() }()
	if _, err := pgReadBody(c); err != nil {
		return
	}
	ready := pgMessage("Z", "I")
	fmt.Fprint(c, pgMessage("R", "\x00\x00\x00\x00")+ready)
	for {
		_, query, err := pgRead(c)
		if err != nil {
			return
		}
		response := pgMessage("E", "SERROR\x00C42601\x00Msyntax error\x00\x00")
		if strings.HasPrefix(query, "INSERT") {
			rows.Add(1)
			response = pgMessage("C", "INSERT 0 1\x00")
		}
		fmt.Fprint(c, response+ready)
	}
}

var errStatement = errors.New("the statement failed")

// pgExchange sends a message, and reads until the server is ready for the next one.
func pgExchange(c net.Conn, kind, body string) error {
	if _, err := io.WriteString(c, pgMessage(kind, body)); err != nil {
		return err
	}
	var result error
	for {
		kind, _, err := pgRead(c)
		switch {
		case err != nil:
			return err
		case kind == 'E':
			result = errStatement
		case kind == 'Z':
			return result
		}
	}
}

// pgMessage encodes a message. The first message of a client has no kind.
func pgMessage(kind, body string) string {
	return string(binary.BigEndian.AppendUint32([]byte(kind), uint32(4+len(body)))) + body
}

func pgRead(r io.Reader) (kind byte, body string, err error) {
	if err := binary.Read(r, binary.BigEndian, &kind); err != nil {
		return 0, "", err
	}
	body, err = pgReadBody(r)
	return kind, body, err
}

func pgReadBody(r io.Reader) (string, error) {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return "", err
	}
	body := make([]byte, size-4)
	_, err := io.ReadFull(r, body)
	return string(body), err
}
