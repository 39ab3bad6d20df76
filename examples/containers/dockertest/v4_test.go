//go:build containers

package dockertest_test

import (
	"database/sql"
	"testing"
	"time"

	"github.com/ory/dockertest/v4"
	"github.com/stretchr/testify/require"
)

func TestVersion4(t *testing.T) {
	pool := dockertest.NewPoolT(t, "")
	r := pool.RunT(t, "postgres", dockertest.WithTag("17"), dockertest.WithEnv([]string{"POSTGRES_PASSWORD=secret"}))
	db, err := sql.Open("pgx", "postgres://postgres:secret@"+r.GetHostPort("5432/tcp")+"/postgres?sslmode=disable")
	require.NoError(t, err)
	require.NoError(t, pool.Retry(t.Context(), time.Minute, db.Ping))
	require.NoError(t, db.Close())
}
