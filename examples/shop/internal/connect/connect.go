// Package connect opens the shop's connections, as the environment configures them.
package connect

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

// Database returns a pool for DATABASE_URL.
func Database() *pgxpool.Pool {
	config, err := pgxpool.ParseConfig(os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	config.MaxConns, config.ConnConfig.ConnectTimeout = 3, time.Second
	// New connections find the new primary after a failover.
	config.MaxConnLifetime = 20 * time.Second
	// Without this, a client that loses power in a transaction keeps its row locks for two hours.
	config.ConnConfig.RuntimeParams["idle_in_transaction_session_timeout"] = "5s"
	pool, err := pgxpool.NewWithConfig(context.Background(), config)
	if err != nil {
		log.Fatal(err)
	}
	return pool
}

// Redis returns a client for REDIS_URL.
func Redis() *redis.Client {
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil {
		log.Fatal(err)
	}
	return redis.NewClient(options)
}
