package workload

import (
	"runtime"
	"strings"
	"testing"
)

func TestAdvice(t *testing.T) {
	const read, sql = "internal/poll.(*FD).Read ", " database/sql.withLock database/sql."
	for _, c := range []struct{ stack, want string }{
		{read + mysql + "(*mysqlTx).Commit" + sql + "(*Tx).Commit", "ignores the context in Tx.Commit, so passing one cannot help; set readTimeout"},
		{read + mysql + "(*mysqlTx).Rollback" + sql + "(*Tx).rollback database/sql.(*Tx).Rollback", "ignores the context in Tx.Rollback"},
		{read + mysql + "(*mysqlRows).Close" + sql + "(*Row).Scan", "ignores the context in Row.Scan"},
		{read + mysql + "(*mysqlConn).ExecContext" + sql + "(*DB).ExecContext database/sql.(*DB).Exec", "use ExecContext"},
		{read + mysql + "(*mysqlConn).ExecContext" + sql + "(*DB).ExecContext", ""},
		{read + pq + "(*conn).QueryContext" + sql + "(*DB).QueryContext", "lib/pq waits"},
		{read + pgx + "v5/stdlib.wrapTx.Commit" + sql + "(*Tx).Commit", "the context of BeginTx"},
		{read + "example.com/driver.(*conn).Query" + sql + "(*DB).QueryContext", "DB.QueryContext is blocked in the driver"},
		{read + goRedis + ".process", "ContextTimeoutEnabled"},
		{"sync.(*RWMutex).Lock database/sql.(*Tx).Commit", ""},
		{"database/sql.(*DB).conn database/sql.(*DB).BeginTx", ""},
		{read + "main.fetch", ""},
	} {
		var stack []runtime.Frame
		for name := range strings.FieldsSeq(c.stack) {
			stack = append(stack, runtime.Frame{Function: name})
		}
		if got := Advice(stack); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", c.stack, got, c.want)
		}
	}
}
