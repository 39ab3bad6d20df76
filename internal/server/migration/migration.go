// Package migration reads a directory of SQL migrations by the rules of the tool that it was written
// for: golang-migrate, goose, sql-migrate, dbmate, tern, Atlas or Flyway. It returns the requests
// that the tool would send to an empty database, without those for the tool's version table.
//
// Read runs for every seed and the package is initialized in every process, so it has no variables
// that are expensive to create.
package migration

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
)

// A Dialect is the SQL of a server.
type Dialect int

// The dialects.
const (
	PostgreSQL Dialect = iota
	MySQL
)

// A Step applies a file, or a section of one. It has either Queries or a Script.
type Step struct {
	File string

	// Queries are sent to the server unchanged, one request each. A request may have several
	// statements. The queries of all steps share one session, as they do in the tools.
	Queries []Query

	// Script is input for the server's command-line client, which runs it in a session of its own.
	// Its line numbers are those of File.
	Script string

	// Transaction is set if the step runs between BEGIN and COMMIT.
	Transaction bool

	// MayAutocommit is set for a Script that is to run without a transaction if it fails in one. It
	// belongs to no known tool, and its text does not show which way it was written for.
	MayAutocommit bool
}

// A Query is a request that starts at a line of its file.
type Query struct {
	Line int
	Text string
}

// A missingError reports that the migrations are not there.
type missingError string

func (e missingError) Error() string { return string(e) }

// MissingOnMachine marks the error for event.Failure.CausedBy.
func (missingError) MissingOnMachine() {}

const inPackageDir = "for os.DirFS, check the path and run the test in its package's directory, in a copy of the checkout"

// Read returns the steps that apply the migrations in dir, in order. A nil dir has none. The error
// names the file that cannot be applied as its tool would apply it.
func Read(dir fs.FS, dialect Dialect) ([]Step, error) {
	if dir == nil {
		return nil, nil
	}
	entries, err := fs.ReadDir(dir, ".")
	if errors.Is(err, fs.ErrNotExist) {
		return nil, missingError("expected a directory in Migrations, found none; " + inPackageDir)
	} else if err != nil {
		return nil, fmt.Errorf("reading Migrations: %w", err)
	}
	r := &reader{dir: dir, dialect: dialect}
	for _, e := range entries {
		if !e.IsDir() && !strings.HasPrefix(e.Name(), ".") {
			r.names = append(r.names, e.Name())
		}
	}
	flyway, err := r.findFlyway()
	switch {
	case err != nil:
	case flyway != nil:
		err = r.readFlyway(flyway)
	default:
		err = r.readNumbered()
	}
	if err != nil {
		return nil, err
	}
	return r.steps, nil
}

// A reader is the state of Read.
type reader struct {
	dir     fs.FS
	dialect Dialect
	names   []string // of the files in the top directory, sorted
	steps   []Step
}

// refuse returns the error for a file that only its tool can apply.
func refuse(file, format string, args ...any) error {
	return fmt.Errorf("cannot apply the migration %s: %s; to run the application's own migration command instead, use Options.Setup, or setup= in a hunt",
		file, fmt.Sprintf(format, args...))
}

// text returns the content of a file as UTF-8 without a byte order mark.
func (r *reader) text(name string) (string, error) {
	data, err := fs.ReadFile(r.dir, name)
	if err != nil {
		return "", fmt.Errorf("reading Migrations: %w", err)
	}
	if data, err = text.Decode(data); err == nil && bytes.Contains(data, []byte{0}) {
		err = errors.New("expected text, found a NUL byte; save the file as UTF-8")
	}
	if err != nil {
		return "", fmt.Errorf("cannot apply the migration %s: %w", name, err)
	}
	return string(data), nil
}

// A mode is how a tool sends SQL.
type mode int

const (
	inTransaction mode = iota
	oneRequest         // PostgreSQL runs the statements of one request in an implicit transaction
	oneByOne           // each statement is a request
	byClient           // the file belongs to no tool
)

// add appends the step for a part of a file. Parts that are marked as one statement are never split.
func (r *reader) add(file string, m mode, parts ...part) {
	whole := join(parts)
	sql := r.dialect.scan(Query{1, whole})
	step := Step{File: file, Transaction: m == inTransaction}
	switch {
	case m == byClient:
		step.Script = whole
		step.Transaction = r.dialect == PostgreSQL && !sql.controlsTransactions && !sql.prefersAutocommit()
		step.MayAutocommit = step.Transaction && !sql.needsTransaction
	case sql.needsClient:
		step.Script = whole
	default:
		for _, p := range parts {
			if m == oneByOne && !p.statement {
				step.Queries = append(step.Queries, r.dialect.scan(p.Query).statements...)
			} else if !blank(p.Text) {
				step.Queries = append(step.Queries, p.Query)
			}
		}
	}
	if !blank(whole) {
		r.steps = append(r.steps, step)
	}
}

// A part is a range of lines.
type part struct {
	Query
	statement bool
}

func entire(text string) part { return part{Query: Query{1, text}} }

// join returns the text of the parts, each at its line.
func join(parts []part) string {
	var b strings.Builder
	line := 1
	for _, p := range parts {
		for ; line < p.Line; line++ {
			b.WriteByte('\n')
		}
		b.WriteString(p.Text)
		line += strings.Count(p.Text, "\n")
	}
	return b.String()
}

// blank reports whether text has only empty lines and line comments.
func blank(text string) bool {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "--") {
			return false
		}
	}
	return true
}

// reset appends a step with which a tool restores its PostgreSQL session.
func (r *reader) reset(file, sql string) {
	if r.dialect == PostgreSQL {
		r.steps = append(r.steps, Step{File: file, Queries: []Query{{1, sql}}})
	}
}
