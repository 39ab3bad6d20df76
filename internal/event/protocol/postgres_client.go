package protocol

import (
	"cmp"
	"regexp"

	"github.com/dstkit/dst/internal/event"
)

var sqlSecret = regexp.MustCompile(`(?i)passw|secret|token|crypt`)

// A pgStatement is a query, a prepared statement or a portal.
type pgStatement struct {
	sql        string
	public     bool // it mentions no credential, so its values may be shown
	parameters string
	results    pgFormats
	source     string // neither redacted nor shortened
	values     []event.Value
}

func newPGStatement(sql string) pgStatement {
	return pgStatement{sql: cmp.Or(oneLine(redact(sql)), "empty query"), public: !sqlSecret.MatchString(sql), source: sql}
}

// A pgRequest is a unit that the server responds to.
type pgRequest struct {
	*unit
	pgStatement
}

// A pgBatch is the requests that one ReadyForQuery message concludes.
type pgBatch struct {
	requests []pgRequest
	extended bool // it ends with Sync
	unsure   bool // responses cannot be paired by position
}

// A pgClient decodes the messages of a client. In the extended protocol, a unit reaches up to an
// Execute message and includes a Sync or Flush that follows.
type pgClient struct {
	*stream
	statements, portals map[string]pgStatement
	batches             []pgBatch // the last one is still open
	current             *unit     // the latest unit, if more messages may join it
	executed            bool      // current has its Execute message
}

// takePGRequests consumes what a client sends after its startup message.
func takePGRequests(s *stream, startup *unit) []pgBatch {
	c := pgClient{
		stream: s, statements: map[string]pgStatement{}, portals: map[string]pgStatement{},
		batches: []pgBatch{{requests: []pgRequest{{unit: startup}}}, {}},
	}
	var copying *unit
	pairable := 0 // if positive, only this many batches can be paired
	for {
		kind, fields, size := parsePG(client, s.rest())
		switch kind {
		case 0:
			return c.batches[:cmp.Or(pairable, len(c.batches))]
		case 'p':
			u := s.take(size, Postgres, "credentials "+hidden, nil)
			c.batches[0].requests = append(c.batches[0].requests, pgRequest{unit: u})
		case 'Q':
			c.takeSimple(size, newPGStatement(fields.text()))
		case 'F':
			c.takeSimple(size, pgStatement{sql: "FunctionCall"})
		case 'X':
			s.take(size, Postgres, "Terminate", nil)
		case 'd':
			copying = s.join(copying, size, Postgres, "CopyData", nil)
		case 'c', 'f':
			if kind == 'c' {
				s.join(copying, size, Postgres, "CopyDone", nil)
			} else {
				s.take(size, Postgres, "CopyFail "+fields.text(), nil)
			}
			copying = nil
			// A server ignores Sync during COPY, so the count of ReadyForQuery is unknown.
			if closed := len(c.batches) - 1; c.batches[closed-1].extended {
				pairable = cmp.Or(pairable, closed)
			}
		default:
			c.takeExtended(kind, fields, size)
		}
	}
}

func (c *pgClient) takeSimple(size int, statement pgStatement) {
	batch := &c.batches[len(c.batches)-1]
	batch.unsure = len(batch.requests) > 0
	u := c.take(size, Postgres, statement.sql, nil)
	u.role, u.query = event.Command, ParseQuery(statement.source, nil)
	batch.requests = append(batch.requests, pgRequest{u, statement})
	c.batches, c.current = append(c.batches, pgBatch{}), nil
}

func (c *pgClient) takeExtended(kind byte, fields pgFields, size int) {
	batch := &c.batches[len(c.batches)-1]
	if c.current == nil || c.executed && (kind != 'S' && kind != 'H' || !c.follows(c.current)) {
		batch.unsure = batch.unsure || len(batch.requests) > 0 && !c.executed
		c.current, c.executed = c.take(size, Postgres, pgMessageNames[kind], nil), false
		batch.requests = append(batch.requests, pgRequest{unit: c.current})
	} else {
		c.extend(c.current, size)
	}
	switch u := c.current; kind {
	case 'P':
		name, statement := fields.text(), newPGStatement(fields.text())
		if u.text != "" {
			u.text += "; "
		}
		u.text = oneLine(u.text + "prepare " + statement.sql)
		// Whether a name that is in use gets the new text depends on the server's response.
		if old, used := c.statements[name]; used && name != "" && old.sql != statement.sql {
			statement = pgStatement{}
		}
		c.statements[name] = statement
	case 'B':
		portal, name := fields.text(), fields.text()
		statement := c.statements[name]
		statement.sql = cmp.Or(statement.sql, "execute statement "+name)
		statement.parameters, statement.values = fields.values(fields.formats())
		statement.results = fields.formats()
		c.portals[portal] = statement
	case 'E':
		name := fields.text()
		portal := c.portals[name]
		u.text, u.role, c.executed = cmp.Or(portal.sql, "execute portal "+name), event.Command, true
		if u.query = ParseQuery(portal.source, portal.values); portal.public {
			u.body = portal.parameters
		}
		batch.requests[len(batch.requests)-1].pgStatement = portal
	case 'C':
		if fields.number(1) == 'S' {
			delete(c.statements, fields.text())
		} else {
			delete(c.portals, fields.text())
		}
	case 'H':
		c.current = nil
	case 'S':
		batch.extended = true
		c.batches, c.current = append(c.batches, pgBatch{}), nil
	}
}

// pgMessageNames names a unit of the extended protocol that has no statement.
var pgMessageNames = map[byte]string{'B': "Bind", 'D': "Describe", 'C': "Close", 'H': "Flush", 'S': "Sync"}
