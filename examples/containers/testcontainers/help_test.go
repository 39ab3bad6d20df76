//go:build containers

package testcontainers_test

import (
	"crypto/rand"
	"database/sql"
	"io"
	"strings"
	"testing"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"
	tc "github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/exec"
)

const shelf = "testdata/init/1_shelf.sql"

func random() string { return "n" + strings.ToLower(rand.Text()) }

// started fails the test unless a container has started, and removes it at the end.
func started(t *testing.T, c tc.Container, err error) {
	t.Helper()
	tc.CleanupContainer(t, c)
	require.NoError(t, err)
}

func open(t *testing.T, driver, source string) *sql.DB {
	t.Helper()
	db, err := sql.Open(driver, source)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, db.Close()) })
	return db
}

func query(t *testing.T, db *sql.DB, text string) (value string) {
	t.Helper()
	require.NoError(t, db.QueryRow(text).Scan(&value))
	return value
}

// run returns the output of a command that must succeed in a container.
func run(t *testing.T, c tc.Container, args ...string) string {
	t.Helper()
	code, r, err := c.Exec(t.Context(), args, exec.Multiplexed())
	require.NoError(t, err)
	out := readAll(t, r)
	require.Zero(t, code, out)
	return strings.TrimSpace(out)
}

func readAll(t *testing.T, r io.Reader) string {
	t.Helper()
	data, err := io.ReadAll(r)
	require.NoError(t, err)
	return string(data)
}

func logs(t *testing.T, c tc.Container) string {
	t.Helper()
	r, err := c.Logs(t.Context())
	require.NoError(t, err)
	defer func() { require.NoError(t, r.Close()) }()
	return readAll(t, r)
}

// script adds an init script.
func script(name, text string) tc.CustomizeRequestOption {
	return tc.WithFiles(tc.ContainerFile{Reader: strings.NewReader(text), ContainerFilePath: "/docker-entrypoint-initdb.d/" + name, FileMode: 0o644})
}
