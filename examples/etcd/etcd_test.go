//go:build dst

package etcd_test

import (
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// Small thresholds make snapshots and batches frequent.
const config = `
name: {{.Name}}
data-dir: /var/lib/etcd
listen-client-urls: http://0.0.0.0:2379
listen-peer-urls: http://0.0.0.0:2380
advertise-client-urls: http://{{.Name}}:2379
initial-advertise-peer-urls: http://{{.Name}}:2380
initial-cluster: {{peers "%s=http://%s:2380"}}
initial-cluster-state: {{if .Joining}}existing{{else}}new{{end}}
snapshot-count: {{pick 5 20 100 10000}}
snapshot-catchup-entries: {{pick 1 10 100}}
compaction-batch-limit: {{pick 1 10 1000}}
watch-progress-notify-interval: {{pick 100000000 600000000000}} # nanoseconds
`

func spec() cluster.Spec[*clientv3.Client] {
	return cluster.Spec[*clientv3.Client]{
		Main:    dst.Main("go.etcd.io/etcd/server/v3@v3.7.5", "--config-file=/etc/etcd.yaml"),
		Files:   map[string]string{"/etc/etcd.yaml": config},
		Open:    connect,
		Sizes:   []int{1, 3, 3, 3, 5},
		Quorum:  true,
		Durable: true,
		Load:    dst.Workload{Checks: dst.AllChecks},
	}
}

func start(w *dst.World) *cluster.Cluster[*clientv3.Client] { return cluster.New(w, spec()) }

func TestStore(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		writer, watcher := write, watch
		switch w.Rand().IntN(10) { // a bug in one feature must not hide the others
		case 1:
			watcher = watchWithProgress
		case 2:
			w.Logf("writes also read an earlier revision")
			writer = writeAfterRead
		}
		start(w).Run(
			cluster.Map(put, get, swap),
			cluster.Feed(writer, list, watcher, compact),
			cluster.Op("defragment", 3, defragment),
			cluster.Membership(join, leave),
		)
	})
}

func startWithLostDisks(w *dst.World) *cluster.Cluster[*clientv3.Client] {
	replicated := spec()
	replicated.Sizes = []int{3, 3, 5}
	replicated.Chaos.LostDisks = true
	return cluster.New(w, replicated)
}

// A member that has lost its disk is removed, and a new one is added.
func TestLostDisks(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		startWithLostDisks(w).Run(cluster.Map(put, get, swap), cluster.Membership(join, leave))
	})
}

// This deployment has a planted bug: it just restarts such a member.
func TestEmptyMember(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		startWithLostDisks(w).Run(cluster.Map(put, get, swap))
	}, dst.Seeds(20), dst.ExpectFailure("already been bootstrapped|Was the raft log corrupted"))
}
