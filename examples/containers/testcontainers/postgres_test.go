//go:build containers

package testcontainers_test

import (
	"bytes"
	"compress/gzip"
	"database/sql"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/stretchr/testify/require"
	tc "github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/modules/postgres"
	"github.com/testcontainers/testcontainers-go/wait"
)

func startPostgres(t *testing.T, image string, options ...tc.ContainerCustomizer) (*postgres.PostgresContainer, *sql.DB) {
	t.Helper()
	c, err := postgres.Run(t.Context(), image, append([]tc.ContainerCustomizer{postgres.BasicWaitStrategies()}, options...)...)
	started(t, c, err)
	return c, open(t, "pgx", c.MustConnectionString(t.Context(), "sslmode=disable"))
}

func TestPostgresNames(t *testing.T) {
	user, password, database := random(), random(), random()
	c, db := startPostgres(t, "docker.io/library/postgres:16-alpine",
		postgres.WithUsername(user), postgres.WithPassword(password), postgres.WithDatabase(database), postgres.WithInitScripts(shelf))
	require.Equal(t, user+" "+database, query(t, db, "SELECT tableowner || ' ' || current_database() FROM pg_tables WHERE tablename = 'shelf'"))
	require.Equal(t, user, query(t, db, "SELECT string_agg(usename, ' ') FROM pg_user"))
	require.Equal(t, "4", query(t, db, "SELECT count(*) FROM pg_database"))
	require.Equal(t, "off", query(t, db, "SHOW fsync"))
	wrong := strings.Replace(c.MustConnectionString(t.Context(), "sslmode=disable"), password, "wrong", 1)
	require.ErrorContains(t, open(t, "pgx", wrong).Ping(), "28P01")
}

func TestPostgresCollation(t *testing.T) {
	const sorted = "SELECT string_agg(s, '|' ORDER BY s) || upper('é') FROM unnest(ARRAY['B', 'a c', '_z', 'ab', 'a']) s"
	_, debian := startPostgres(t, "postgres:16")
	require.Equal(t, "a|ab|a c|B|_zÉ", query(t, debian, sorted))
	_, alpine := startPostgres(t, "postgres:16-alpine")
	require.Equal(t, "B|_z|a|a c|abÉ", query(t, alpine, sorted))
}

func TestPostgresScripts(t *testing.T) {
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err := w.Write([]byte("ALTER DATABASE library SET work_mem = '5MB'; ALTER SYSTEM SET max_connections = 33; GRANT ALL ON shelf TO clerk;"))
	require.NoError(t, err)
	require.NoError(t, w.Close())
	_, db := startPostgres(t, "postgres:16-alpine", postgres.WithUsername("clerk"), postgres.WithDatabase("library"),
		postgres.WithInitScripts(shelf), script("2.sql.gz", compressed.String()))
	require.Equal(t, "5MB 33", query(t, db, "SELECT current_setting('work_mem') || ' ' || current_setting('max_connections')"))
}

// These scripts have another effect in each run.
func TestPostgresScriptsOfTheRun(t *testing.T) {
	name := random()
	for text, check := range map[string]string{
		"CREATE TABLE t AS SELECT now() AS at":                                    "SELECT now() - at < '1 minute' FROM t",
		"CREATE TABLE t AS SELECT current_database() AS name":                     "SELECT name = current_database() FROM t",
		"CREATE TABLE t (copies int);\n\\copy t FROM '/data.csv'":                 "SELECT copies = 7 FROM t",
		"ALTER SYSTEM SET max_connections = 33; CREATE TABLE t AS SELECT now() a": "SELECT current_setting('max_connections') = '33'",
	} {
		_, db := startPostgres(t, "postgres:16-alpine", postgres.WithDatabase(name), script("a.sql", text),
			tc.WithFiles(tc.ContainerFile{Reader: strings.NewReader("7\n"), ContainerFilePath: "/data.csv", FileMode: 0o644}))
		require.Equal(t, "true", query(t, db, check), text)
	}
}

func TestPostgresBadScript(t *testing.T) {
	c, err := postgres.Run(t.Context(), "postgres:16-alpine", postgres.BasicWaitStrategies(), script("bad.sql", "CREATE TABEL t;"))
	tc.CleanupContainer(t, c)
	require.ErrorContains(t, err, "exited with code 3")
	require.Contains(t, logs(t, c), `psql:/docker-entrypoint-initdb.d/bad.sql:1: ERROR:  syntax error at or near "TABEL"`)
}

func TestPostgresConfigFile(t *testing.T) {
	_, db := startPostgres(t, "postgres:16-alpine", postgres.WithConfigFile("testdata/postgresql.conf"), postgres.WithInitScripts(shelf),
		tc.WithEnv(map[string]string{"TZ": "Asia/Tokyo", "PGDATA": "/pgdata", "POSTGRES_INITDB_ARGS": "--data-checksums --locale=en_US.UTF-8"}),
		tc.WithTmpfs(map[string]string{"/pgdata": "rw"}))
	require.Equal(t, "7MB", query(t, db, "SHOW work_mem"))
	require.Equal(t, "on", query(t, db, "SHOW data_checksums"))
}

func TestPostgresSnapshot(t *testing.T) {
	for _, driver := range []string{"pgx", "none, so that it runs psql"} {
		c, db := startPostgres(t, "postgres:16-alpine", postgres.WithDatabase("library"), postgres.WithInitScripts(shelf), postgres.WithSQLDriver(driver))
		db.SetMaxIdleConns(0)
		require.NoError(t, c.Snapshot(t.Context()))
		require.Equal(t, "almanac", query(t, db, "DELETE FROM shelf RETURNING title"))
		require.NoError(t, c.Restore(t.Context()))
		require.Equal(t, "1", query(t, db, "SELECT count(*) FROM shelf"))
	}
}

func TestPostgresWaits(t *testing.T) {
	dir, err := filepath.Abs("testdata/init")
	require.NoError(t, err)
	for name, strategy := range map[string]wait.Strategy{
		"port":   wait.ForListeningPort("5432/tcp"),
		"exec":   wait.ForExec([]string{"pg_isready", "-h", "localhost"}),
		"health": wait.ForHealthCheck(),
		"log":    wait.ForLog(`init process complete[\s\S]*ready to accept`).AsRegexp(),
	} {
		t.Run(name, func(t *testing.T) {
			c, err := postgres.Run(t.Context(), "postgres:16-alpine", tc.WithWaitStrategy(strategy),
				tc.WithHostConfigModifier(func(c *container.HostConfig) { c.Binds = []string{dir + ":/docker-entrypoint-initdb.d:ro"} }),
				tc.WithConfigModifier(func(c *container.Config) {
					c.Healthcheck = &container.HealthConfig{Test: []string{"CMD-SHELL", "pg_isready -h 127.0.0.1 -U $POSTGRES_USER || exit 1"}, Interval: time.Second}
				}))
			started(t, c, err)
			require.Equal(t, "1", query(t, open(t, "pgx", c.MustConnectionString(t.Context(), "sslmode=disable")), "SELECT copies FROM shelf"))
		})
	}
}

func TestPostgresKeepsData(t *testing.T) {
	ctx, volume := t.Context(), tc.WithMounts(tc.VolumeMount("data", "/var/lib/postgresql/data"))
	port := tc.WithWaitStrategy(wait.ForExec([]string{"pg_isready", "-h", "localhost"}))
	c, db := startPostgres(t, "postgres:16-alpine", volume, port, postgres.WithInitScripts(shelf))
	require.Equal(t, "2", query(t, db, "UPDATE shelf SET copies = 2 RETURNING copies"))
	require.NoError(t, c.Stop(ctx, new(time.Duration(0))))
	require.NoError(t, c.Start(ctx))
	require.Equal(t, "3", run(t, c, "psql", "-U", "postgres", "-Atqc", "UPDATE shelf SET copies = copies + 1 RETURNING copies"))
	require.NoError(t, c.Stop(ctx, nil))
	_, db = startPostgres(t, "postgres:16-alpine", volume, port, postgres.WithInitScripts(shelf))
	require.Equal(t, "3", query(t, db, "SELECT copies FROM shelf"))
}
