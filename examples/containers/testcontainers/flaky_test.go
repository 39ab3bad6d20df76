//go:build containers

package testcontainers_test

import (
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	tc "github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/modules/postgres"
	"github.com/testcontainers/testcontainers-go/wait"
)

// The first borrower is usually done before the second one looks.
func TestFlakyLastCopy(t *testing.T) {
	_, db := startPostgres(t, "postgres:16-alpine", postgres.WithInitScripts(shelf))
	var borrowers sync.WaitGroup
	for range 2 {
		borrowers.Go(func() {
			var copies int
			if assert.NoError(t, db.QueryRow("SELECT copies FROM shelf").Scan(&copies)) && copies > 0 {
				_, err := db.Exec("UPDATE shelf SET copies = copies - 1")
				assert.NoError(t, err)
			}
		})
		time.Sleep(3 * time.Millisecond)
	}
	borrowers.Wait()
	require.Equal(t, "0", query(t, db, "SELECT copies FROM shelf"))
}

// The first such line comes from the temporary server.
func TestFlakyFirstReadyLine(t *testing.T) {
	_, db := startPostgres(t, "postgres:16-alpine", tc.WithWaitStrategy(wait.ForLog("database system is ready to accept connections")))
	require.NoError(t, db.Ping())
}
