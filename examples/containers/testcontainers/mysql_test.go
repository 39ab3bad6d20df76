//go:build containers

package testcontainers_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	tc "github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/modules/mariadb"
	"github.com/testcontainers/testcontainers-go/modules/mysql"
	"github.com/testcontainers/testcontainers-go/wait"
)

func TestMySQL(t *testing.T) {
	ctx, user, password, database := t.Context(), random(), random(), random()
	c, err := mysql.Run(ctx, "mysql:8.0.36", mysql.WithUsername(user), mysql.WithPassword(password), mysql.WithDatabase(database),
		mysql.WithScripts(shelf), mysql.WithConfigFile("testdata/my.cnf"), tc.WithCmd("--default-authentication-plugin=mysql_native_password", "--wait-timeout=99"))
	started(t, c, err)
	db := open(t, "mysql", c.MustConnectionString(ctx))
	require.Equal(t, "1 77 99", query(t, db, "SELECT CONCAT_WS(' ', copies, @@max_connections, @@wait_timeout) FROM SHELF"))
	require.ErrorContains(t, open(t, "mysql", strings.Replace(c.MustConnectionString(ctx), password, "wrong", 1)).Ping(), "Access denied")
	require.NotContains(t, run(t, c, "mysql", "-p"+password, "-e", "SHOW DATABASES"), "dst")
	require.NoError(t, c.Stop(ctx, nil))
	require.NoError(t, c.Start(ctx))
	require.NoError(t, wait.ForLog("port: 3306  MySQL Community Server - GPL").WithOccurrence(2).WaitUntilReady(ctx, c))
	require.Equal(t, "1", query(t, open(t, "mysql", c.MustConnectionString(ctx)), "SELECT copies FROM shelf"))
}

func TestMariaDB(t *testing.T) {
	ctx := t.Context()
	c, err := mariadb.Run(ctx, "mariadb:11.0.3", mariadb.WithDatabase(random()), mariadb.WithScripts(shelf),
		script("2.sql", "CREATE VIEW titles AS SELECT title FROM shelf; GRANT SELECT ON mysql.* TO 'test'@'%';"))
	started(t, c, err)
	db := open(t, "mysql", c.MustConnectionString(ctx))
	require.Equal(t, "almanac", query(t, db, "SELECT title FROM titles"))
	require.Equal(t, "3", query(t, db, "SELECT count(*) FROM mysql.user WHERE user IN ('root', 'test')"))
	run(t, c, "healthcheck.sh", "--connect", "--innodb_initialized")
	require.Contains(t, run(t, c, "mariadb-admin", "-ptest", "ping"), "is alive")
}

func TestMySQLPluginPort(t *testing.T) {
	c, err := mysql.Run(t.Context(), "mysql:8", tc.WithWaitStrategy(wait.ForListeningPort("33060/tcp")))
	started(t, c, err)
	require.Equal(t, "1", query(t, open(t, "mysql", c.MustConnectionString(t.Context())), "SELECT 1"))
}

func TestMySQLFails(t *testing.T) {
	c, err := mysql.Run(t.Context(), "mysql:8", script("bad.sql", "CREATE TABEL t;"))
	tc.CleanupContainer(t, c)
	require.ErrorContains(t, err, "exited with code 1")
	require.Contains(t, logs(t, c), "ERROR 1064")

	bare, err := tc.Run(t.Context(), "mysql:8", tc.WithWaitStrategy(wait.ForExit()))
	started(t, bare, err)
	require.Contains(t, logs(t, bare), "password option is not specified")
}
