package raft

import (
	"encoding/json"
	"errors"
	"io"
	"maps"
	"strings"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/dstkit/dst/oracle"
)

// A machine is a [raft.FSM] for commands of the form key=value. It reports each command to the model.
type machine struct {
	model *oracle.Machine

	mu     sync.Mutex
	values values
}

type values map[string]string

func (m *machine) value(key string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.values[key]
}

func (m *machine) Apply(l *raft.Log) any {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.model.Apply(l.Index, string(l.Data))
	if key, value, ok := strings.Cut(string(l.Data), "="); ok {
		m.values[key] = value
	}
	return nil
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.values), nil
}

func (m *machine) Restore(r io.ReadCloser) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.model.Restore()
	clear(m.values)
	return errors.Join(json.NewDecoder(r).Decode(&m.values), r.Close())
}

func (values) Release() {}

func (v values) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(v); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// A reportingLog tells the model in which terms its node acts as the leader.
type reportingLog struct {
	raft.LogStore
	model *oracle.Machine
}

func (l reportingLog) StoreLogs(entries []*raft.Log) error {
	for _, e := range entries {
		// A time loses its monotonic reading on the network, so this node has created the entry.
		if e.AppendedAt != e.AppendedAt.Round(0) { //nolint:staticcheck // Equal ignores that reading
			l.model.Lead(e.Term)
		}
	}
	return l.LogStore.StoreLogs(entries)
}
