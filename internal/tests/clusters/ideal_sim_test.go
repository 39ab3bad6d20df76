//go:build dst

package clusters

import (
	"context"
	"slices"
	"sync"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// sweep expects enough seeds to pass that each share of them is included.
func sweep(t *testing.T, body func(*dst.World)) {
	t.Helper()
	dst.Run(t, body, dst.Seeds(20), dst.AllowMissed())
}

// notices is like sweep, and expects a notice.
func notices(t *testing.T, part string, body func(*dst.World)) {
	t.Helper()
	testbin.ExpectNotice(t, part)
	sweep(t, body)
}

// An ideal stands in for perfect replication. Its gates decide whether a node serves a call.
type ideal struct {
	mayWrite, mayRead func(node string) error

	mu     sync.Mutex
	values map[string]string
	log    []string
}

func newIdeal(mayWrite, mayRead func(string) error) *ideal {
	return &ideal{mayWrite: mayWrite, mayRead: mayRead, values: map[string]string{}}
}

func (s *ideal) put(_ context.Context, node, key, value string) error {
	if err := s.mayWrite(node); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values[key] = value
	s.log = append(s.log, value)
	return nil
}

func (s *ideal) get(_ context.Context, node, key string) (string, error) {
	err := s.mayRead(node)
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.values[key], err
}

func (s *ideal) add(ctx context.Context, node, entry string) error {
	return s.put(ctx, node, "", entry)
}

func (s *ideal) read(_ context.Context, node string) ([]string, error) {
	err := s.mayRead(node)
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.log), err
}

func (s *ideal) mapLoad() cluster.Workload[string] { return cluster.Map(s.put, s.get, nil) }

// failsIf returns a gate that is closed while a condition holds.
func failsIf(closed func(node string) bool) func(string) error {
	return func(node string) error {
		if closed(node) {
			return errDown
		}
		return nil
	}
}

// reaches reports whether a node could get a response from another.
func reaches(w *dst.World, from string, to *cluster.Node) bool {
	return to.Running() && !to.Paused() && (from == to.Name() || w.Net().Reaches(from, to.Name()))
}
