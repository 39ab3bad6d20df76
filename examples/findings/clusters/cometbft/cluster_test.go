//go:build dst

// Package cometbft tests the validators of github.com/cometbft/cometbft.
package cometbft

import (
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

const config = `
proxy_app = "kvstore"
[rpc]
laddr = "tcp://0.0.0.0:26657"
[p2p]
addr_book_strict = false
persistent_peers = "" # from the environment
[consensus]
timeout_propose = "1s"
create_empty_blocks = `

func spec(emptyBlocks string) cluster.Spec[string] {
	return cluster.Spec[string]{
		Main:    dst.Main("github.com/cometbft/cometbft/cmd/cometbft", "start", "--home", home),
		Files:   map[string]string{home + "/config/config.toml": config + emptyBlocks},
		Prepare: prepare,
		Sizes:   []int{4}, // so that a majority is more than two thirds
		Quorum:  true,
		Durable: true,
		Load:    dst.Workload{Interval: time.Second, Timeout: 5 * time.Second, Checks: dst.AllChecks},
	}
}

func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		cluster.New(w, spec("{{pick true true false}}")).Run(cluster.Log(broadcast, transactions))
	}, dst.Seeds(10))
}
