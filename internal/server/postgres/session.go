// Package postgres has the client and the settings with which dst administers a PostgreSQL server.
package postgres

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/server"
)

// A Session is a trusted connection that uses the simple query protocol. Unlike psql, it sends a
// request exactly as given, and costs no boot of a program.
type Session struct {
	out io.Writer
	in  *bufio.Reader
}

// An Error is an ErrorResponse.
type Error struct {
	text     string
	Position int // in characters of the query, from 1; or 0
}

func (e *Error) Error() string { return e.text }

// Connect connects from the server's own host, and calls f there.
func Connect(h *dst.Host, e server.Endpoint, user, database string, f func(Session) error) error {
	return server.Connect(h, e, func(conn io.ReadWriter) error {
		c := Session{conn, bufio.NewReader(conn)}
		const version = "\x00\x03\x00\x00"
		err := c.request(nil, "", version+"user\x00"+user+"\x00database\x00"+database+"\x00client_encoding\x00UTF8\x00statement_timeout\x000\x00\x00")
		if err == nil {
			err = f(c)
			_ = c.send("X", "") // it only avoids a line in the server's log
		}
		return err
	})
}

// Query runs SQL, and returns the first column of the last row.
func (c Session) Query(sql string) (value string, err error) {
	err = c.Rows(sql, func(_ int, row []byte) {
		value = append(dbwire.PostgresRow(row), dbwire.Cell{})[0].Text
	})
	return value, err
}

// Rows runs SQL, and passes each DataRow message with the index of its statement, unless each is nil.
func (c Session) Rows(sql string, each func(result int, row []byte)) error {
	return c.request(each, "Q", sql+"\x00")
}

func (c Session) send(kind, body string) error {
	_, err := c.out.Write(append(binary.BigEndian.AppendUint32([]byte(kind), uint32(4+len(body))), body...))
	return err
}

// request sends a message, and reads until the server is ready or reports an error.
func (c Session) request(each func(result int, row []byte), kind, body string) (err error) {
	result := 0
	for err = c.send(kind, body); err == nil; {
		var header [5]byte
		if _, err = io.ReadFull(c.in, header[:]); err != nil {
			break
		}
		message := make([]byte, max(4, binary.BigEndian.Uint32(header[1:]))-4)
		if _, err = io.ReadFull(c.in, message); err != nil {
			break
		}
		switch header[0] {
		case 'Z': // ReadyForQuery
			return nil
		case 'E':
			return parseError(message)
		case 'R': // Authentication
			if !bytes.Equal(message, []byte{0, 0, 0, 0}) {
				err = fmt.Errorf("expected pg_hba.conf to trust %s, found a request for a password", server.AdminAddr)
			}
		case 'G': // CopyInResponse
			err = c.send("f", "there is no data\x00")
		case 'C': // CommandComplete
			result++
		case 'D':
			if each != nil {
				each(result, message)
			}
		}
	}
	return err
}

func parseError(message []byte) *Error {
	fields := map[byte]string{}
	for field := range bytes.SplitSeq(message, []byte{0}) {
		if len(field) > 0 {
			fields[field[0]] = string(field[1:])
		}
	}
	e := &Error{text: fmt.Sprintf("%s:  %s (SQLSTATE %s)", fields['S'], fields['M'], fields['C'])}
	if detail := fields['D']; detail != "" {
		e.text += ": " + detail
	}
	e.Position, _ = strconv.Atoi(fields['P']) // most errors have none
	return e
}

// Identifier quotes a name.
func Identifier(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// Literal quotes text for any value of standard_conforming_strings.
func Literal(text string) string {
	return "E'" + strings.NewReplacer(`\`, `\\`, `'`, `''`).Replace(text) + "'"
}
