//go:build dst

package alertmanager_test

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/dstkit/dst/cluster"
	mesh "github.com/prometheus/alertmanager/cluster"
	"github.com/prometheus/alertmanager/eventrecorder"
	"github.com/prometheus/alertmanager/silence"
	"github.com/prometheus/client_golang/prometheus"
)

const (
	snapshotFile = "/silences"
	tlsFile      = "/etc/cluster.yml"
	tlsConfig    = `tls_server_config: {cert_file: /etc/node.pem, key_file: /etc/node.pem}`
)

// settings are the flags that differ from their defaults.
type settings struct {
	maintenance time.Duration // --data.maintenance-interval
	tlsFile     string        // --cluster.tls-config
}

// A node is the part of Alertmanager that replicates silences, wired as in its package app.
type node struct {
	peer        *mesh.Peer
	silences    *silence.Silences
	silencer    *silence.Silencer
	stop        chan struct{}
	maintenance sync.WaitGroup
}

func (s settings) spec() cluster.Spec[*node] {
	return cluster.Spec[*node]{
		Open:    s.open,
		Files:   map[string]string{tlsFile: tlsConfig},
		Prepare: func(n *cluster.Node) { n.WriteCertificate("/etc/node.pem", "/etc/node.pem") },
	}
}

func (s settings) open(host *cluster.Node) (*node, error) {
	logger := slog.Default()
	registry := prometheus.NewRegistry()
	transport, err := mesh.GetTLSTransportConfig(s.tlsFile)
	if err != nil {
		return nil, err
	}
	var peers []string
	for _, peer := range host.Peers {
		peers = append(peers, peer.Name()+":9094")
	}
	n := &node{stop: make(chan struct{})}
	n.peer, err = mesh.Create(logger, registry, "0.0.0.0:9094", host.Addr().String()+":9094", peers,
		true, mesh.DefaultPushPullInterval, mesh.DefaultGossipInterval, mesh.DefaultTCPTimeout,
		mesh.DefaultResolvePeersTimeout, mesh.DefaultProbeTimeout, mesh.DefaultProbeInterval,
		transport, false, "", "")
	if err != nil {
		return nil, err
	}
	n.silences, err = silence.New(silence.Options{
		SnapshotFile: snapshotFile,
		Retention:    120 * time.Hour,
		Logger:       logger,
		Metrics:      registry,
	})
	if err != nil {
		return nil, err
	}
	n.silences.SetBroadcast(n.peer.AddState("sil", n.silences, registry).Broadcast)
	n.maintenance.Go(func() { n.silences.Maintenance(s.maintenance, snapshotFile, n.stop, nil) })
	n.silencer = silence.NewSilencer(n.silences, logger, eventrecorder.Recorder{})
	if err := n.peer.Join(mesh.DefaultReconnectInterval, mesh.DefaultReconnectTimeout); err != nil {
		logger.Warn("join failed", "err", err) // the peer retries
	}
	go n.peer.Settle(context.Background(), 10*mesh.DefaultGossipInterval)
	return n, nil
}

func (n *node) Close() error {
	close(n.stop)
	n.maintenance.Wait()
	return n.peer.Leave(10 * time.Second)
}
