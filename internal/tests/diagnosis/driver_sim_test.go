//go:build dst

package diagnosis

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"time"

	"github.com/dstkit/dst"
)

// A deafDriver is its own connector, connection and transaction. It never finishes a commit.
type deafDriver struct {
	driver.Connector
	driver.Conn
	driver.Tx
}

func (d deafDriver) Connect(context.Context) (driver.Conn, error) { return d, nil }
func (d deafDriver) Begin() (driver.Tx, error)                    { return d, nil }
func (d deafDriver) Commit() error                                { return <-make(chan error) }

func init() {
	add("a commit ignores its context", scenario{want: []string{"database/sql passes no context to the driver in Tx.Commit"}, body: func(w *dst.World) {
		w.Host("app").Clients(dst.Workload{Clients: 1, Until: time.Second, Checks: dst.Deadlines}, dst.Op{Name: "commit", Do: func(ctx context.Context, _ dst.Call) error {
			return must(sql.OpenDB(deafDriver{}).BeginTx(ctx, nil)).Commit()
		}}).Wait()
	}})
}
