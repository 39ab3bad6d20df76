//go:build containers

package dockertest_test

import (
	"bytes"
	"database/sql"
	"strings"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/ory/dockertest/v3"
	"github.com/ory/dockertest/v3/docker"
	"github.com/stretchr/testify/require"
)

func start(t *testing.T, endpoint string, options dockertest.RunOptions) (*dockertest.Pool, *dockertest.Resource) {
	t.Helper()
	pool, err := dockertest.NewPool(endpoint)
	require.NoError(t, err)
	require.NoError(t, pool.Client.Ping())
	r, err := pool.RunWithOptions(&options, func(c *docker.HostConfig) { c.AutoRemove = true })
	require.NoError(t, err)
	return pool, r
}

func TestPostgres(t *testing.T) {
	pool, r := start(t, "unix:///var/run/docker.sock", dockertest.RunOptions{
		Repository: "postgres", Tag: "15", Env: []string{"POSTGRES_HOST_AUTH_METHOD=trust"},
		PortBindings: map[docker.Port][]docker.PortBinding{"5432": {{HostIP: "127.0.0.1", HostPort: "5433"}}},
	})
	db, err := sql.Open("pgx", "postgres://postgres@127.0.0.1:5433/postgres?sslmode=disable")
	require.NoError(t, err)
	require.NoError(t, pool.Retry(db.Ping))
	var out bytes.Buffer
	code, err := r.Exec([]string{"psql", "-U", "postgres", "-At"}, dockertest.ExecOptions{StdIn: strings.NewReader("SELECT 6 * 7;"), StdOut: &out})
	require.NoError(t, err)
	require.Zero(t, code)
	require.Equal(t, "42\n", out.String())
	require.NoError(t, db.Close())
	require.NoError(t, pool.Purge(r))
}

func TestMySQL(t *testing.T) {
	pool, r := start(t, "", dockertest.RunOptions{Repository: "mysql", Tag: "5.7", Env: []string{"MYSQL_ROOT_PASSWORD=secret"}})
	db, err := sql.Open("mysql", "root:secret@(localhost:"+r.GetPort("3306/tcp")+")/mysql")
	require.NoError(t, err)
	require.NoError(t, pool.Retry(db.Ping))
	require.NoError(t, db.Close())
	require.NoError(t, pool.Purge(r))
}

func TestExpire(t *testing.T) {
	pool, r := start(t, "", dockertest.RunOptions{Repository: "redis", Name: "cache"})
	began := time.Now()
	require.NoError(t, r.Expire(5))
	var log bytes.Buffer
	require.NoError(t, pool.Client.Logs(docker.LogsOptions{Container: "cache", OutputStream: &log, Stdout: true, Follow: true}))
	require.GreaterOrEqual(t, time.Since(began), 5*time.Second)
	require.Contains(t, log.String(), "Ready to accept connections")
	_, found := pool.ContainerByName("cache")
	require.False(t, found)
}
