// Package mysql finds, initializes and administers a MariaDB or MySQL server.
package mysql

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/server"
)

// Socket is the server's socket file.
const Socket = "/run/mysqld/mysqld.sock"

// A Session is a connection as root@localhost, which has no password, through the server's socket
// file. Unlike the command-line client, it costs no process and sends each request unchanged.
type Session struct {
	conn     io.Writer
	in       *bufio.Reader
	sequence byte
	Last     map[string]string // the last row that the latest request returned, by column
	result   int               // the index of the result that is being read

	eachRow func(result int, row []byte) // if not nil, gets each row in place of Last
}

const (
	okPacket    = 0x00
	eofPacket   = 0xfe
	errorPacket = 0xff
)

// Connect connects from the server's own host, and calls f there.
func Connect(h *dst.Host, f func(*Session) error) error {
	return server.Connect(h, server.Endpoint{File: Socket}, func(conn io.ReadWriter) error { return withSession(conn, f) })
}

// withSession logs in, calls f and logs out.
func withSession(conn io.ReadWriter, f func(*Session) error) error {
	const (
		transactions, multiStatements, multiResults = 1 << 13, 1 << 16, 1 << 17

		utf8mb4, quit = 45, 0x01
	)
	s := &Session{conn: conn, in: bufio.NewReader(conn)}
	login := binary.LittleEndian.AppendUint32(nil, dbwire.Protocol41|dbwire.SecureConnection|dbwire.PluginAuth|transactions|multiStatements|multiResults)
	login = append(append(login, 0, 0, 0, 0, utf8mb4), make([]byte, 23)...)
	login = append(login, "root\x00\x00mysql_native_password\x00"...)
	// The first packet is the handshake. Any plugin that follows takes an empty packet for no password.
	for {
		p, err := s.read()
		if err != nil {
			return err
		}
		if p[0] == okPacket {
			break
		}
		if err := s.write(login); err != nil {
			return err
		}
		login = nil
	}
	err := f(s)
	s.sequence = 0
	_ = s.write([]byte{quit}) // without it, the server only logs a warning
	return err
}

func (s *Session) write(payload []byte) error {
	for {
		n := min(len(payload), dbwire.MySQLMaxPayload)
		if _, err := s.conn.Write(dbwire.MySQLPacket(s.sequence, payload[:n])); err != nil {
			return err
		}
		if s.sequence, payload = s.sequence+1, payload[n:]; n < dbwire.MySQLMaxPayload {
			return nil
		}
	}
}

// read returns the next payload, which is not empty. It turns an ERR packet into an error.
func (s *Session) read() (payload []byte, err error) {
	for n := dbwire.MySQLMaxPayload; n == dbwire.MySQLMaxPayload; {
		header := make(dbwire.Fields, dbwire.MySQLHeader)
		if _, err := io.ReadFull(s.in, header); err != nil {
			return nil, fmt.Errorf("reading the server's response: %w", err)
		}
		n, s.sequence = header.Header()
		s.sequence++
		payload = append(payload, make([]byte, n)...)
		if _, err := io.ReadFull(s.in, payload[len(payload)-n:]); err != nil {
			return nil, fmt.Errorf("reading the server's response: %w", err)
		}
	}
	switch {
	case len(payload) == 0:
		return nil, errors.New("expected a response, found an empty packet")
	case payload[0] == errorPacket && len(payload) > 3:
		message := string(payload[3:])
		if message[0] == '#' { // an SQLSTATE
			message = message[min(6, len(message)):]
		}
		return nil, fmt.Errorf("ERROR %d: %s", binary.LittleEndian.Uint16(payload[1:]), message)
	}
	return payload, nil
}

// Exec sends each query as a request, and stops at the first error.
func (s *Session) Exec(queries ...string) error {
	const query, moreResults = "\x03", 0x08
	for _, text := range queries {
		s.sequence, s.Last, s.result = 0, nil, 0
		if err := s.write([]byte(query + text)); err != nil {
			return err
		}
		for status := byte(moreResults); status&moreResults != 0; s.result++ {
			var err error
			if status, err = s.readResult(); err != nil {
				return err
			}
		}
	}
	return nil
}

// Rows runs SQL, and passes each row with the index of its statement, unless each is nil.
func (s *Session) Rows(sql string, each func(result int, row []byte)) error {
	s.eachRow = each
	defer func() { s.eachRow = nil }()
	return s.Exec(sql)
}

// readResult returns the low byte of the status flags after a result.
func (s *Session) readResult() (status byte, err error) {
	p, err := s.read()
	if err != nil {
		return 0, err
	}
	if f := dbwire.Fields(p[1:]); p[0] == okPacket {
		f.Variable() // affected rows
		f.Variable() // insert ID
		return byte(f.Number(1)), nil
	}
	var columns []string
	_, err = s.readUntilEOF(func(f dbwire.Fields) {
		for range 4 { // catalog, database, alias and name of the table
			f.Counted()
		}
		columns = append(columns, string(f.Counted()))
	})
	if err != nil {
		return 0, err
	}
	return s.readUntilEOF(func(f dbwire.Fields) {
		if s.eachRow != nil {
			s.eachRow(s.result, f)
			return
		}
		s.Last = map[string]string{}
		for _, name := range columns {
			s.Last[name] = string(f.Counted())
		}
	})
}

func (s *Session) readUntilEOF(each func(dbwire.Fields)) (status byte, err error) {
	for {
		p, err := s.read()
		if err != nil {
			return 0, err
		}
		if p[0] == eofPacket && len(p) == 5 {
			return p[3], nil
		}
		each(p)
	}
}

// Literal quotes a string for a session with the sql_mode NO_BACKSLASH_ESCAPES.
func Literal(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// Identifier quotes a name.
func Identifier(s string) string { return "`" + strings.ReplaceAll(s, "`", "``") + "`" }
