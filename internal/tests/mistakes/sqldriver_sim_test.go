//go:build dst

package mistakes_test

import (
	"context"
	"database/sql/driver"
	"errors"
	"io"
	"net"
	"time"
)

// echoDriver is a database driver that sends its statements to the host echo. Each has a timeout
// of a second, and each query returns the rows 2 and 1.
type echoDriver struct{}

func (d echoDriver) Driver() driver.Driver            { return d }
func (d echoDriver) Open(string) (driver.Conn, error) { return d.Connect(context.Background()) }

func (echoDriver) Connect(ctx context.Context) (driver.Conn, error) {
	c, err := dial(ctx, "tcp", "echo")
	if err != nil {
		return nil, err
	}
	return &echoConn{conn: c}, nil
}

type echoConn struct {
	conn   net.Conn
	broken bool
}

func (c *echoConn) run(ctx context.Context, statement string) error {
	if c.broken {
		return driver.ErrBadConn
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	err := exchange(ctx, c.conn, statement)
	c.broken = err != nil
	return err
}

func (c *echoConn) Prepare(string) (driver.Stmt, error) { return nil, errors.ErrUnsupported }

func (c *echoConn) Begin() (driver.Tx, error) { return c, c.run(context.Background(), "BEGIN") }
func (c *echoConn) Commit() error             { return c.run(context.Background(), "COMMIT") }
func (c *echoConn) Rollback() error           { return c.run(context.Background(), "ROLLBACK") }
func (c *echoConn) IsValid() bool             { return !c.broken }
func (c *echoConn) Close() error              { return c.conn.Close() }

func (c *echoConn) QueryContext(ctx context.Context, q string, _ []driver.NamedValue) (driver.Rows, error) {
	if err := c.run(ctx, q); err != nil {
		return nil, err
	}
	return &echoRows{left: 2}, nil
}

type echoRows struct{ left int64 }

func (*echoRows) Columns() []string { return []string{"n"} }
func (*echoRows) Close() error      { return nil }

func (r *echoRows) Next(row []driver.Value) error {
	if r.left == 0 {
		return io.EOF
	}
	row[0] = r.left
	r.left--
	return nil
}
