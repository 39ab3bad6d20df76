//go:build dst

package stan_test

import (
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

const config = `
ping_interval: "3s"
cluster {
  listen: "0.0.0.0:6222", no_advertise: true
  routes: [{{range .Peers}}{{if ne .Name $.Name}}"nats://{{.Name}}:6222", {{end}}{{end}}]
}
streaming {
  id: "c", store: "file", dir: "/data/store", hb_interval: "3s", hb_timeout: "2s", hb_fail_count: 2
  file { slice_max_msgs: {{pick 10 1000}}, compact_interval: 5, compact_min_size: {{pick 100 1000000}} }
  store_limits { channels { "tmp.*": {max_msgs: 5, max_inactivity: "{{pick "2s" "1h"}}"} } }
  cluster {
    node_id: "{{.Name}}", peers: [{{range .Peers}}{{if ne .Name $.Name}}"{{.Name}}", {{end}}{{end}}]
    log_path: "/data/raft", sync: true, raft_logging: true, trailing_logs: {{pick 2 20 10000}}
    raft_heartbeat_timeout: "500ms", raft_election_timeout: "500ms", raft_lease_timeout: "500ms"
  }
}`

// known matches the failures in README.md.
var known = dst.KnownFailure(`verify file version|(at least once|at most once|durability) violated|expected size|nil pointer|log not found|flushOutbound`)

func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		spec := cluster.Spec[*client]{
			Main:    dst.Main("./node", "-c", "/etc/stan.conf", "--clustered"),
			Files:   map[string]string{"/etc/stan.conf": config},
			Open:    open,
			Sizes:   []int{3},
			Quorum:  true,
			Durable: true,
			Load:    dst.Workload{Timeout: 4 * time.Second, Patience: time.Minute},
		}
		if w.Rand().IntN(3) > 0 { // few nodes start after a power loss, which would hide the other bugs
			spec.Chaos.Kinds = dst.DefaultKinds &^ (dst.PowerLosses | dst.RestartStorm | dst.AllAtOnce)
		}
		workloads := []cluster.Workload[*client]{
			cluster.Of(cluster.LogCalls[*client]{Add: publishTo("log"), Read: readReplica}),
			cluster.Op("limited channel", 20, publishToLimitedChannel),
			cluster.Op("snapshot", 8, snapshot),
		}
		if w.Rand().IntN(3) == 0 { // a consumer keeps its client busy for over a second
			workloads = append(workloads, cluster.Of(cluster.QueueCalls[*client]{Send: publishTo("jobs"), Receive: receive}))
		}
		cluster.New(w, spec).Run(workloads...)
	}, known)
}
