//go:build dst

// Package alertmanager tests the replication of silences in Alertmanager v0.20.0.
package alertmanager

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-kit/kit/log"
	"github.com/go-kit/kit/log/level"
	mesh "github.com/prometheus/alertmanager/cluster"
	"github.com/prometheus/alertmanager/silence"
	"github.com/prometheus/alertmanager/silence/silencepb"
	"github.com/prometheus/alertmanager/types"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/model"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

const (
	snapshotFile = "/silences"
	operator     = "operator" // the author of the silences that any node may change
)

var alerts = []string{"CPU", "Disk", "Errors", "Latency", "Memory", "Queue"}

// All nodes agree on the members, on the silences, and on the alerts that these mute.
func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		maintenance := []time.Duration{5 * time.Second, 15 * time.Minute}[w.Rand().IntN(2)]
		c := cluster.New(w, cluster.Spec[*node]{
			Open:    func(n *cluster.Node) (*node, error) { return open(n, maintenance) },
			Prepare: func(n *cluster.Node) { n.StopTimeout(30 * time.Second) }, // Leave may take 10 s
			Durable: true,                                                      // Gossip allows lost writes, but the snapshots have to load
			// A node exchanges its full state with only one peer a minute.
			Load: dst.Workload{Interval: time.Second, Patience: 5 * time.Minute, Checks: dst.AllChecks},
		})
		c.Run(
			cluster.Gossip(announce, view),
			cluster.Op("create", 10, create),
			cluster.Op("extend", 15, extend),
			cluster.Op("expire", 10, expire),
		)
	})
}

// A node is the part of Alertmanager that replicates silences.
type node struct {
	logger      log.Logger
	peer        *mesh.Peer
	silences    *silence.Silences
	silencer    *silence.Silencer
	stop        chan struct{}
	maintenance sync.WaitGroup
}

func open(host *cluster.Node, maintenance time.Duration) (n *node, err error) {
	n = &node{logger: level.NewFilter(log.NewLogfmtLogger(os.Stderr), level.AllowInfo()), stop: make(chan struct{})}
	registry := prometheus.NewRegistry()
	var peers []string
	for _, peer := range host.Peers {
		peers = append(peers, peer.Name()+":9094")
	}
	n.peer, err = mesh.Create(n.logger, registry, "0.0.0.0:9094", host.Addr().String()+":9094", peers,
		true, mesh.DefaultPushPullInterval, mesh.DefaultGossipInterval, mesh.DefaultTcpTimeout,
		mesh.DefaultProbeTimeout, mesh.DefaultProbeInterval)
	if err != nil {
		return nil, err
	}
	n.silences, err = silence.New(silence.Options{SnapshotFile: snapshotFile, Retention: 120 * time.Hour, Logger: n.logger})
	if err != nil {
		return nil, err
	}
	n.silences.SetBroadcast(n.peer.AddState("sil", n.silences, registry).Broadcast)
	n.maintenance.Go(func() { n.silences.Maintenance(maintenance, snapshotFile, n.stop) })
	n.silencer = silence.NewSilencer(n.silences, types.NewMarker(registry), n.logger)
	if err := n.peer.Join(mesh.DefaultReconnectInterval, mesh.DefaultReconnectTimeout); err != nil {
		_ = n.logger.Log("join", err) // the peer retries
	}
	go n.peer.Settle(context.Background(), 10*mesh.DefaultGossipInterval)
	return n, nil
}

func (n *node) Close() error {
	if err := n.peer.Leave(10 * time.Second); err != nil {
		_ = n.logger.Log("leave", err) // Alertmanager only warns too
	}
	close(n.stop)
	n.maintenance.Wait()
	return nil
}

func newSilence(author, alert string, length time.Duration) *silencepb.Silence {
	matchers := []*silencepb.Matcher{{Name: "alertname", Pattern: alert}}
	now := time.Now().UTC()
	return &silencepb.Silence{Matchers: matchers, StartsAt: now, EndsAt: now.Add(length), CreatedBy: author}
}

// pick returns a copy of one of the author's active silences, or nil.
func (n *node) pick(author string) (*silencepb.Silence, error) {
	list, _, err := n.silences.Query(silence.QState(types.SilenceStateActive))
	list = slices.DeleteFunc(list, func(s *silencepb.Silence) bool { return s.CreatedBy != author })
	if len(list) == 0 {
		return nil, err
	}
	return list[rand.N(len(list))], nil
}

func (n *node) set(s *silencepb.Silence) error {
	_, err := n.silences.Set(s)
	return err
}

// announce puts the value into the comment of a silence that only this node changes.
func announce(_ context.Context, n *node, name, value string) error {
	s, err := n.pick(name)
	if err != nil {
		return err
	}
	if s == nil {
		s = newSilence(name, name, 24*time.Hour)
	}
	s.Comment = value
	return n.set(s)
}

func create(_ context.Context, n *node) error {
	s := newSilence(operator, alerts[rand.N(len(alerts))], time.Second+rand.N(30*time.Second))
	s.Comment = strings.Repeat("x", rand.N(700)) // a long one is sent over TCP
	return n.set(s)
}

func extend(_ context.Context, n *node) error {
	s, err := n.pick(operator)
	if s == nil {
		return err
	}
	s.EndsAt = time.Now().UTC().Add(24 * time.Hour)
	return n.set(s)
}

func expire(_ context.Context, n *node) error {
	s, err := n.pick(operator)
	if s == nil {
		return err
	}
	return n.silences.Expire(s.Id)
}

// view returns the announced values, and everything else on which the nodes have to agree.
func view(_ context.Context, n *node) (map[string]string, error) {
	list, _, err := n.silences.Query()
	if err != nil {
		return nil, err
	}
	// A node that has lost its silence creates another. The newest comment counts.
	slices.SortFunc(list, func(a, b *silencepb.Silence) int {
		return a.UpdatedAt.Compare(b.UpdatedAt)
	})
	values := map[string]string{"members": fmt.Sprint(n.peer.ClusterSize())}
	for _, s := range list {
		values["silence "+s.Id] = s.EndsAt.Format(time.StampMilli)
		if s.CreatedBy != operator {
			values[s.CreatedBy] = s.Comment
		}
	}
	for _, alert := range alerts {
		values["mutes "+alert] = fmt.Sprint(n.silencer.Mutes(model.LabelSet{"alertname": model.LabelValue(alert)}))
	}
	return values, nil
}
