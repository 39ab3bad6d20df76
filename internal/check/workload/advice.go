package workload

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
)

// The prefixes of the functions of database clients.
const (
	mysql   = "github.com/go-sql-driver/mysql."
	pq      = "github.com/lib/pq."
	pgx     = "github.com/jackc/pgx/"
	goRedis = "github.com/redis/go-redis/v9.(*baseClient)"
)

// Advice explains why no context has ended the call of a database client in which a goroutine is
// blocked, or returns "". The stack starts with the innermost frame, and includes the standard library.
func Advice(stack []runtime.Frame) string {
	in := func(prefix string) bool {
		return slices.ContainsFunc(stack, func(f runtime.Frame) bool { return strings.HasPrefix(f.Function, prefix) })
	}
	call, onSocket := sqlCall(stack), in("internal/poll.")
	_, method, _ := strings.Cut(call, ".")
	inDriver := call != "" && (onSocket || in("database/sql.withLock") && !in("sync."))
	endsTx := method == "Commit" || method == "Rollback"
	switch {
	case onSocket && in(goRedis):
		return "go-redis ignores the deadline of a context unless Options.ContextTimeoutEnabled is set"
	case inDriver && in(mysql) && (endsTx || in(mysql+"(*mysqlRows).Close") || in(mysql+"(*mysqlStmt).Close")):
		return fmt.Sprintf("go-sql-driver/mysql ignores the context in %s, so passing one cannot help; set readTimeout and writeTimeout in the DSN", call)
	case inDriver && in(pq):
		return "lib/pq waits for the server's response even after the context has ended, so passing one cannot help; give it a Dialer whose connections time out, or use pgx"
	case inDriver && in(pgx) && endsTx:
		return fmt.Sprintf("pgx uses the context of BeginTx in %s; pass the operation's context there", call)
	case inDriver && endsTx:
		return fmt.Sprintf("database/sql passes no context to the driver in %s; set a timeout in the driver", call)
	case method == "Begin":
		return call + " takes no context; use BeginTx"
	case slices.Contains([]string{"Exec", "Query", "QueryRow", "Prepare", "Ping"}, method):
		return fmt.Sprintf("%s takes no context; use %sContext", call, method)
	case inDriver && !in(mysql) && !in(pgx): // these two heed the context otherwise
		return fmt.Sprintf("%s is blocked in the driver; if it has the operation's context, the driver ignores that, and needs a timeout of its own", call)
	}
	return ""
}

// sqlCall returns the method of database/sql that the program has called, such as "Tx.Commit", or "".
func sqlCall(stack []runtime.Frame) string {
	for _, f := range slices.Backward(stack) {
		if method, ok := strings.CutPrefix(f.Function, "database/sql.(*"); ok {
			return strings.Replace(method, ")", "", 1)
		}
	}
	return ""
}
