package protocol

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// ParseQuery finds the statements in the SQL of PostgreSQL or MySQL. It does not check the syntax,
// and stops where an [sqlScanner] does.
func ParseQuery(sql string, parameters []event.Value) *event.Query {
	q := &event.Query{Text: sql, Parameters: parameters}
	p := sqlParser{sqlScanner: sqlScanner{rest: []byte(sql), cut: len(sql) >= maxScan}, parameters: parameters}
	for more := true; more; p.rest, more = bytes.CutPrefix(p.rest, []byte(";")) {
		nodes := p.nodes()
		if nodes.has("BEGIN") && (nodes[0].is("CREATE") || nodes.has("ATOMIC")) {
			q.Statements = append(q.Statements, event.Statement{})
			break // the semicolons that follow are in the body of a routine
		} else if len(nodes) > 0 {
			q.Statements = append(q.Statements, p.statement(nodes))
		}
	}
	return q
}

// An sqlNode is a token, a qualified name, or a group in parentheses.
type sqlNode struct {
	word      string // a keyword in upper case, or a symbol
	name      string // in lower case
	qualifier string // the name before its dot, or ""
	value     event.Value
	group     sqlNodes
}

func (n sqlNode) is(words ...string) bool { return slices.Contains(words, n.word) }

type sqlNodes []sqlNode

// at returns a node, or the zero node if there is none at i.
func (list sqlNodes) at(i int) sqlNode {
	if i < 0 || i >= len(list) {
		return sqlNode{}
	}
	return list[i]
}

// split returns the parts before, between and after some words.
func (list sqlNodes) split(words ...string) (parts []sqlNodes) {
	start := 0
	for i, n := range list {
		if n.is(words...) {
			parts, start = append(parts, list[start:i]), i+1
		}
	}
	return append(parts, list[start:])
}

func (list sqlNodes) has(words ...string) bool { return len(list.split(words...)) > 1 }

// mentions reports whether a name occurs in the list or in its groups.
func (list sqlNodes) mentions(name string) bool {
	return slices.ContainsFunc(list, func(n sqlNode) bool { return n.name == name || n.group.mentions(name) })
}

// An sqlParser finds the verbs and tables of a query.
type sqlParser struct {
	sqlScanner
	parameters []event.Value
	marks      int // the placeholders "?" so far
}

// nodes reads up to the end of the current group or statement.
func (p *sqlParser) nodes() (list sqlNodes) {
	for p.next() && p.token[0] != ')' {
		n, last := p.node(), len(list)-1
		if n.name != "" && last > 0 && list[last].is(".") {
			n.word, n.qualifier, list = "", list[last-1].name, list[:last-1]
		}
		list = append(list, n)
	}
	return list
}

// node converts the current token.
func (p *sqlParser) node() (n sqlNode) {
	text, parameter := string(p.token), 0
	switch c := text[0]; {
	case c == '(':
		n.word, n.group = text, p.nodes()
	case c == '"' || c == '`':
		n.name = strings.ToLower(strings.Trim(text, text[:1]))
	case c == '\'' && !strings.Contains(text, `\`), span(text, isDigit) == len(text): // backslashes depend on settings
		n.value = event.Value{Format: event.Textual, Text: strings.Trim(text, "'")}
	case c == '$' && p.next():
		parameter, _ = strconv.Atoi(string(p.token))
	case c == '?':
		p.marks++
		parameter = p.marks
	case inIdentifier(c):
		n.word, n.name = strings.ToUpper(text), strings.ToLower(text)
	default:
		n.word = text
	}
	if 0 < parameter && parameter <= len(p.parameters) {
		n.value = p.parameters[parameter-1]
	}
	return n
}

// sqlVerbs has the verbs by the words that start their statements.
var sqlVerbs = map[string]event.Verb{
	"SELECT": event.Select, "INSERT": event.Insert, "REPLACE": event.Insert, "LOAD": event.Insert,
	"UPDATE": event.Update, "DELETE": event.Delete, "MERGE": event.Merge,
	"BEGIN": event.Begin, "START": event.Begin, "COMMIT": event.Commit, "END": event.Commit,
	"ROLLBACK": event.Rollback, "ABORT": event.Rollback, "SAVEPOINT": event.Savepoint, "KILL": event.Kill,
}

func (p *sqlParser) statement(nodes sqlNodes) event.Statement {
	xa := nodes[0].is("XA")
	if xa {
		nodes = nodes[1:]
	}
	first, name := nodes.at(0), nodes.at(len(nodes)-1).name
	switch verb := sqlVerbs[first.word]; {
	case verb == "" && !first.is("WITH", "("), first.is("START") && !xa && !nodes.has("TRANSACTION"), first.is("END") && xa:
		return event.Statement{}
	case verb == event.Rollback && nodes.has("TO"):
		return event.Statement{Verb: event.RollbackTo, Savepoint: name}
	case verb == event.Savepoint:
		return event.Statement{Verb: verb, Savepoint: name}
	}
	return p.query(nodes)
}

// sqlClauses are the words that end a list of tables or conditions.
var sqlClauses = strings.Fields("UPDATE SET WHERE GROUP HAVING WINDOW ORDER LIMIT OFFSET FETCH FOR LOCK RETURNING UNION INTERSECT EXCEPT")

// query finds the verb and the tables of a statement, or of any group in it.
func (p *sqlParser) query(nodes sqlNodes) (s event.Statement) {
	var (
		own      []event.Access // outside of parentheses; a subquery or a function has no name
		expected bool           // a table comes next
		listing  bool           // a comma separates tables
	)
	for i, n := range nodes {
		inner, previous := p.query(n.group), nodes.at(i-1)
		s.Tables = append(s.Tables, inner.Tables...)
		switch {
		case s.Verb == "":
			if i == 0 && n.is("(") {
				s.Verb = inner.Verb
			} else if i == 0 || nodes[0].is("WITH") && previous.is("(") {
				s.Verb, expected, listing = sqlVerbs[n.word], n.is("INSERT", "REPLACE", "UPDATE", "MERGE"), n.is("UPDATE")
			}
		case n.is("FROM") && !previous.is("DISTINCT"), n.is("JOIN", "STRAIGHT_JOIN", "USING"), n.is(",") && listing:
			expected, listing = true, true
		case n.is("TABLE"):
			expected = true
		case n.is("INTO", "ONLY", "LATERAL", "IGNORE", "LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED"):
		case expected:
			a := event.Access{Verb: event.Select}
			if len(own) == 0 {
				a.Verb = s.Verb
			}
			if a.Verb != event.Select || !nodes.at(i+1).is("(") {
				a.Schema, a.Table = n.qualifier, n.name
			}
			own, expected = append(own, a), false
		case n.is(sqlClauses...):
			listing = false
		}
	}
	// In a join, a column may belong to any table. A column that an UPDATE mentions earlier may change.
	if parts := nodes.split("WHERE"); len(parts) == 2 && len(own) == 1 && s.Verb != event.Insert && !p.cut {
		own[0].Keys = slices.DeleteFunc(keys(parts[1]), func(k event.RowKey) bool { return s.Verb == event.Update && parts[0].mentions(k.Column) })
	}
	s.Tables = slices.DeleteFunc(append(own, s.Tables...), func(a event.Access) bool { return a.Table == "" })
	return s
}

// keys returns the keys among the conditions of a WHERE clause.
func keys(conditions sqlNodes) (list []event.RowKey) {
	if conditions.has("OR", "XOR", "|", "BETWEEN", "CASE", "SELECT") { // AND may not join what must all hold
		return nil
	}
	for _, c := range conditions.split(sqlClauses...)[0].split("AND") {
		if len(c) == 1 {
			list = append(list, keys(c[0].group)...)
		}
		if len(c) == 4 && c[0].name != "" && c[1].is("=") && c[2].is("ANY") && !c[3].group.has("|") {
			list = append(list, event.RowKey{Column: c[0].name, Values: pgElements(c[3].group.at(0).value)})
		}
		if cast := len(c) == 6 && c[3].is(":"); len(c) != 3 && !cast || c[0].name == "" || !c[1].is("=", "IN") {
			continue
		}
		key, values := event.RowKey{Column: c[0].name}, c[2:3]
		if c[2].is("(") {
			values = c[2].group
		}
		for _, v := range values.split(",") {
			if len(v) > 1 {
				v = nil // the value of an expression is unknown
			}
			key.Values = append(key.Values, v.at(0).value)
		}
		list = append(list, key)
	}
	return list
}
