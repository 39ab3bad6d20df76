//go:build dst

package alertmanager_test

import (
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// known are the bug of TestLateExtension, and the three missing calls of Close in README.md.
var known = []dst.Option{
	dst.KnownFailure(`only in \w:\n(  .*\n|[-+]\s+"mutes .*\n)+  }$`),
	dst.KnownFailure(`connection leak: .* opened in cluster\.dialTLSConn .*nothing refers`),
	dst.KnownFailure(`(connection|socket) leak: .* opened in cluster\.\(\*TLSTransport\)\.listen .*nothing refers`),
	dst.KnownFailure(`file leak: .* opened in silence\.openReplace`),
}

// All nodes agree on the members, on the silences, and on the alerts that these mute.
func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		s := settings{maintenance: 15 * time.Minute}
		if w.Rand().IntN(2) == 0 {
			s.maintenance = 5 * time.Second
		}
		if w.Rand().IntN(4) == 0 {
			s.tlsFile = tlsFile
		}
		spec := s.spec()
		spec.Durable = true // Gossip allows lost writes, but the snapshots have to load
		spec.Load = dst.Workload{
			Until:    time.Minute,
			Interval: time.Second,
			Patience: 5 * time.Minute,
			Checks:   dst.AllChecks,
		}
		cluster.New(w, spec).Run(
			cluster.Gossip(announce, view),
			cluster.Op("create", 10, create),
			cluster.Op("extend", 15, extend),
			cluster.Op("expire", 10, expire),
		)
	}, known...)
}
