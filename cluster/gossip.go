package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// Gossip is the workload of a service in which each node spreads a value of its own, such as a tag or
// an entry of a replicated map.
//
// Announce sets the value of the named node, to which the call goes. View returns the value that a
// node knows for each live node, by name. A node that has restarted may have lost its value. It then has
// to learn the value from its peers, or they have to drop it.
//
// After the faults, all views have to converge without further announcements. Then a new value of each
// node has to reach all views.
func Gossip[C any](
	announce func(ctx context.Context, c C, node, value string) error,
	view func(ctx context.Context, c C) (map[string]string, error),
) Workload[C] {
	require("Gossip", "announce", announce != nil)
	require("Gossip", "view", view != nil)
	return Of(gossipCalls[C]{announce, view})
}

type gossipCalls[C any] struct {
	announce func(context.Context, C, string, string) error
	view     func(context.Context, C) (map[string]string, error)
}

type gossipLoad[C any] struct {
	driver[C]
	calls gossipCalls[C]

	// Each node falls silent at some time during the faults, until the views have been compared.
	// Otherwise its next announcement would repair the loss of the last.
	silentAfter [maxSize + 1]float64 // by index, as a share of the workload
	loadStart   atomic.Int64         // since the world began, or 0
	compared    atomic.Bool
}

func (calls gossipCalls[C]) start(d driver[C]) Plan {
	l := &gossipLoad[C]{driver: d, calls: calls}
	random := d.w.Stream("cluster gossip")
	for i := range l.silentAfter {
		l.silentAfter[i] = random.Float64()
	}
	return Plan{
		Ops:    []dst.Op{{Name: "announce", Weight: 100, Do: l.announceOp}},
		Goal:   "all views converge",
		Settle: l.catchUp,
		Begin:  func() { l.loadStart.Store(int64(d.w.Elapsed())) },
	}
}

func (l *gossipLoad[C]) announceOp(ctx context.Context, call dst.Call) error {
	members := l.Nodes()
	m := members[call.Client%len(members)]
	since := time.Duration(l.loadStart.Load())
	speaks := time.Duration(l.silentAfter[m.Index] * float64(l.Spec().Load.Until))
	silent := since > 0 && l.w.Elapsed()-since > speaks && !l.compared.Load()
	if !silent {
		return l.announce(ctx, m, valueOf(call))
	}
	return l.CallNode(ctx, m, func(ctx context.Context, c C) error {
		_, err := l.calls.view(ctx, c)
		return err
	})
}

func (l *gossipLoad[C]) announce(ctx context.Context, m *Node, value string) error {
	return l.CallNode(ctx, m, func(ctx context.Context, c C) error { return l.calls.announce(ctx, c, m.Name(), value) })
}

func (l *gossipLoad[C]) catchUp(nodes []*Node) func() error {
	// While the load runs, the views keep changing.
	converged := !l.Healed()
	announced := map[string]string{}
	views := map[string]map[string]string{}
	reads := new(round)
	read := func(i int) (err error) {
		views[nodes[i].Name()], err = l.view(nodes[i])
		return err
	}
	return func() error {
		if err := reads.run(len(nodes), read); err != nil {
			return err
		}
		if !converged {
			if err := oracle.Agree(views); err != nil {
				return fmt.Errorf("%s\n%w", firstDifference(views), err)
			}
			converged = true
			l.compared.Store(true)
		}
		return l.spread(nodes, views, announced)
	}
}

func (l *gossipLoad[C]) view(m *Node) (map[string]string, error) {
	view := map[string]string{} // an empty view equals a nil one
	err := l.attempt(func(ctx context.Context) error {
		return l.CallNode(ctx, m, func(ctx context.Context, c C) error {
			values, err := l.calls.view(ctx, c)
			maps.Copy(view, values)
			return err
		})
	})
	if err != nil {
		return nil, err // the call may still be running
	}
	return view, nil
}

// firstDifference describes an entry on which two views differ, or returns "". The terminal shows only
// the start of a diff, which may be all context.
func firstDifference(views map[string]map[string]string) string {
	nodes := slices.Sorted(maps.Keys(views))
	for _, node := range nodes {
		for _, key := range slices.Sorted(maps.Keys(views[node])) {
			value := views[node][key]
			for _, other := range nodes {
				otherValue, found := views[other][key]
				if !found {
					return fmt.Sprintf("%q is %q on node %s, but node %s has no such entry", key, value, node, other)
				}
				if otherValue != value {
					return fmt.Sprintf("%q is %q on node %s, but %q on node %s", key, value, node, otherValue, other)
				}
			}
		}
	}
	return ""
}

// spread has each node announce a new value, and returns nil once all views have them.
func (l *gossipLoad[C]) spread(nodes []*Node, views map[string]map[string]string, announced map[string]string) error {
	for _, m := range nodes {
		name := m.Name()
		// An earlier announcement or a restart may have replaced the value.
		if announced[name] != "" && views[name][name] == announced[name] {
			continue
		}
		value, err := l.Probe(func(ctx context.Context, _ int, value string) error { return l.announce(ctx, m, value) })
		if err != nil {
			return err
		}
		announced[name] = value
	}
	for _, viewer := range nodes {
		for _, m := range nodes {
			want := announced[m.Name()]
			got, found := views[viewer.Name()][m.Name()]
			if !found {
				return viewer.wrap(fmt.Errorf("its view has no entry for node %s, which has announced %q", m.Name(), want))
			}
			if got != want {
				return viewer.wrap(fmt.Errorf("its view has %q for node %s, which has announced %q", got, m.Name(), want))
			}
		}
	}
	return nil
}
