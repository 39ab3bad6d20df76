package protocol

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"strings"

	"github.com/dstkit/dst/internal/base/dbwire"
)

// The types of each sender's messages.
var pgKinds = [...]string{client: "BESDPQHCXpFdcf", server: "DCZ12TnENItS3sRKAGHWdcvV"}

const (
	pgHeader      = 5
	pgSyncMessage = "S\x00\x00\x00\x04"
)

// A pgDialect labels version 3 of the PostgreSQL protocol.
type pgDialect struct {
	statements      map[string]Statement // the prepared ones, by name
	portal, bound   string               // the latest portal, and the label of its statement
	parsed, unbound string               // a statement that was just prepared, and its label
	previous        byte                 // the type of the client's latest message
	inBatch         bool                 // a request since the latest Sync has a label
	negotiating     bool                 // the server's next message is a single byte
}

// pgOpening names a message without a type, with which a client starts. It returns "" for others.
func pgOpening(b []byte) (text string, size int) {
	fields := pgFields(b)
	size, code := fields.number(4), fields.number(4)
	switch {
	case len(b) < 8 || size < 8 || size > maxPGStartup:
	case code == pgCancelRequest:
		return "CancelRequest", size
	case code == pgSSLRequest:
		return "SSLRequest", size
	case code == pgGSSRequest:
		return "GSSENCRequest", size
	case code>>8 == 3<<8:
		return "startup", size
	}
	return "", 0
}

func startsPostgres(w outgoing) bool {
	b := w.data
	if text, size := pgOpening(b); text != "" {
		return size == w.size && (text != "startup" || bytes.Contains(w.data, []byte("user\x00")))
	}
	switch {
	case len(b) <= pgHeader:
	case b[0] == 'Q':
		return isCommonStatement(b[pgHeader:]) && isFramedPG(client, w)
	case b[0] == 'P', b[0] == 'B':
		return isFramedPG(client, w) && hasPrefix(w.after(w.size-len(pgSyncMessage)), pgSyncMessage)
	}
	return false
}

func isFramedPG(from sender, w outgoing) bool {
	return w.isFramed(pgHeader, func(header []byte) int { return pgSize(from, header) })
}

// pgSize returns the size of a message, or malformed.
func pgSize(from sender, header []byte) int {
	size := binary.BigEndian.Uint32(header[1:])
	if size < 4 || size > 1<<30 || strings.IndexByte(pgKinds[from], header[0]) < 0 {
		return malformed
	}
	return 1 + int(size)
}

func (p *pgDialect) resumes(from sender, w outgoing) bool {
	if from == client {
		// Named statements are kept, since only the end of a large write can have been missed.
		*p = pgDialect{statements: p.statements}
		delete(p.statements, "")
		return isFramedPG(client, w) || startsPostgres(w)
	}
	negotiating := p.negotiating && w.size == 1
	p.negotiating = negotiating
	return negotiating || isFramedPG(server, w)
}

func (p *pgDialect) next(d *dialog, from sender, b []byte) int {
	switch {
	case from == server && p.negotiating:
		p.negotiating = false
		d.respond(true, "PostgreSQL message")
		return 1
	case len(b) < pgHeader, b[0] == 0 && len(b) < 8:
		return needMore
	case from == client && b[0] == 0:
		text, size := pgOpening(b)
		if text == "" {
			return malformed
		}
		d.request(text, true, true)
		p.negotiating, d.offersTLS = text != "startup", text == "SSLRequest"
		return size
	}
	size := pgSize(from, b)
	switch {
	case size == malformed:
	case from == client:
		need := min(size, pgHeader)
		switch b[0] {
		case 'B', 'E', 'C':
			need = min(size, 256) // two names, which have at most 63 significant bytes
		case 'Q', 'P':
			head, ok := statementHead(b, size)
			if !ok {
				return needMore
			}
			need = max(len(head), pgHeader)
		}
		if len(b) < need {
			return needMore
		}
		p.request(d, b[0], b[pgHeader:need])
		p.previous = b[0]
	case b[0] == 'A':
		d.own(server, "notification")
	case b[0] != 'D' || len(d.labels) == 0: // a further row changes nothing
		d.respond(b[0] == 'Z', "PostgreSQL message")
	}
	return size
}

// request labels a client's message. Those of the extended protocol share a response up to a Sync.
func (p *pgDialect) request(d *dialog, kind byte, fields []byte) {
	extended := func(text string) {
		d.request(text, true, false)
		p.inBatch = true
	}
	rest := dbwire.Fields(fields)
	name := rest.Text()
	var statement []byte
	if kind == 'B' {
		statement = rest.Text()
	}
	if p.unbound != "" && kind != 'D' {
		if kind != 'B' || string(statement) != p.parsed {
			extended(d.preparation(p.unbound))
		}
		p.unbound = ""
	}
	switch kind {
	case 'Q':
		d.request(d.execute(d.statement(fields)), true, true)
	case 'P':
		if p.statements == nil || len(p.statements) >= maxWaiting {
			p.statements = map[string]Statement{}
		}
		parsed := d.statement(rest)
		p.parsed, p.unbound, d.latest[client] = string(name), parsed.Label, Label{}
		// Whether a name that is in use gets the new text depends on the server's response.
		if old, used := p.statements[p.parsed]; used && p.parsed != "" && old.Label != p.unbound {
			parsed = Statement{}
		}
		p.statements[p.parsed] = parsed
	case 'B':
		p.portal, p.bound = string(name), d.execute(p.statements[string(statement)])
		extended(p.bound)
	case 'E':
		switch {
		case string(name) != p.portal || p.bound == "":
			extended(unknownStatement)
		case p.inBatch && (p.previous == 'B' || p.previous == 'D'):
			d.more(client)
		default:
			extended(p.bound)
		}
	case 'C':
		if hasPrefix(name, "S") {
			delete(p.statements, string(name[1:]))
		}
	case 'S', 'H':
		if p.previous == 'c' || p.previous == 'f' { // the server has ignored the Sync before the copy
			d.more(client)
			break
		}
		if !p.inBatch {
			extended(cmp.Or(pgMessageNames[p.previous], pgMessageNames[kind]))
		} else if len(d.labels) == 0 {
			d.more(client)
		}
		if n := len(d.waiting); kind == 'S' {
			if p.inBatch = false; n > 0 {
				d.waiting[n-1].last = true
			}
		}
	case 'p': // the response, up to ReadyForQuery, is no longer that to the startup message
		d.waiting = d.waiting[:0]
		d.request("credentials", true, true)
	case 'F':
		d.request("FunctionCall", true, true)
	case 'X':
		d.own(client, "Terminate")
	case 'd', 'c', 'f':
		d.more(client)
	}
}
