// Package rows reads and restores the data of the ready-made servers. It uses their administrative
// sessions, so it needs no driver. Its functions are called from the body of a test.
package rows

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/requests/wire"
)

// The limits on the data of one database. Each trial reads all of it.
const (
	MaxRows  = 50_000
	MaxBytes = 32 << 20
)

// A table describes the columns that can be stored. Generated ones follow from those.
type table struct {
	name    string // for reports
	quoted  string
	columns []column

	partitioned bool // in PostgreSQL; its rows are those of its partitions
}

type column struct {
	name, quoted string
	key, binary  bool
}

// A session is the connection to one database, in its dialect.
type session interface {
	// Rows runs statements, and passes each row with the index of its statement.
	Rows(sql string, each func(result int, row []byte)) error
	decode(row string) []dbwire.Cell

	tables() ([]table, error)
	objects() string   // queries for a [Schema]
	routines() string  // a query for the names of the functions that may write, in lower case
	from(table) string // selects only the rows of the table itself
	literal(column, string) string
	insertion() string // stands between the columns and the values of an INSERT
	advance() error
}

// A Database is one whose rows can be saved, compared and restored.
type Database struct {
	do      func(func(session) error) error
	tables  []table
	dump    string
	saved   state
	current state
	verify  bool // triggers may change other rows while rows are restored

	routines []string
}

// A state has the encoded rows of each table.
type state [][]string

// open keeps a session open on its server's host, for as long as the world lasts.
func open(connect func(serve func(session) error) error) (*Database, error) {
	calls, results := make(chan func(session) error), make(chan error)
	go func() {
		err := connect(func(s session) error {
			for f := range calls {
				results <- f(s)
			}
			return nil
		})
		for range calls {
			results <- errors.Join(errors.New("the session has ended"), err)
		}
	}()
	d := &Database{do: func(f func(session) error) error { calls <- f; return <-results }}
	return d, d.do(func(session) error { return nil })
}

// query returns the rows of one statement as text.
func query(s session, sql string) (rows [][]string, err error) {
	err = s.Rows(sql, func(_ int, row []byte) {
		var texts []string
		for _, c := range s.decode(string(row)) {
			texts = append(texts, c.Text)
		}
		rows = append(rows, texts)
	})
	return rows, err
}

// addColumn adds a column to the last table of a list, or else to a new one.
func addColumn(list []table, t table, c column) []table {
	if len(list) == 0 || list[len(list)-1].quoted != t.quoted {
		list = append(list, t)
	}
	last := &list[len(list)-1]
	last.columns = append(last.columns, c)
	return list
}

func (t table) columnList() string {
	var names []string
	for _, c := range t.columns {
		names = append(names, c.quoted)
	}
	return strings.Join(names, ", ")
}

func (t table) hasKey() bool {
	return slices.ContainsFunc(t.columns, func(c column) bool { return c.key })
}

// Routines returns the stored functions that may write, as of the last call of Save. Their names are
// in lower case.
func (d *Database) Routines() []string { return d.routines }

// Save lists the tables and reads their rows, to which later calls refer.
func (d *Database) Save() error {
	return d.do(func(s session) error {
		routines, err := query(s, s.routines())
		if d.routines = slices.Concat(routines...); err != nil {
			return err
		}
		d.tables, err = s.tables()
		d.dump = ""
		for _, t := range d.tables {
			d.dump += "SELECT " + t.columnList() + " FROM " + s.from(t) + fmt.Sprint(" LIMIT ", MaxRows+1, ";")
		}
		if err == nil {
			err = d.read(s)
		}
		d.saved = d.current
		return err
	})
}

func (d *Database) read(s session) error {
	if d.current = make(state, len(d.tables)); len(d.tables) == 0 {
		return nil
	}
	count, size := 0, 0
	err := s.Rows(d.dump, func(i int, row []byte) {
		if count, size = count+1, size+len(row); size <= MaxBytes {
			d.current[i] = append(d.current[i], string(row))
		}
	})
	if err == nil && (count > MaxRows || size > MaxBytes) {
		largest := 0
		for i, rows := range d.current {
			if len(rows) > len(d.current[largest]) {
				largest = i
			}
		}
		return fmt.Errorf("expected at most %d rows and %d MiB in a database, found more, with most rows in %s; start with less data",
			MaxRows, MaxBytes>>20, d.tables[largest].name)
	}
	return err
}

// minus subtracts multisets.
func minus(a, b []string) (rest []string) {
	if slices.Equal(a, b) {
		return nil
	}
	count := make(map[string]int, len(b))
	for _, row := range b {
		count[row]++
	}
	for _, row := range a {
		if count[row]--; count[row] < 0 {
			rest = append(rest, row)
		}
	}
	return rest
}

// Changes reads the rows, and returns those that differ from the saved ones.
func (d *Database) Changes() (list []wire.Change, err error) {
	err = d.do(func(s session) error {
		if err := d.read(s); err != nil {
			return err
		}
		for i, t := range d.tables {
			list = append(list, t.changes(s, minus(d.saved[i], d.current[i]), minus(d.current[i], d.saved[i]))...)
		}
		return nil
	})
	return list, err
}

// changes pairs the rows that have gone with those that have come, by their keys.
func (t table) changes(s session, gone, come []string) (list []wire.Change) {
	index := map[string]int{}
	for _, row := range gone {
		key, fields := t.fields(s, row)
		index[fmt.Sprint(key)] = len(list)
		list = append(list, wire.Change{Op: wire.Delete, Table: t.name, Key: key, Old: fields})
	}
	for _, row := range come {
		key, fields := t.fields(s, row)
		if i, ok := index[fmt.Sprint(key)]; ok {
			list[i].Op, list[i].New = wire.Update, fields
		} else {
			list = append(list, wire.Change{Op: wire.Insert, Table: t.name, Key: key, New: fields})
		}
	}
	return list
}

func (t table) fields(s session, row string) (key, all []wire.Field) {
	for i, cell := range s.decode(row) {
		f := wire.Field{Name: t.columns[i].name, Value: cell.Text, Null: cell.Null}
		if all = append(all, f); t.columns[i].key || !t.hasKey() {
			key = append(key, f)
		}
	}
	return key, all
}

// ErrNotRestored reports that the rows differ from the saved ones after Restore.
var ErrNotRestored = errors.New("triggers keep the rows from being restored")

// Restore undoes the changes that the last call of Changes has found. Sequences are not reset, so
// repeated requests get other IDs, which reveals the columns that hold them.
func (d *Database) Restore() error {
	return d.do(func(s session) error {
		const rounds = 4 // one for each level of triggers
		for range rounds {
			var sql strings.Builder
			for i, t := range d.tables {
				t.undo(&sql, s, d.current[i], d.saved[i])
			}
			if sql.Len() == 0 {
				return nil
			}
			if err := s.Rows(sql.String(), nil); err != nil && d.verify {
				return ErrNotRestored
			} else if d.current = d.saved; err != nil || !d.verify {
				return err
			}
			if err := d.read(s); err != nil {
				return err
			}
		}
		return ErrNotRestored
	})
}

// undo writes the statements that turn the current rows of a table into the saved ones.
func (t table) undo(sql *strings.Builder, s session, current, saved []string) {
	extra, lacking := minus(current, saved), minus(saved, current)
	if len(extra) > 0 && !t.hasKey() {
		fmt.Fprintf(sql, "DELETE FROM %s;", s.from(t))
		extra, lacking = nil, saved
	}
	for _, row := range extra {
		var conditions []string
		for i, cell := range s.decode(row) {
			if c := t.columns[i]; c.key {
				conditions = append(conditions, c.quoted+" = "+s.literal(c, cell.Text))
			}
		}
		fmt.Fprintf(sql, "DELETE FROM %s WHERE %s;", s.from(t), strings.Join(conditions, " AND "))
	}
	const perStatement = 100
	for batch := range slices.Chunk(lacking, perStatement) {
		fmt.Fprintf(sql, "INSERT INTO %s (%s) %s %s;", t.quoted, t.columnList(), s.insertion(), t.tuples(s, batch))
	}
}

// tuples returns rows in the syntax of VALUES.
func (t table) tuples(s session, rows []string) string {
	var tuples []string
	for _, row := range rows {
		var values []string
		for i, cell := range s.decode(row) {
			if values = append(values, "NULL"); !cell.Null {
				values[i] = s.literal(t.columns[i], cell.Text)
			}
		}
		tuples = append(tuples, "("+strings.Join(values, ", ")+")")
	}
	return strings.Join(tuples, ", ")
}

// Advance makes all sequences skip some values.
func (d *Database) Advance() error {
	return d.do(session.advance)
}
