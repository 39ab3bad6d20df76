//go:build dst

package dragonboat

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"strings"
	"sync"

	"github.com/lni/dragonboat/v4/statemachine"

	"github.com/dstkit/dst/examples/internal/durable"
	"github.com/dstkit/dst/oracle"
)

const (
	stateDir  = "/var/lib"
	stateFile = stateDir + "/state.json"
)

type state struct {
	Index  uint64 // of the last command
	Values map[string]string
}

// A diskMachine applies commands of the form key=value, and reports them to the model. It saves its
// state only in Sync, as [statemachine.IOnDiskStateMachine] allows.
type diskMachine struct {
	model *oracle.Machine

	mu    sync.Mutex
	state state
}

func (m *diskMachine) Open(<-chan struct{}) (uint64, error) {
	// The last process may have crashed just after its rename.
	if err := durable.Sync(stateDir); err != nil {
		return 0, err
	}
	data, err := os.ReadFile(stateFile)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	} else if err != nil {
		return 0, err
	}
	err = json.Unmarshal(data, &m.state)
	return m.state.Index, err
}

func (m *diskMachine) Update(entries []statemachine.Entry) ([]statemachine.Entry, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, e := range entries {
		m.model.Apply(e.Index, string(e.Cmd))
		m.state.Index = e.Index
		if key, value, ok := strings.Cut(string(e.Cmd), "="); ok {
			m.state.Values[key] = value
		}
	}
	return entries, nil
}

func (m *diskMachine) Lookup(key any) (any, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.state.Values[key.(string)], nil
}

func (m *diskMachine) encode() ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return json.Marshal(m.state)
}

func (m *diskMachine) Sync() error {
	const temporary = stateFile + ".new"
	data, err := m.encode()
	if err != nil {
		return err
	}
	if err := os.WriteFile(temporary, data, 0o600); err != nil {
		return err
	}
	if err := durable.Sync(temporary); err != nil {
		return err
	}
	if err := os.Rename(temporary, stateFile); err != nil {
		return err
	}
	return durable.Sync(stateDir)
}

func (m *diskMachine) PrepareSnapshot() (any, error) { return m.encode() }

func (*diskMachine) SaveSnapshot(prepared any, w io.Writer, _ <-chan struct{}) error {
	_, err := w.Write(prepared.([]byte))
	return err
}

func (m *diskMachine) RecoverFromSnapshot(r io.Reader, _ <-chan struct{}) error {
	data, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.model.Restore()
	clear(m.state.Values)
	return json.Unmarshal(data, &m.state)
}

func (*diskMachine) Close() error { return nil }

// A memoryMachine is the same store as a [statemachine.IStateMachine], which has no Open or Sync.
type memoryMachine struct{ *diskMachine }

func (m memoryMachine) Update(e statemachine.Entry) (statemachine.Result, error) {
	_, err := m.diskMachine.Update([]statemachine.Entry{e})
	return statemachine.Result{}, err
}

func (m memoryMachine) SaveSnapshot(w io.Writer, _ statemachine.ISnapshotFileCollection, stop <-chan struct{}) error {
	data, err := m.encode()
	if err != nil {
		return err
	}
	return m.diskMachine.SaveSnapshot(data, w, stop)
}

func (m memoryMachine) RecoverFromSnapshot(r io.Reader, _ []statemachine.SnapshotFile, stop <-chan struct{}) error {
	return m.diskMachine.RecoverFromSnapshot(r, stop)
}
