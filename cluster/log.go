package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// Log is the workload of a replicated log or stream. Each acknowledged entry has to be on every
// replica, once and in order: see [oracle.Effects.CompareReplica].
//
// Add appends an entry. It may retry only if the service drops duplicates. Read returns all committed
// entries of the node's own replica, which may lag behind. [LogCalls] has more operations.
func Log[C any](add func(ctx context.Context, c C, entry string) error, read func(ctx context.Context, c C) ([]string, error)) Workload[C] {
	require("Log", "add", add != nil)
	require("Log", "read", read != nil)
	return Of(logCalls[C]{add, read})
}

type logCalls[C any] struct {
	add  func(context.Context, C, string) error
	read func(context.Context, C) ([]string, error)
}

const logGoal = "a new entry reaches every replica"

func (calls logCalls[C]) start(d driver[C]) Plan { return calls.newLoad(d).plan("append", logGoal) }

func (calls logCalls[C]) newLoad(d driver[C]) *logLoad[C] {
	l := &logLoad[C]{driver: d, prefix: "entry-", add: calls.add, model: oracle.NewEffects[string](oracle.ExactlyOnce | oracle.InOrder)}
	l.read = func(n *Node) ([]string, error) { return l.fetchEntries(d.patientlyTo(n), calls.read) }
	return l
}

func (l *logLoad[C]) fetchEntries(via route[C], read func(context.Context, C) ([]string, error)) ([]string, error) {
	entries, err := fetch(via, read)
	if l.hasSeveralJudges() { // the other workloads may write to the same log
		entries = l.own(entries)
	}
	return entries, err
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
	return Of(machineCalls[C]{model, submit})
}

type machineCalls[C any] struct {
	model  *oracle.Machine
	submit func(context.Context, C, string) error
}

func (calls machineCalls[C]) start(d driver[C]) Plan {
	// A proposal that the library forwards again may be committed twice.
	l := &logLoad[C]{driver: d, prefix: "command-", add: calls.submit, model: oracle.NewEffects[string](oracle.AtLeastOnce | oracle.InOrder)}
	l.read = func(m *Node) ([]string, error) {
		commands := l.own(calls.model.Applied(m.Name()))
		if len(commands) == 0 {
			return nil, m.wrap(errors.New("it has not passed any submitted command, unchanged, to oracle.Machine.Apply"))
		}
		d.vouchFor(m)
		return commands, nil
	}
	l.machine = calls.model
	return l.plan("submit", "every node applies a new command")
}

// A logLoad serves both [Log] and [Machine].
type logLoad[C any] struct {
	driver[C]
	prefix string // of its entries
	add    func(context.Context, C, string) error
	read   func(*Node) ([]string, error)
	model  *oracle.Effects[string]

	machine *oracle.Machine // or nil

	violation atomic.Pointer[error] // the first
	trims     trims

	mu           sync.Mutex
	acknowledged []string
}

func (l *logLoad[C]) plan(operation, goal string) Plan {
	do := func(ctx context.Context, call dst.Call) error { return l.append(ctx, call.Client, valueOf(call)) }
	return Plan{
		Ops: []dst.Op{{Name: operation, Weight: 100, Do: do}}, Goal: goal,
		Settle: l.catchUp, CatchUp: l.inspect, Write: l.append, Check: l.check,
	}
}

// own returns the entries of this workload.
func (l *logLoad[C]) own(entries []string) []string {
	return slices.DeleteFunc(slices.Clone(entries), func(entry string) bool { return !strings.HasPrefix(entry, l.prefix) })
}

func (l *logLoad[C]) append(ctx context.Context, client int, value string) error {
	entry := l.prefix + value
	err := l.model.Request(entry, func() error {
		return l.Call(ctx, client, func(ctx context.Context, c C) error { return l.add(ctx, c, entry) })
	})
	if err == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.acknowledged = append(l.acknowledged, entry)
	}
	return err
}

// acknowledgedEntries has at least one entry once the cluster has formed.
func (l *logLoad[C]) acknowledgedEntries() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.acknowledged
}

func (l *logLoad[C]) inspect(nodes []*Node) func() error {
	reads := new(round)
	return func() error {
		return reads.run(len(nodes), func(i int) error {
			if l.machine != nil && l.machine.Restored(nodes[i].Name()) { // only its next command shows where it is
				return nil
			}
			acknowledged := l.acknowledgedEntries()
			return l.compare(nodes[i], acknowledged[len(acknowledged)-1:])
		})
	}
}

// catchUp waits for the first entry that it has added. Replicas also agree while all are stale. Each
// attempt adds another entry, since a follower may need newer ones before it gets a snapshot.
func (l *logLoad[C]) catchUp(nodes []*Node) func() error {
	behind := slices.Clone(nodes)
	var awaited []string // the later ones count too, since a trim may discard the first
	return func() error {
		value, err := l.Probe(l.append)
		if err == nil {
			awaited = append(awaited, l.prefix+value)
		} else if awaited == nil {
			return err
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

// compare judges a node's replica, and returns nil if it has an awaited entry.
func (l *logLoad[C]) compare(m *Node, awaited []string) error {
	entries, err := l.read(m)
	if err != nil {
		return err
	}
	if err := l.model.CompareReplica(m.Name(), entries); err != nil {
		err = fmt.Errorf("%w\n%s", err, l.describeOthers(m, entries))
		l.report(err)
		return err
	}
	if !slices.ContainsFunc(awaited, func(entry string) bool { return slices.Contains(entries, entry) }) {
		return m.wrap(fmt.Errorf("%s was acknowledged, but is not among its %d entries", awaited[0], len(entries)))
	}
	if !l.Healed() {
		return nil
	}
	return m.wrap(l.trims.compare(entries))
}

// report keeps a violation for check. It ignores nil.
func (l *logLoad[C]) report(violation error) {
	if violation != nil {
		l.violation.CompareAndSwap(nil, &violation)
	}
}

// describeOthers tells a loss on one replica from a loss on all.
func (l *logLoad[C]) describeOthers(wrong *Node, its []string) string {
	var states []string
	for _, m := range l.Nodes() {
		if m == wrong {
			continue
		}
		switch entries, err := l.read(m); {
		case err != nil:
			states = append(states, m.Name()+" cannot be read")
		case l.model.CompareReplica(m.Name(), entries) == nil:
			states = append(states, fmt.Sprintf("%s is right so far (%d entries)", m.Name(), len(entries)))
		case slices.Equal(entries[:min(len(entries), len(its))], its[:min(len(entries), len(its))]):
			states = append(states, fmt.Sprintf("%s is also wrong (%d entries)", m.Name(), len(entries)))
		default: // it may only contradict the wrong one
			states = append(states, fmt.Sprintf("%s differs from %s (%d entries)", m.Name(), wrong.Name(), len(entries)))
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
