//go:build dst

package main_test

import (
	"context"
	"fmt"
	"log"
	"maps"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/udpservice/client"
	"github.com/dstkit/dst/examples/udpservice/naive"
	"github.com/dstkit/dst/examples/udpservice/wire"
	"github.com/dstkit/dst/simnet"
)

// addrs are the nodes' addresses, by the names of their hosts.
var addrs = []string{"a:7000", "b:7000", "c:7000"}

// hostOf returns the name of the host that node id runs on.
func hostOf(id int) string { return strings.TrimSuffix(addrs[id], ":7000") }

// logger returns what the node on a host logs to: the run's log.
func logger(w *dst.World, host string) *log.Logger {
	return log.New(logWriter{w, host}, "", 0)
}

type logWriter struct {
	w    *dst.World
	host string
}

func (l logWriter) Write(b []byte) (int, error) {
	l.w.Logf("%s: %s", l.host, strings.TrimSuffix(string(b), "\n"))
	return len(b), nil
}

// naiveStore is the naive store on three hosts.
type naiveStore [3]atomic.Pointer[naive.Node]

func startNaive(w *dst.World) *naiveStore {
	s := new(naiveStore)
	w.Net().Describe(7000, wire.Describe)
	for id := range addrs {
		w.Host(hostOf(id), func() error {
			n, err := naive.Listen(naive.Config{Nodes: addrs, ID: id, Log: logger(w, hostOf(id))})
			if err != nil {
				return err
			}
			s[id].Store(n)
			return n.Run(context.Background())
		})
	}
	return s
}

// write has some clients put values to a few keys, one put after the other each,
// and returns when all is quiet.
func (s *naiveStore) write(w *dst.World, clients, puts int) {
	var left atomic.Int32
	left.Store(int32(clients))
	for i := range clients {
		w.Host(fmt.Sprint("client", i)).Go(func() {
			defer left.Add(-1)
			c := client.New(addrs[0])
			defer c.Close()
			for j := range puts {
				ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
				_, err := c.Put(ctx, fmt.Sprint("k", w.Rand().IntN(8)), fmt.Sprint(i, "-", j))
				cancel()
				if err != nil {
					w.Logf("client %d: %v", i, err)
				}
			}
		})
	}
	w.Eventually("clients are done", 10*time.Minute, func() error {
		if n := left.Load(); n > 0 {
			return fmt.Errorf("%d clients are not", n)
		}
		return nil
	})
	time.Sleep(2 * time.Second) // for what is still on its way
}

// agree reports whether all replicas hold the same.
func (s *naiveStore) agree() error {
	leader := s[0].Load().State()
	for id := range s {
		if state := s[id].Load().State(); !maps.Equal(state, leader) {
			return fmt.Errorf("%s has %v, the leader %v", hostOf(id), state, leader)
		}
	}
	return nil
}

// On a quiet network nothing is wrong with the naive store.
func TestNaiveCalm(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 2*time.Millisecond)})
		s := startNaive(w)
		s.write(w, 1, 10)
		if err := s.agree(); err != nil {
			w.Failf("%v", err)
		}
		if len(s[0].Load().State()) == 0 {
			w.Failf("nothing was written")
		}
	}, dst.Seeds(50))
}

// On a network that drops and reorders packets, its replicas diverge.
func TestNaiveParts(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{
			Latency: simnet.Uniform(time.Millisecond, 100*time.Millisecond),
			Loss:    0.15,
			Reorder: 0.1,
		})
		s := startNaive(w)
		s.write(w, 2, 8)
		if err := s.agree(); err != nil {
			w.Failf("replicas diverge: %v", err)
		}
	}, dst.ExpectFailure("replicas diverge"))
}
