//go:build dst

package serf_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
)

// An agent is killed when it is about to write the new content of a file.
func TestStateFiles(t *testing.T) {
	t.Run("tags", func(t *testing.T) {
		killDuring(t, "tags", func(ctx context.Context, agent string) error { return setTag(ctx, agent, "", "v") })
	})
	t.Run("keyring", func(t *testing.T) { killDuring(t, "keyring", installKey) })
}

func killDuring(t *testing.T, file string, change func(context.Context, string) error) {
	finding.Shows(t, 5, func(w *dst.World) error {
		c := startAgents(w, 1, fmt.Sprintf("-%s-file=/var/serf/%s", file, file))
		a := c.Nodes()[0]
		if err := c.Do(a, change); err != nil {
			w.Fatalf("%v", err)
		}
		w.At(a.BeforeFile(dst.FileWrite, "/var/serf/"+file+"*")).Crash()
		if err := c.Do(a, change); err == nil {
			w.Fatalf("the agent was not killed")
		}
		a.Restart()
		time.Sleep(5 * time.Second)
		return logged(w, c, a, "Failed to decode "+file+" file")
	})
}

// An agent restarts while a query is gossiped, and is slow to return from memberlist.Create.
func TestEarlyQuery(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		c := startAgents(w, 2, "{{if .Index}}-retry-join=a -retry-interval=1s{{end}}")
		a := c.Nodes()[0]
		b := c.Nodes()[1]
		w.At(b.BeforeLine("memberlist.go:setAlive+*")).Stall(300 * time.Millisecond)
		b.Restart()
		err := c.Do(a, func(ctx context.Context, agent string) error {
			_, err := query(ctx, agent)
			return err
		})
		if err != nil {
			w.Fatalf("%v", err)
		}
		time.Sleep(5 * time.Second)
		return logged(w, c, b, "nil pointer dereference")
	}, dst.AllowPanics())
}

// startAgents starts agents with some flags, and gives them time to join.
func startAgents(w *dst.World, size int, flags string) *cluster.Cluster[string] {
	spec := agents()
	spec.Args = "agent -rpc-addr=0.0.0.0:7373 " + flags
	spec.Sizes = []int{size}
	c := cluster.New(w, spec)
	time.Sleep(5 * time.Second)
	return c
}

// logged returns an error if the agent has printed a message. Otherwise the agent has to respond.
func logged(w *dst.World, c *cluster.Cluster[string], n *cluster.Node, message string) error {
	for _, line := range n.Output() {
		if strings.Contains(line.Text, message) {
			return fmt.Errorf("agent %s exited: %s", n.Name(), line.Text)
		}
	}
	err := c.Do(n, func(ctx context.Context, agent string) error {
		_, err := stats(ctx, agent)
		return err
	})
	if err != nil {
		w.Fatalf("%v", err)
	}
	return nil
}
