//go:build containers

// Package old uses an early release of testcontainers-go, in a module with old GODEBUG settings.
package old

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"testing"

	"github.com/docker/go-connections/nat"
	_ "github.com/lib/pq"
	tc "github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/wait"
)

func TestPostgresWithReaper(t *testing.T) {
	os.Unsetenv("TESTCONTAINERS_RYUK_DISABLED")
	ctx := context.Background()
	url := func(host string, port nat.Port) string {
		return fmt.Sprintf("postgres://postgres:secret@%s:%s/postgres?sslmode=disable", host, port.Port())
	}
	c, err := tc.GenericContainer(ctx, tc.GenericContainerRequest{Started: true, ContainerRequest: tc.ContainerRequest{
		Image: "postgres:13-alpine", Env: map[string]string{"POSTGRES_PASSWORD": "secret"}, AlwaysPullImage: true,
		WaitingFor: wait.ForSQL("5432/tcp", "postgres", url),
	}})
	check(t, err)
	port, err := c.MappedPort(ctx, "5432")
	check(t, err)
	db, err := sql.Open("postgres", url("localhost", port))
	check(t, err)
	check(t, db.Ping())
	check(t, db.Close())
	check(t, c.Terminate(ctx))
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
