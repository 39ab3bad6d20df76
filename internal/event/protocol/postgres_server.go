package protocol

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// pgResponseNames names a response by its first message, until a result replaces the name.
var pgResponseNames = map[byte]string{
	'1': "ParseComplete", '2': "BindComplete", '3': "CloseComplete", 'c': "CopyDone", 'd': "CopyData",
	'D': "rows", 'G': "CopyInResponse", 'H': "CopyOutResponse", 'I': "EmptyQueryResponse",
	'K': "BackendKeyData", 'n': "NoData", 'R': "authentication request", 's': "PortalSuspended",
	'S': "ParameterStatus", 't': "ParameterDescription", 'T': "RowDescription",
	'v': "NegotiateProtocolVersion", 'V': "FunctionCallResponse", 'W': "CopyBothResponse",
	'Z': "ReadyForQuery",
}

// pgStates has the statuses of ReadyForQuery.
var pgStates = map[byte]event.TransactionState{'I': event.Idle, 'T': event.InTransaction, 'E': event.Doomed}

// Authentication messages that the client does not respond to.
const (
	pgAuthOK    = 0
	pgSASLFinal = 12
)

// takePGResponses consumes what a server sends. A unit reaches up to the result of one statement
// and includes a ReadyForQuery that follows.
func takePGResponses(s *stream, batches []pgBatch) {
	// A concluded batch awaits nothing: after an error, the server skips its other requests.
	defer func() {
		for _, batch := range batches {
			for _, request := range batch.requests {
				request.awaits = !batch.unsure
			}
		}
	}()
	var u *unit       // the latest unit, if more messages may join it
	var found *unit   // the latest request that has found rows
	finished := false // u has its result
	results := 0      // in the current batch
	for {
		kind, fields, size := parsePG(server, s.rest())
		switch kind {
		case 0:
			return
		case 'A':
			fields.number(4) // the process ID
			s.take(size, Postgres, "notification "+fields.text(), nil).body = Printable([]byte(fields.text()))
			continue
		case 'N':
			s.take(size, Postgres, pgError(fields), nil)
			continue
		}
		var request pgRequest
		if len(batches) > 0 && len(batches[0].requests) > 0 && !batches[0].unsure {
			// A query may have several statements, and a commit may fail after the last one.
			request = batches[0].requests[min(results, len(batches[0].requests)-1)]
		}
		if finished && kind != 'Z' && kind != 'S' {
			u, finished = nil, false
		}
		u = s.join(u, size, Postgres, pgResponseNames[kind], request.unit)
		result := ""
		switch kind {
		case 'R':
			if code := fields.number(4); code == pgAuthOK || code == pgSASLFinal {
				u.text = "authenticated"
			} else {
				result = pgResponseNames[kind]
			}
		case 'D':
			if u.text = pgResponseNames[kind]; u.body == "" && request.public {
				u.body, _ = fields.values(request.results)
			}
		case 'C':
			result = cmp.Or(fields.text(), "CommandComplete")
			// The tag of a statement that handles rows ends with their number.
			if rows, _ := strconv.Atoi(result[strings.LastIndexByte(result, ' ')+1:]); rows > 0 {
				found = request.unit
			}
			u.session = &event.Session{Autocommit: true, NoRows: found != request.unit}
		case 'E':
			result, u.role = pgError(fields), event.Rejection
		case 'I', 's':
			result = pgResponseNames[kind]
		case 'G', 'W':
			u.text = pgResponseNames[kind]
			u = nil // it is the client's turn
		case 'd':
			u.text = pgResponseNames[kind]
		case 'Z':
			u.session = cmp.Or(u.session, &event.Session{Autocommit: true})
			u.session.Transaction = pgStates[byte(fields.number(1))]
			u, finished, results, batches = nil, false, 0, batches[min(1, len(batches)):]
		}
		if result != "" {
			u.text, finished = result, true
			if kind != 'E' { // after an error, the server skips the rest of the batch
				results++
			}
		}
	}
}

// pgError names an error or a notice by its severity, SQLSTATE code and message.
func pgError(fields pgFields) string {
	values := pgErrorFields(fields)
	return redact(strings.Join([]string{cmp.Or(values['V'], values['S']), values['C'], values['M']}, " "))
}

// pgErrorFields returns the fields of an error or a notice by their types.
func pgErrorFields(fields pgFields) map[byte]string {
	values := map[byte]string{}
	for field := fields.text(); field != ""; field = fields.text() {
		values[field[0]] = field[1:]
	}
	return values
}
