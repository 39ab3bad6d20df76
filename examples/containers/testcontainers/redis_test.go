//go:build containers

package testcontainers_test

import (
	"strings"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"
	"github.com/stretchr/testify/require"
	tc "github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/modules/redis"
	"github.com/testcontainers/testcontainers-go/network"
	"github.com/testcontainers/testcontainers-go/wait"
)

func startRedis(t *testing.T, image string, options ...tc.ContainerCustomizer) (*redis.RedisContainer, *goredis.Client) {
	t.Helper()
	c, err := redis.Run(t.Context(), image, options...)
	started(t, c, err)
	addr, err := c.PortEndpoint(t.Context(), "6379/tcp", "")
	require.NoError(t, err)
	client := goredis.NewClient(&goredis.Options{Addr: addr, TLSConfig: c.TLSConfig()})
	t.Cleanup(func() { require.NoError(t, client.Close()) })
	require.NoError(t, client.Ping(t.Context()).Err())
	return c, client
}

func TestRedisSettings(t *testing.T) {
	_, client := startRedis(t, "redis:7", redis.WithConfigFile("testdata/redis.conf"), redis.WithSnapshotting(10, 2), redis.WithTLS())
	require.Equal(t, "7340032", client.ConfigGet(t.Context(), "maxmemory").Val()["maxmemory"])
	require.Equal(t, "10 2", client.ConfigGet(t.Context(), "save").Val()["save"])
}

// Redis prints this line from version 7.2 on, and Debian 12 has 7.0.
func TestRedisReadyLine(t *testing.T) {
	startRedis(t, "redis:7.4-alpine", tc.WithWaitStrategy(wait.ForLog("Ready to accept connections tcp")))
}

func TestValkeyInShell(t *testing.T) {
	c, _ := startRedis(t, "valkey/valkey:8", tc.WithEnv(map[string]string{"LIMIT": "5"}), tc.WithCmd("sh", "-c", "valkey-server --databases $LIMIT"))
	require.Equal(t, "databases\n5", run(t, c, "valkey-cli", "config", "get", "databases"))
}

func TestReplicaInNetwork(t *testing.T) {
	n, err := network.New(t.Context())
	require.NoError(t, err)
	tc.CleanupNetwork(t, n)
	_, primary := startRedis(t, "redis:7", network.WithNetwork([]string{"first"}, n))
	require.NoError(t, primary.Set(t.Context(), "k", "v", 0).Err())
	_, replica := startRedis(t, "redis:7", network.WithNetwork(nil, n), tc.WithCmd("--replicaof", "first", "6379"))
	require.Eventually(t, func() bool { return replica.Get(t.Context(), "k").Val() == "v" }, time.Minute, time.Second)
}

func TestReuse(t *testing.T) {
	first, _ := startRedis(t, "redis:7", tc.WithReuseByName("cache"))
	second, _ := startRedis(t, "redis:7", tc.WithReuseByName("cache"))
	require.Equal(t, first.GetContainerID(), second.GetContainerID())
}

type lines chan string

func (l lines) Accept(entry tc.Log) { l <- string(entry.Content) }

func TestFollowLogs(t *testing.T) {
	log := make(lines, 1000)
	_, client := startRedis(t, "redis:7", tc.WithLogConsumers(log))
	time.Sleep(7 * time.Second) // the client connects anew after five
	require.NoError(t, client.Save(t.Context()).Err())
	var all string
	for !strings.Contains(all, "DB saved on disk") {
		all += <-log
	}
	require.Equal(t, 1, strings.Count(all, "Ready to accept connections"))
}

func TestCopy(t *testing.T) {
	c, err := tc.Run(t.Context(), "redis:7", tc.WithCmd("sleep", "600"), tc.WithWaitStrategy(wait.ForExec([]string{"true"})))
	started(t, c, err)
	require.NoError(t, c.CopyToContainer(t.Context(), []byte("#!/bin/sh\necho \"$1\" >out\n"), "/usr/local/bin/note", 0o755))
	run(t, c, "/usr/local/bin/note", "two words")
	r, err := c.CopyFileFromContainer(t.Context(), "/data/out")
	require.NoError(t, err)
	require.Equal(t, "two words\n", readAll(t, r))
	require.NoError(t, r.Close())
}
