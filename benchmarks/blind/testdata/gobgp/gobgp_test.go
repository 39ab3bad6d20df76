//go:build dst

// Package gobgp tests a network of routers that embed github.com/osrg/gobgp.
package gobgp

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/osrg/gobgp/v4/api"
	"github.com/osrg/gobgp/v4/pkg/apiutil"
	"github.com/osrg/gobgp/v4/pkg/server"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

// After the faults, all sessions come up, and every router has the announced routes and no others.
func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		net := newNetwork(w)
		c := cluster.New(w, cluster.Spec[*router]{
			Open:  net.open,
			Sizes: []int{3, 4},
			Load: dst.Workload{
				Until:    90 * time.Second,
				Interval: 2 * time.Second,
				Timeout:  5 * time.Second,
				Patience: 6 * time.Minute, // a router waits four minutes for an OPEN message
				Checks:   dst.AllChecks,
			},
		})
		workloads := []cluster.Workload[*router]{{Start: routing}}
		if net.hubs > 1 {
			workloads = append(workloads, cluster.Membership(net.join, net.leave))
		}
		// A reset also repairs a session, so each seed has only some of the commands.
		for _, command := range []cluster.Workload[*router]{
			cluster.NodeOp("reset", 8, reset),
			cluster.NodeOp("disable", 3, disable),
			cluster.NodeOp("reconfigure", 4, reconfigure),
			cluster.NodeOp("filter", 8, filter),
			cluster.NodeOp("inspect", 8, inspect),
			cluster.Op("recreate VRF", 4, recreateVRF),
		} {
			if w.Rand().IntN(2) == 0 {
				workloads = append(workloads, command)
			}
		}
		c.Run(workloads...)
	})
}

// routing announces and withdraws routes, and compares the routers' tables with the announcements.
func routing(_ *dst.World, c *cluster.Cluster[*router]) cluster.Plan {
	begun := false
	write := func(ctx context.Context, client int, _ string) error { return c.Call(ctx, client, change) }
	poll := func() error {
		if begun && !c.Healed() {
			return nil // a restarted router has no data to recover
		}
		return converged(c)
	}
	return cluster.Plan{
		Ops:     []dst.Op{{Name: "change", Weight: 100, Do: func(ctx context.Context, call dst.Call) error { return write(ctx, call.Client, "") }}},
		Write:   write,
		Begin:   func() { begun = true },
		Goal:    "the routes converge",
		CatchUp: func([]*cluster.Node) func() error { return poll },
	}
}

// converged checks each router against the announcements of all.
func converged(c *cluster.Cluster[*router]) error {
	announced := map[string][]string{}
	collect := func(ctx context.Context, r *router) error {
		r.mu.Lock()
		defer r.mu.Unlock()
		for prefix, tag := range r.own {
			announced[prefix] = append(announced[prefix], tag)
		}
		var down error
		err := r.ListPeer(ctx, &api.ListPeerRequest{}, func(p *api.Peer) {
			if p.State.SessionState != api.PeerState_SESSION_STATE_ESTABLISHED {
				down = fmt.Errorf("the session with %s is %v", p.State.NeighborAddress, p.State.SessionState)
			}
		})
		return errors.Join(err, down)
	}
	compare := func(_ context.Context, r *router) error { return r.compare(announced) }
	for _, step := range []func(context.Context, *router) error{collect, compare} {
		for _, n := range c.Nodes() {
			if err := c.Do(n, step); err != nil {
				return fmt.Errorf("router %q: %w", n.Name(), err)
			}
		}
	}
	return nil
}

// compare checks the global table, and the copy of it that the router's watcher has built.
func (r *router) compare(announced map[string][]string) error {
	if r.isRouteServer() {
		return nil
	}
	paths, err := r.list(api.TableType_TABLE_TYPE_GLOBAL, "")
	if err != nil {
		return err
	}
	best := map[string]string{}
	for _, p := range paths {
		prefix := p.Nlri.String()
		if p.Stale {
			return fmt.Errorf("the route to %q from %v stays stale", prefix, p.PeerAddress)
		}
		if !slices.Contains(announced[prefix], tagOf(p)) {
			return fmt.Errorf("nobody announces the route to %q with tag %q from %v", prefix, tagOf(p), p.PeerAddress)
		}
		if p.Best {
			best[prefix] = tagOf(p)
		}
	}
	for _, prefix := range slices.Sorted(maps.Keys(announced)) {
		if best[prefix] == "" {
			return fmt.Errorf("no route to %q", prefix)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return oracle.Agree(map[string]map[string]string{"table": best, "watcher": r.watched})
}

// linger waits for up to three seconds, and often not at all.
func linger() { time.Sleep(time.Duration(rand.IntN(2)) * rand.N(3*time.Second)) }

// reset resets a session, in most calls softly.
func reset(ctx context.Context, r *router, n *cluster.Node) error {
	if !r.configures(n) {
		return nil
	}
	if rand.IntN(8) == 0 {
		return r.ShutdownPeer(ctx, &api.ShutdownPeerRequest{Address: n.Addr().String()})
	}
	direction := api.ResetPeerRequest_Direction(1 + rand.IntN(3))
	return r.ResetPeer(ctx, &api.ResetPeerRequest{Address: n.Addr().String(), Soft: rand.IntN(4) > 0, Direction: direction})
}

// disable takes a neighbor out of service for a moment.
func disable(_ context.Context, r *router, n *cluster.Node) error {
	if !r.configures(n) {
		return nil
	}
	err := r.DisablePeer(background, &api.DisablePeerRequest{Address: n.Addr().String()})
	linger()
	return errors.Join(err, r.EnablePeer(background, &api.EnablePeerRequest{Address: n.Addr().String()}))
}

// reconfigure gives a neighbor new settings, either in place or by deleting and adding it.
func reconfigure(ctx context.Context, r *router, n *cluster.Node) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.configures(n) || !r.peers[n] {
		return nil
	}
	if rand.IntN(2) == 0 {
		_, err := r.UpdatePeer(ctx, &api.UpdatePeerRequest{Peer: r.neighbor(n), DoSoftResetIn: true})
		return err
	}
	err := r.DeletePeer(background, &api.DeletePeerRequest{Address: n.Addr().String()})
	return errors.Join(err, r.AddPeer(background, &api.AddPeerRequest{Peer: r.neighbor(n)}))
}

// filter rejects the routes from or to a neighbor for a moment.
func filter(_ context.Context, r *router, n *cluster.Node) error {
	if !r.configures(n) {
		return nil
	}
	name := fmt.Sprint("filter", rand.Uint64())
	set := &api.DefinedSet{DefinedType: api.DefinedType_DEFINED_TYPE_NEIGHBOR, Name: name, List: []string{n.Addr().String() + "/32"}}
	policy := &api.Policy{Name: name, Statements: []*api.Statement{{
		Name:       name,
		Conditions: &api.Conditions{NeighborSet: &api.MatchSet{Name: name, Type: api.MatchSet_TYPE_ANY}},
		Actions:    &api.Actions{RouteAction: api.RouteAction_ROUTE_ACTION_REJECT},
	}}}
	assignment := &api.PolicyAssignment{Name: "global", Direction: api.PolicyDirection(1 + rand.IntN(2)), Policies: []*api.Policy{policy}}
	if r.isRouteServer() {
		assignment.Name = n.Addr().String()
	}
	refresh := &api.ResetPeerRequest{Address: n.Addr().String(), Soft: true, Direction: api.ResetPeerRequest_DIRECTION_BOTH}
	err := errors.Join(
		r.AddDefinedSet(background, &api.AddDefinedSetRequest{DefinedSet: set}),
		r.AddPolicy(background, &api.AddPolicyRequest{Policy: policy}),
		r.AddPolicyAssignment(background, &api.AddPolicyAssignmentRequest{Assignment: assignment}),
		r.ResetPeer(background, refresh),
	)
	linger()
	return errors.Join(
		err,
		r.DeletePolicyAssignment(background, &api.DeletePolicyAssignmentRequest{Assignment: assignment}),
		r.ResetPeer(background, refresh),
		r.DeletePolicy(background, &api.DeletePolicyRequest{Policy: policy, All: true}),
		r.DeleteDefinedSet(background, &api.DeleteDefinedSetRequest{DefinedSet: set, All: true}),
	)
}

// inspect watches the events for a moment, and reads the tables of a neighbor.
func inspect(ctx context.Context, r *router, n *cluster.Node) error {
	if !r.configures(n) {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	callbacks := server.WatchEventMessageCallbacks{
		OnPathUpdate: func([]*apiutil.Path, time.Time) {},
		OnPeerUpdate: func(*apiutil.WatchEventMessage_PeerEvent, time.Time) {},
	}
	err := r.WatchEvent(ctx, callbacks, server.WatchPeer(), server.WatchUpdate(true, "", ""), server.WatchPostUpdate(true, "", ""))
	linger()
	_, errIn := r.list(api.TableType_TABLE_TYPE_ADJ_IN, n.Addr().String())
	_, errOut := r.list(api.TableType_TABLE_TYPE_ADJ_OUT, n.Addr().String())
	return errors.Join(err, errIn, errOut, r.ListPeer(ctx, &api.ListPeerRequest{EnableAdvertised: true}, func(*api.Peer) {}))
}
