//go:build dst

package mysql_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simmysql"
	"github.com/go-sql-driver/mysql"
)

// A session is one connection, which must stay usable.
type session struct {
	w *dst.World
	*sql.Conn
}

func newSession(w *dst.World, dsn string) session {
	conn, err := open(w, dsn).Conn(context.Background())
	check(w, err)
	return session{w, conn}
}

func (s session) try(text string, args ...any) error {
	_, err := s.ExecContext(context.Background(), text, args...)
	return err
}

func (s session) must(text string, args ...any) { check(s.w, s.try(text, args...)) }

const debit = "UPDATE account SET balance = balance - 1 WHERE id = ?"

// outcome makes a debit in a transaction, and then calls fail. It describes the error, and the total
// that the session sees before and after a further debit that it tries to roll back.
func (s session) outcome(fail func() error) string {
	total := func() (sum int) {
		check(s.w, s.QueryRowContext(context.Background(), "SELECT SUM(balance) FROM account WHERE id >= ?", 0).Scan(&sum))
		return sum
	}
	s.must("START TRANSACTION")
	s.must(debit, 0)
	err := fail()
	e, ok := errors.AsType[*mysql.MySQLError](err)
	if !ok {
		s.w.Fatalf("got %v, want an error of the server", err)
	}
	before := total()
	s.must(debit, 0)
	s.must("ROLLBACK")
	defer s.must("UPDATE account SET balance = 100")
	return fmt.Sprintf("%v; totals %d and %d", e, before, total())
}

// An injected error has the text of the real one, and leaves the session in the same state.
func TestSQLError(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db := simmysql.Start(w, "db", simmysql.Options{Schema: bank, Settings: map[string]string{"innodb_lock_wait_timeout": "1"}})
		app := w.Host("app")
		app.Do(func() {
			rival := newSession(w, db.DSN())
			for _, option := range []string{"&interpolateParams=false", "&interpolateParams=true"} {
				s := newSession(w, db.DSN()+option)
				provoke := func(cycle bool) error {
					var wg sync.WaitGroup
					rival.must("START TRANSACTION")
					defer rival.must("ROLLBACK")
					defer wg.Wait()
					for id := 1; id < 4; id++ { // the smaller transaction is the victim
						rival.must(debit, id)
					}
					if cycle {
						wg.Go(func() { rival.must(debit, 0) })
						time.Sleep(100 * time.Millisecond)
					}
					return s.try(debit, 1)
				}
				for _, fault := range []dst.SQLError{dst.SQLTimeout, dst.SQLDeadlock} {
					want := s.outcome(func() error { return provoke(fault == dst.SQLDeadlock) })
					w.At(app.BeforeRequest("UPDATE account").Nth(2)).SQLError(fault)
					if got := s.outcome(func() error { return s.try(debit, 1) }); got != want {
						w.Fatalf("%s, %s: got %q, want %q", option, fault, got, want)
					}
					w.At(app.BeforeRequest("COMMIT")).SQLError(fault).
						Then(app.AfterResponse("SELECT FROM account")).Do(func() {}) // responses still have their names
					if got := s.outcome(func() error { return s.try("COMMIT") }); !strings.HasSuffix(got, "totals 400 and 399") {
						w.Fatalf("%s, %s: got %q, want a commit that has rolled back", option, fault, got)
					}
				}
			}
		})
	}, dst.Seeds(1))
}
