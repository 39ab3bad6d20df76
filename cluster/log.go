package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// Log is the workload of a replicated log or stream. Each acknowledged entry has to be on every
// replica, once and in order: see [oracle.Effects.CompareReplica].
//
// Add appends an entry. It may retry only if the service drops duplicates. Read returns all committed
// entries of the node's own replica, which may lag behind.
func Log[C any](add func(ctx context.Context, c C, entry string) error, read func(ctx context.Context, c C) ([]string, error)) Workload[C] {
	require("Log", "add", add != nil)
	require("Log", "read", read != nil)
	return Workload[C]{logCalls[C]{add, read}.start}
}

type logCalls[C any] struct {
	add  func(context.Context, C, string) error
	read func(context.Context, C) ([]string, error)
}

func (calls logCalls[C]) start(c *Cluster[C]) load[C] {
	l := &logLoad[C]{Cluster: c, prefix: "entry-", add: calls.add, model: oracle.NewEffects[string](oracle.ExactlyOnce | oracle.InOrder)}
	l.read = func(m *member[C]) ([]string, error) {
		var entries []string
		err := c.do(m, func(ctx context.Context, c C) (err error) {
			entries, err = calls.read(ctx, c)
			return err
		})
		if err != nil {
			return nil, err // the call may still be running
		}
		if len(c.judges) > 1 { // the other workloads may write to the same log
			entries = l.own(entries)
		}
		return entries, nil
	}
	return l.load("append", "a new entry reaches every replica")
}

// Machine is the workload of a replicated state machine whose nodes report to model, which checks them
// as they run. The nodes therefore have to be functions of the test, or embed a library.
//
// Submit proposes a command, and returns nil once it is committed. The nodes pass that same string to
// [oracle.Machine.Apply]. Each acknowledged command has to be applied, in order, and every node has to
// catch up after the faults. The commands of other workloads may go through the same model.
func Machine[C any](model *oracle.Machine, submit func(ctx context.Context, c C, command string) error) Workload[C] {
	if model == nil {
		panic("cluster: Machine: expected the result of oracle.NewMachine, found nil")
	}
	require("Machine", "submit", submit != nil)
	return Workload[C]{machineCalls[C]{model, submit}.start}
}

type machineCalls[C any] struct {
	model  *oracle.Machine
	submit func(context.Context, C, string) error
}

func (calls machineCalls[C]) start(c *Cluster[C]) load[C] {
	// A proposal that the library forwards again may be committed twice.
	l := &logLoad[C]{Cluster: c, prefix: "command-", add: calls.submit, model: oracle.NewEffects[string](oracle.AtLeastOnce | oracle.InOrder)}
	l.read = func(m *member[C]) ([]string, error) {
		commands := l.own(calls.model.Applied(m.Name()))
		if len(commands) == 0 {
			return nil, m.wrap(errors.New("it has not passed any submitted command, unchanged, to oracle.Machine.Apply"))
		}
		m.applies.Store(true)
		return commands, nil
	}
	l.machine = calls.model
	return l.load("submit", "every node applies a new command")
}

// A logLoad serves both [Log] and [Machine].
type logLoad[C any] struct {
	*Cluster[C]
	prefix string // of its entries
	add    func(context.Context, C, string) error
	read   func(*member[C]) ([]string, error)
	model  *oracle.Effects[string]

	machine *oracle.Machine // or nil

	violation    atomic.Pointer[error]  // the first
	acknowledged atomic.Pointer[string] // the last entry that was acknowledged
}

func (l *logLoad[C]) load(operation, goal string) load[C] {
	do := func(ctx context.Context, call dst.Call) error { return l.append(ctx, call.Client, valueOf(call)) }
	return load[C]{
		ops: []dst.Op{{Name: operation, Weight: 100, Do: do}}, goal: goal,
		catchUp: l.catchUp, inspect: l.inspect, write: l.append, check: l.check,
	}
}

// own returns the entries of this workload.
func (l *logLoad[C]) own(entries []string) []string {
	return slices.DeleteFunc(slices.Clone(entries), func(entry string) bool { return !strings.HasPrefix(entry, l.prefix) })
}

func (l *logLoad[C]) append(ctx context.Context, client int, value string) error {
	entry := l.prefix + value
	err := l.model.Request(entry, func() error {
		return l.callAny(ctx, client, func(ctx context.Context, c C) error { return l.add(ctx, c, entry) })
	})
	if err == nil {
		l.acknowledged.Store(&entry)
	}
	return err
}

func (l *logLoad[C]) inspect(nodes []*member[C]) func() error {
	reads := l.newRound()
	return func() error {
		return reads.run(len(nodes), func(i int) error {
			if l.machine != nil && hasRestored(l.machine, nodes[i].Node) { // only its next command shows where it is
				return nil
			}
			return l.compare(nodes[i], *l.acknowledged.Load())
		})
	}
}

// catchUp waits for the first entry that it has added. Replicas also agree while all are stale. Each
// attempt adds another entry, since a follower may need newer ones before it gets a snapshot.
func (l *logLoad[C]) catchUp(nodes []*member[C]) func() error {
	behind := slices.Clone(nodes)
	awaited := ""
	return func() error {
		value, err := l.lateWrite(l.append)
		if awaited == "" && err != nil {
			return err
		} else if awaited == "" {
			awaited = l.prefix + value
		}
		for len(behind) > 0 {
			if err := l.compare(behind[0], awaited); err != nil {
				return err
			}
			behind = behind[1:]
		}
		return nil
	}
}

// compare judges a node's replica, and returns nil if it has the awaited entry.
func (l *logLoad[C]) compare(m *member[C], awaited string) error {
	entries, err := l.read(m)
	if err != nil {
		return err
	}
	if err := l.model.CompareReplica(m.Name(), entries); err != nil {
		err = fmt.Errorf("%w\n%s", err, l.describeOthers(m))
		l.violation.CompareAndSwap(nil, &err)
		return err
	}
	if !slices.Contains(entries, awaited) {
		return m.wrap(fmt.Errorf("%s was acknowledged, but is not among its %d entries", awaited, len(entries)))
	}
	return nil
}

// describeOthers tells a loss on one replica from a loss on all.
func (l *logLoad[C]) describeOthers(wrong *member[C]) string {
	var states []string
	for _, m := range l.others(wrong) {
		switch entries, err := l.read(m); {
		case err != nil:
			states = append(states, m.Name()+" cannot be read")
		case l.model.CompareReplica(m.Name(), entries) != nil:
			states = append(states, fmt.Sprintf("%s is also wrong (%d entries)", m.Name(), len(entries)))
		default:
			states = append(states, fmt.Sprintf("%s is right so far (%d entries)", m.Name(), len(entries)))
		}
	}
	return "other replicas: " + cmp.Or(strings.Join(states, ", "), "none")
}

func (l *logLoad[C]) check() error {
	if err := l.violation.Load(); err != nil {
		return *err
	}
	return nil
}
