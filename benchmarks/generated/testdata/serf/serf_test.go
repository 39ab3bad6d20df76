//go:build dst

package serf

import (
	"context"
	"encoding/base64"
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/logutils"
	"github.com/hashicorp/serf/client"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
	"github.com/dstkit/dst/cluster"
)

var api = autocall.API[string]{
	Ready: func(_ context.Context, agent string) error {
		c, err := client.NewRPCClient(agent + ":7373")
		if err != nil {
			return err
		}
		defer c.Close()
		_, err = c.Members()
		return err
	},
	Client: func(_ context.Context, agent string) (any, func(), error) {
		c, err := client.NewRPCClient(agent + ":7373")
		return c, func() { c.Close() }, err
	},
	Examples: []any{key(0), key(1), "*", "query", logutils.LogLevel("DEBUG")},
}

func TestGenerated(t *testing.T) {
	calls := api.Workload()
	none := func(context.Context, string, *cluster.Node) error { return nil }
	dst.Run(t, func(w *dst.World) {
		if c := start(w); len(c.Spec().Files) > 2 { // a new node would not know the current key
			c.Run(calls)
		} else {
			c.Run(calls, cluster.Membership(none, none))
		}
	})
}

// The settings below are those of benchmarks/causes/testdata/serf.

func key(i int) string { return base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "%032d", i)) }

func start(w *dst.World) *cluster.Cluster[string] {
	spec := cluster.Spec[string]{
		Main: dst.Main("github.com/hashicorp/serf/cmd/serf"),
		Args: `agent -config-file=/etc/serf.json -rpc-addr=0.0.0.0:7373 -snapshot=/var/serf/snap -rejoin -retry-interval=5s
			{{range .Peers}}{{if ne .Name $.Name}} -retry-join={{.Name}}{{end}}{{end}} {{pick "-tags-file=/var/serf/tags" ""}}`,
		Files: map[string]string{
			"/var/serf/keep": "",
			"/etc/serf.json": `{"leave_on_terminate": {{pick true false}}, "profile": "{{pick "lan" "lan" "local"}}", "reconnect_interval": "{{pick "30s" "5s"}}"}`,
		},
		Sizes: []int{3, 5},
		Load:  dst.Workload{Interval: time.Second, Timeout: 8 * time.Second, Checks: dst.Returns | dst.NoLeaks},
	}
	if w.Rand().IntN(3) == 0 {
		spec.Args += " -keyring-file=/var/serf/keyring"
		spec.Files["/var/serf/keyring"] = `["` + key(0) + `"]`
	}
	if w.Rand().IntN(2) == 0 { // it writes files without syncing them
		spec.Durable = true
		spec.Chaos.Kinds = dst.DefaultKinds &^ (dst.PowerLosses | dst.RestartStorm | dst.AllAtOnce)
	}
	return cluster.New(w, spec)
}
