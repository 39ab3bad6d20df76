//go:build dst

package workload

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/hashicorp/memberlist"
)

const (
	interval = 200 * time.Millisecond
	// A node suspects a silent peer within two probes of at most 8 intervals each, and marks it
	// as failed 4 intervals later.
	detectionIntervals = 25
)

var names = []string{"a", "b", "c"}

// TestMembership checks that an isolated node notices, and that the cluster forms again.
func TestMembership(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		sizes := make([]atomic.Int64, len(names))
		for i, name := range names {
			w.Host(name, func() error { return runNode(w, name, &sizes[i]) })
		}
		w.Chaos(dst.Chaos{}).Wait()
		w.Eventually("the cluster is complete", 3*time.Minute, func() error {
			for i, name := range names {
				if size := int(sizes[i].Load()); size != len(names) {
					return fmt.Errorf("%s lists %d members", name, size)
				}
			}
			return nil
		})
	})
}

func runNode(w *dst.World, name string, size *atomic.Int64) error {
	size.Store(0)
	var peers heartbeats
	config := memberlist.DefaultLANConfig()
	config.BindAddr = w.Host(name).Addr().String()
	config.ProbeInterval, config.ProbeTimeout, config.TCPTimeout = interval, interval/2, time.Second
	config.EnableCompression = false
	config.Delegate = &peers
	list, err := memberlist.Create(config)
	if err != nil {
		return err
	}
	for {
		time.Sleep(interval)
		members := list.Members()
		size.Store(int64(len(members)))
		if len(members) < len(names) {
			for _, peer := range names {
				list.Join([]string{w.Host(peer).Addr().String()})
			}
			peers.missed.Store(0)
		} else if peers.missed.Add(1) > detectionIntervals {
			w.Fatalf("%s has heard from no peer for %v, but still lists all members", name, detectionIntervals*interval)
		}
		for _, member := range members {
			if member.Name != name {
				list.SendBestEffort(member, []byte("heartbeat"))
			}
		}
	}
}

// heartbeats is a memberlist.Delegate that receives the application's own messages.
type heartbeats struct {
	missed atomic.Int64 // intervals since the last message from any peer
}

func (h *heartbeats) NotifyMsg([]byte)              { h.missed.Store(0) }
func (*heartbeats) NodeMeta(int) []byte             { return nil }
func (*heartbeats) GetBroadcasts(_, _ int) [][]byte { return nil }
func (*heartbeats) LocalState(bool) []byte          { return nil }
func (*heartbeats) MergeRemoteState([]byte, bool)   {}
