//go:build dst

package servers_test

import (
	"context"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simpostgres"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	createLists = `CREATE TABLE list (key text PRIMARY KEY, elements text[])`
	readList    = `SELECT (SELECT elements FROM list WHERE key = $1)`
	appendList  = `INSERT INTO list VALUES ($1, ARRAY[$2]) ON CONFLICT (key) DO UPDATE SET elements = list.elements || excluded.elements`
)

func runSteps(ctx context.Context, tx pgx.Tx, steps []oracle.Step) (err error) {
	for i, step := range steps {
		if step.Append != "" {
			_, err = tx.Exec(ctx, appendList, step.Key, step.Append)
		} else {
			err = tx.QueryRow(ctx, readList, step.Key).Scan(&steps[i].List)
		}
		if err != nil {
			return oracle.NotDone(err)
		}
	}
	return nil
}

// isolation runs transactions from one application node. Chaos hits both it and the server.
func isolation(level pgx.TxIsoLevel, promise oracle.Isolation) func(*dst.World) {
	do := func(ctx context.Context, pool *pgxpool.Pool, steps []oracle.Step) error {
		err := pgx.BeginTxFunc(ctx, pool, pgx.TxOptions{IsoLevel: level}, func(tx pgx.Tx) error { return runSteps(ctx, tx, steps) })
		if hasCode(err, serializationFailure) {
			return oracle.NotDone(err)
		}
		return err
	}
	return func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: createLists, Settings: map[string]string{"deadlock_timeout": "50ms"}})
		c := cluster.New(w, cluster.Spec[*pgxpool.Pool]{
			Open:    func(*cluster.Node) (*pgxpool.Pool, error) { return pgxpool.New(context.Background(), db.URL()) },
			Sizes:   []int{1},
			Durable: true,
			Load:    dst.Workload{Clients: 4, Until: 10 * time.Second},
		})
		c.Run(cluster.Of(cluster.TransactionCalls[*pgxpool.Pool]{Do: do, Isolation: promise}))
	}
}

func TestSerializable(t *testing.T) {
	dst.Run(t, isolation(pgx.Serializable, oracle.Serializable))
}

func TestRepeatableReadHasWriteSkew(t *testing.T) {
	dst.Run(t, isolation(pgx.RepeatableRead, oracle.Serializable), dst.Seeds(50), dst.ExpectFailure(`serializability violated: .*\(G2\)`))
}

func TestRepeatableReadIsSnapshotIsolation(t *testing.T) {
	dst.Run(t, isolation(pgx.RepeatableRead, oracle.SnapshotIsolation))
}

func TestReadCommittedIsWeaker(t *testing.T) {
	dst.Run(t, isolation(pgx.ReadCommitted, oracle.SnapshotIsolation), dst.Seeds(50), dst.ExpectFailure("snapshot isolation violated"))
}
