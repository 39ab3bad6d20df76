package protocol

import (
	"bytes"
	"cmp"

	"github.com/dstkit/dst/internal/fault/point"
)

// unknownStatement labels the execution of a statement whose text was not seen.
const unknownStatement = "execute statement"

const emptyQuery = "empty query"

// statementHead returns as much of the message of size bytes in b as its name may depend on. It
// does not end within a word.
func statementHead(b []byte, size int) (head []byte, ok bool) {
	if size <= maxScan {
		return prefix(b, size), size <= len(b)
	}
	head = prefix(b, maxScan)
	return head[:bytes.LastIndexAny(head, " \n(,")+1], maxScan <= len(b)
}

// appendStatement appends the verb and the first table of an SQL statement.
func appendStatement(dst, sql []byte) []byte {
	s := sqlScanner{rest: sql}
	for s.next() && s.token[0] == '(' {
	}
	if s.level = s.depth; s.is("WITH") {
		for s.nextAtLevel() && !s.is("SELECT") && !s.is("INSERT") && !s.is("UPDATE") && !s.is("DELETE") && !s.is("MERGE") {
		}
		if s.token == nil {
			return append(dst, "WITH"...)
		}
	}
	if s.token == nil {
		return append(dst, emptyQuery...)
	}
	if !s.isKeyword() {
		return append(dst, "query"...)
	}
	start := len(dst)
	dst = appendUpper(dst, s.token)
	switch string(dst[start:]) {
	case "SELECT", "DELETE":
		for distinct := false; s.nextAtLevel(); distinct = s.is("DISTINCT") {
			if s.is("FROM") && !distinct {
				return s.appendTable(dst, " FROM ")
			}
		}
	case "INSERT", "REPLACE", "MERGE":
		return s.appendTable(dst, " INTO ")
	case "UPDATE", "COPY", "TRUNCATE", "LOCK":
		return s.appendTable(dst, " ")
	case "CREATE", "ALTER", "DROP":
		for s.next() && (s.is("TEMPORARY") || s.is("TEMP") || s.is("UNLOGGED")) {
		}
		if s.is("TABLE") {
			return s.appendTable(append(dst, " TABLE"...), " ")
		}
	case "START", "PREPARE", "COMMIT", "ROLLBACK":
		if s.next() && (s.is("PREPARED") || s.is("TO") || s.is("TRANSACTION") && dst[start] != 'C' && dst[start] != 'R') {
			return appendUpper(append(dst, ' '), s.token)
		}
	}
	return dst
}

// An sqlScanner splits a statement of PostgreSQL or MySQL into tokens. It stops after the first byte
// of a literal or comment whose end depends on the dialect, so that no value is taken for a name.
type sqlScanner struct {
	rest, token  []byte // token is nil at the end
	depth, level int    // of parentheses: here, and at the verb
	cut          bool   // the scanner does not see the end of the text
}

// next advances to a word, a quoted text or another character, and reports whether there is one.
func (s *sqlScanner) next() bool {
	b := s.rest
	for len(b) > 0 && b[0] != 0 && b[0] != ';' {
		n := 1
		switch c := b[0]; {
		case isSpace(c):
			b = b[1:]
			continue
		case inIdentifier(c) && c != '$':
			n = span(b, inIdentifier)
		case hasPrefix(b, "--"), c == '#' && s.token == nil:
			_, b, _ = bytes.Cut(b, []byte("\n"))
			continue
		case hasPrefix(b, "/*"):
			comment, rest, _ := bytes.Cut(b[2:], []byte("*/"))
			if !hasPrefix(comment, "!") && !bytes.Contains(comment, []byte("/*")) {
				b = rest
				continue
			}
			b, s.cut = b[:n], true // MySQL executes the first kind, and PostgreSQL nests the second
		case c == '\'' || c == '"' || c == '`':
			if n = bytes.IndexByte(b[1:], c) + 2; n == 1 || b[n-2] == '\\' {
				n, b, s.cut = 1, b[:1], true
			}
		case c == '$' && span(b[1:], isDigit) == 0, c == '#' && !hasPrefix(b, "#>"):
			b, s.cut = b[:n], true
		case c == '(':
			s.depth++
		case c == ')':
			s.depth--
		}
		s.token, s.rest = b[:n], b[n:]
		return true
	}
	s.token, s.rest = nil, b
	return false
}

func inIdentifier(c byte) bool { return isWord(c) || c == '$' || c >= 0x80 }

// nextAtLevel is like next, but skips what is in parentheses.
func (s *sqlScanner) nextAtLevel() bool {
	for s.next() && s.depth > s.level {
	}
	return s.token != nil
}

func (s *sqlScanner) isKeyword() bool {
	return len(s.token) <= maxWord && span(s.token, isLetter) == len(s.token)
}

// is reports whether the token is a keyword, given in upper case.
func (s *sqlScanner) is(keyword string) bool {
	if len(s.token) != len(keyword) {
		return false
	}
	for i, c := range s.token {
		if c&^0x20 != keyword[i] {
			return false
		}
	}
	return true
}

// appendTable appends a separator and the table that is next, if one is, without its schema.
func (s *sqlScanner) appendTable(dst []byte, separator string) []byte {
	const maxTable = 64
	for s.next() && (s.is("INTO") || s.is("ONLY") || s.is("TABLE") || s.is("TABLES") || s.is("IGNORE") ||
		s.is("IF") || s.is("NOT") || s.is("EXISTS") || s.is("LOW_PRIORITY") || s.is("HIGH_PRIORITY") || s.is("DELAYED")) {
	}
	for hasPrefix(s.rest, ".") {
		s.rest = s.rest[1:]
		s.next()
	}
	name := s.token
	if len(name) > 1 && (name[0] == '"' || name[0] == '`') {
		name = name[1 : len(name)-1]
	}
	if len(name) == 0 || len(name) > maxTable || span(name, func(c byte) bool { return inIdentifier(c) || c == '-' }) < len(name) {
		return dst
	}
	return point.AppendMask(append(dst, separator...), name)
}

// A Statement is a text of SQL that a client sends.
type Statement struct {
	Label string // its verb and its first table
	SQL   string // its first few kilobytes, with [Namer.KeepSQL]
}

// statement names a statement.
func (d *dialog) statement(sql []byte) Statement {
	s := Statement{Label: d.intern(appendStatement(d.scratch[:0], sql))}
	if d.keepSQL {
		text, _, _ := bytes.Cut(sql, []byte{0})
		s.SQL = string(text)
	}
	return s
}

// execute notes that the current write executes s, which is zero if it is unknown, and returns its label.
func (d *dialog) execute(s Statement) string {
	if s.Label = cmp.Or(s.Label, unknownStatement); s.Label != emptyQuery { // drivers send that as a ping
		d.executed = append(d.executed, s)
	}
	return s.Label
}

// preparation returns the name of a request that prepares a statement.
func (d *dialog) preparation(statement string) string {
	return d.intern(append(append(d.scratch[:0], "PREPARE "...), statement...))
}

// isCommonStatement reports whether sql starts with a verb that other protocols are unlikely to have.
func isCommonStatement(sql []byte) bool {
	s := sqlScanner{rest: sql}
	return s.next() && (s.is("SELECT") || s.is("INSERT") || s.is("UPDATE") || s.is("DELETE") || s.is("WITH") ||
		s.is("BEGIN") || s.is("START") || s.is("COMMIT") || s.is("ROLLBACK"))
}
