package migration

import (
	"slices"
	"strings"
)

// scanned describes SQL text.
type scanned struct {
	statements []Query

	needsClient          bool // it has commands of the client, or data for COPY
	controlsTransactions bool // it has BEGIN or COMMIT, or connects again
	needsTransaction     bool // a statement fails or does nothing outside of a transaction
	refusesTransaction   bool // a statement fails in a transaction
	addsEnumValue        bool // which later statements cannot use before a commit
}

// prefersAutocommit reports whether the text is likely to work only one statement at a time.
func (s *scanned) prefersAutocommit() bool {
	return s.refusesTransaction || s.addsEnumValue && !s.needsTransaction
}

// scan splits text into statements. For MySQL it does not: the server runs the statements of a
// request independently, and only its parser knows where a compound statement ends.
func (d Dialect) scan(q Query) scanned {
	if d == PostgreSQL {
		return scanPostgreSQL(q)
	}
	var s scanned
	if !blank(q.Text) {
		s.statements = []Query{q}
	}
	for line := range strings.Lines(q.Text) {
		// A column may have this name too.
		words := strings.Fields(line)
		s.needsClient = s.needsClient || len(words) == 2 && strings.EqualFold(words[0], "delimiter") && !isWordStart(words[1][0])
	}
	return s
}

func scanPostgreSQL(q Query) (s scanned) {
	var (
		text          = q.Text
		start         = -1     // of the current statement
		words         []string // its unquoted words outside of parentheses, in upper case
		parens, block int      // depth of parentheses, and of BEGIN ATOMIC and CASE
		line, counted = q.Line, 0
	)
	finish := func(end int) {
		line, counted = line+strings.Count(text[counted:start], "\n"), start
		s.statements = append(s.statements, Query{line, text[start:end]})
		s.classify(words)
	}
	for i := 0; i < len(text); {
		kind, n := token(text[i:])
		if start < 0 && kind != space && kind != clientCommand {
			start = i
		}
		t := text[i : i+n]
		i += n
		switch {
		case kind == clientCommand:
			s.needsClient = true
			s.controlsTransactions = s.controlsTransactions || strings.HasPrefix(t, `\c `) || strings.HasPrefix(t, `\connect`) || strings.HasPrefix(t, `\gexec`)
		case kind == word && parens == 0:
			words = append(words, strings.ToUpper(t))
			switch last := words[len(words)-1]; {
			case last == "ATOMIC" && has(words, "BEGIN", "ATOMIC"), last == "CASE" && block > 0:
				block++
			case last == "END" && block > 0:
				block--
			}
		case t == "(":
			parens++
		case t == ")":
			parens = max(0, parens-1)
		case t == ";" && parens == 0 && block == 0:
			finish(i)
			if len(words) > 0 && words[0] == "COPY" && has(words, "FROM", "STDIN") {
				s.needsClient = true
				i += through(text[i:], "\n\\.")
			}
			start, words = -1, words[:0]
		}
	}
	if start >= 0 {
		finish(len(text))
	}
	return s
}

// classify notes how a statement relates to transactions.
func (s *scanned) classify(words []string) {
	head := strings.Join(words[:min(len(words), 4)], " ") + " "
	begins := func(prefixes ...string) bool {
		return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(head, p+" ") })
	}
	switch {
	case begins("BEGIN", "START TRANSACTION", "COMMIT", "END", "ROLLBACK", "ABORT") && !has(words, "TO"):
		s.controlsTransactions = true
	case begins("SET LOCAL", "SET CONSTRAINTS", "SET TRANSACTION", "LOCK", "SAVEPOINT", "DECLARE"), has(words, "ON", "COMMIT"):
		s.needsTransaction = true
	case begins("VACUUM", "DISCARD ALL", "ALTER SYSTEM", "REINDEX SCHEMA", "REINDEX DATABASE", "REINDEX SYSTEM",
		"CREATE DATABASE", "DROP DATABASE", "CREATE TABLESPACE", "DROP TABLESPACE", "CREATE SUBSCRIPTION", "DROP SUBSCRIPTION"),
		has(words, "CONCURRENTLY") && !begins("REFRESH"):
		s.refusesTransaction = true
	case begins("ALTER TYPE") && has(words, "ADD", "VALUE"):
		s.addsEnumValue = true
	}
}

// has reports whether words contains a phrase.
func has(words []string, phrase ...string) bool {
	for i := range len(words) - len(phrase) + 1 {
		if slices.Equal(words[i:i+len(phrase)], phrase) {
			return true
		}
	}
	return false
}

type tokenKind int

const (
	space tokenKind = iota // or a comment
	word
	clientCommand
	other
)

// token returns the kind and the length of the PostgreSQL token that text starts with. An unterminated
// token extends to the end, and is left for the server to report.
func token(text string) (tokenKind, int) {
	switch c := text[0]; {
	case c <= ' ':
		return space, 1
	case strings.HasPrefix(text, "--"):
		return space, through(text, "\n")
	case strings.HasPrefix(text, "/*"):
		return space, blockComment(text)
	case c == '\\':
		return clientCommand, through(text, "\n")
	case c == '\'' || c == '"':
		return other, 1 + through(text[1:], text[:1]) // a doubled quote starts another token
	case strings.HasPrefix(text, "E'") || strings.HasPrefix(text, "e'"):
		return other, escapeString(text)
	case c == '$':
		n := 1
		for n < len(text) && (isWordStart(text[n]) || n > 1 && isDigit(text[n])) {
			n++
		}
		if n < len(text) && text[n] == '$' {
			return other, n + 1 + through(text[n+1:], text[:n+1])
		}
	case isWordStart(c):
		n := 1
		for n < len(text) && (isWordStart(text[n]) || isDigit(text[n]) || text[n] == '$') {
			n++
		}
		return word, n
	}
	return other, 1
}

// through returns the length of text up to and including end, or all of it.
func through(text, end string) int {
	if i := strings.Index(text, end); i >= 0 {
		return i + len(end)
	}
	return len(text)
}

// blockComment returns the length of a comment, in which others may be nested.
func blockComment(text string) int {
	for i, depth := 0, 0; i+1 < len(text); i++ {
		switch text[i : i+2] {
		case "/*":
			i, depth = i+1, depth+1
		case "*/":
			if i, depth = i+1, depth-1; depth == 0 {
				return i + 1
			}
		}
	}
	return len(text)
}

// escapeString returns the length of a literal such as E'a\'b'.
func escapeString(text string) int {
	for i := 2; i < len(text); i++ {
		if text[i] == '\\' || strings.HasPrefix(text[i:], "''") {
			i++
		} else if text[i] == '\'' {
			return i + 1
		}
	}
	return len(text)
}

func isDigit(c byte) bool     { return '0' <= c && c <= '9' }
func isWordStart(c byte) bool { return c == '_' || c >= 0x80 || 'a' <= c|0x20 && c|0x20 <= 'z' }
