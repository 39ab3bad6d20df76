package protocol

import (
	"cmp"
	"fmt"
	"math"
	"regexp"

	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/event"
)

// The commands of a MySQL client.
const (
	comQuit           = 0x01
	comInitDB         = 0x02
	comQuery          = 0x03
	comFieldList      = 0x04
	comStatistics     = 0x09
	comProcessKill    = 0x0c
	comChangeUser     = 0x11
	comBinlogDump     = 0x12
	comPrepare        = 0x16
	comExecute        = 0x17
	comSendLongData   = 0x18
	comCloseStatement = 0x19
	comFetch          = 0x1c
	comBinlogDumpGTID = 0x1e
	comSemisyncAck    = 0xef
	comBulkExecute    = 0xfa
	myLatestStatement = math.MaxUint32 // MariaDB's ID for the statement that was prepared last
)

// myCommandNames has every known command.
var myCommandNames = map[byte]string{
	comQuit: "quit", comInitDB: "use", comQuery: "query", comFieldList: "list fields", 0x07: "refresh",
	0x08: "shutdown", comStatistics: "statistics", 0x0a: "list processes", comProcessKill: "kill", 0x0d: "debug",
	0x0e: "ping", comChangeUser: "change user", comBinlogDump: "dump binlog", 0x15: "register replica",
	comPrepare: "prepare", comExecute: "execute", comSendLongData: "parameter data",
	comCloseStatement: "close statement", 0x1a: "reset statement", 0x1b: "set option", comFetch: "fetch",
	comBinlogDumpGTID: "dump binlog", 0x1f: "reset connection", comSemisyncAck: "binlog acknowledgement",
	comBulkExecute: "execute",
}

// mySecretLabel matches what precedes a password in MySQL's dialect, beyond secretLabel.
var mySecretLabel = regexp.MustCompile("(?i)\\bSET\\s+PASSWORD\\s+|PASSWORD\\s*\\(|(passw|secret)\\w*`\\s*=\\s*")

// A myStatement is a query or a prepared statement.
type myStatement struct {
	sql        string
	source     string // neither redacted nor shortened
	public     bool   // it mentions no credential, so its values may be shown
	parameters int
	types      []myType        // of the parameters; a client need not repeat them
	columns    []myType        // MariaDB does not repeat them
	long       map[uint64]bool // the parameters that were sent ahead of the next execution
}

func newMyStatement(b []byte) *myStatement {
	sql := string(prefix(b, maxScan))
	shown := redact(cutAfter(mySecretLabel, sql))
	return &myStatement{sql: cmp.Or(oneLine(shown), "empty query"), source: sql, public: shown == sql && !sqlSecret.MatchString(sql)}
}

// A myRequest is a command that the server responds to.
type myRequest struct {
	*unit
	*myStatement
	binary bool // its rows are in the binary format
}

// takeCommands consumes the rest of a connection after the login.
func (m *myConn) takeCommands() {
	for {
		p := nextMyPacket(m.client)
		if len(p.Fields) == 0 || p.sequence != 0 || myCommandNames[p.Fields[0]] == "" {
			break
		}
		m.takeCommand(p)
	}
	m.takeNotices()
}

func (m *myConn) takeCommand(p myPacket) {
	command := byte(p.Number(1))
	u := m.client.take(p.size, MySQL, myCommandNames[command], nil)
	r := myRequest{unit: u, myStatement: new(myStatement)}
	u.awaits = true
	switch command {
	case comQuit, comSemisyncAck:
		u.awaits = false
	case comCloseStatement:
		u.awaits = false
		delete(m.statements, uint32(p.Number(4)))
	case comSendLongData:
		u.awaits = false
		m.statement(&p.Fields).long[p.Number(2)] = true
	case comQuery:
		if m.has(myQueryAttributes) {
			count, _ := myLength(&p.Fields), myLength(&p.Fields) // the second is the number of sets, always 1
			myParameters(&p.Fields, new(myStatement), count, true)
		}
		r.myStatement = newMyStatement(p.Fields)
		u.text, u.role, u.query = r.sql, event.Command, ParseQuery(r.source, nil)
		if u.query.First() == event.Kill {
			u.role = event.Cancellation
		}
		m.takeResults(r)
	case comPrepare:
		r.myStatement = newMyStatement(p.Fields)
		u.text += " " + r.sql
		m.takePrepared(r)
	case comExecute, comBulkExecute:
		r.myStatement, r.binary = m.statement(&p.Fields), true
		var shown string
		var values []event.Value
		if command == comExecute {
			if shown, values = m.readExecute(p.Fields, r.myStatement); !p.whole {
				shown, values = "", nil
			}
		}
		u.text, u.role, u.query = r.sql, event.Command, ParseQuery(r.source, values)
		if r.public {
			u.body = shown
		}
		m.takeResults(r)
	case comFetch:
		r.myStatement, r.binary = m.statement(&p.Fields), true
		u.text += " " + r.sql
		m.takeRows(nil, r)
	case comFieldList: // its definitions end as rows do
		m.takeRows(nil, r)
	case comStatistics:
		if p := m.response(); p.whole {
			m.server.take(p.size, MySQL, string(prefix(p.Fields, maxScan)), u)
		}
	case comChangeUser:
		u.text += " " + p.text()
		m.authenticate(u, 0)
	case comBinlogDump, comBinlogDumpGTID:
		m.takeBinlog(u)
	case comInitDB:
		u.text += " " + p.text()
		m.takeResults(r)
	case comProcessKill:
		u.role = event.Cancellation
		m.takeResults(r)
	default:
		m.takeResults(r)
	}
}

// statement reads the ID of a prepared statement.
func (m *myConn) statement(f *dbwire.Fields) *myStatement {
	id := uint32(f.Number(4))
	s := m.statements[id]
	if s == nil {
		s = &myStatement{sql: fmt.Sprint("execute statement ", id)}
	}
	if s.long == nil {
		s.long = map[uint64]bool{}
	}
	return s
}

// readExecute reads and formats the parameters of an execution.
func (m *myConn) readExecute(f dbwire.Fields, s *myStatement) (shown string, values []event.Value) {
	const hasCount = 0x08
	defer clear(s.long)
	flags, _ := f.Number(1), f.Number(4) // the second is the number of iterations, always 1
	count := s.parameters
	if m.has(myQueryAttributes) && (count > 0 || flags&hasCount != 0) {
		count = myLength(&f) // the attributes follow the parameters
	}
	return myParameters(&f, s, count, m.has(myQueryAttributes))
}
