package harness

import (
	"reflect"
	"sync"
	"testing"
	"unsafe"
)

// A testState points at private fields of a testing.T. A body calls t.Error and t.Skip on the test
// that called Run, and package testing never resets their effects, so the harness has to.
type testState struct {
	mu                        *sync.RWMutex
	failed, skipped, finished *bool
	output                    *[]byte
	parallel                  *[]*testing.T // subtests that wait for the test to end
	cleanupPc                 *[]uintptr
	chatty                    *unsafe.Pointer // prints the log at once, under -v
	parent                    *unsafe.Pointer
	tap                       *func([]byte) []byte // added by package seam
	watch                     *func([]byte)        // likewise; it sees the lines of subtests

	standIn unsafe.Pointer // an unused test; see isolate
}

// A status is a snapshot of a testState.
type status struct {
	failed, skipped, finished bool
	logged                    int // bytes
}

// field returns a pointer to a private field of the struct that p points to.
func field[T any](p reflect.Value, name string) *T {
	return (*T)(p.Elem().FieldByName(name).Addr().UnsafePointer())
}

func stateOf(t *testing.T) *testState {
	v := reflect.ValueOf(t)
	return &testState{
		mu: field[sync.RWMutex](v, "mu"), output: field[[]byte](v, "output"), parallel: field[[]*testing.T](v, "sub"),
		failed: field[bool](v, "failed"), skipped: field[bool](v, "skipped"), finished: field[bool](v, "finished"),
		chatty: field[unsafe.Pointer](v, "chatty"), parent: field[unsafe.Pointer](v, "parent"), tap: field[func([]byte) []byte](v, "dstTap"),
		watch:     field[func([]byte)](v, "dstWatch"),
		cleanupPc: field[[]uintptr](v, "cleanupPc"),
		standIn:   unsafe.Pointer(field[byte](reflect.ValueOf(new(testing.T)), "common")),
	}
}

func (s *testState) get() status {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return status{*s.failed, *s.skipped, *s.finished, len(*s.output)}
}

// cleanupOrigin returns the stack that registered the running cleanup. Each cleanup has its own array.
func (s *testState) cleanupOrigin() []uintptr {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return *s.cleanupPc
}

// set sets the flags and returns the previous status.
func (s *testState) set(to status) status {
	was := s.get()
	s.mu.Lock()
	defer s.mu.Unlock()
	*s.failed, *s.skipped, *s.finished = to.failed, to.skipped, to.finished
	return was
}

// since returns the log that was buffered after a snapshot.
func (s *testState) since(then status) string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return string((*s.output)[min(then.logged, len(*s.output)):])
}

// rewind restores a snapshot, including the buffered log.
func (s *testState) rewind(to status) {
	s.set(to)
	s.dropLog(to)
}

// dropLog discards what was buffered after a snapshot, including the results of subtests.
func (s *testState) dropLog(to status) {
	s.mu.Lock()
	defer s.mu.Unlock()
	*s.output = (*s.output)[:min(to.logged, len(*s.output))]
}

// buffer makes the test buffer its log even under -v, until restore is called.
func (s *testState) buffer() (restore func()) {
	was := *s.chatty
	*s.chatty = nil
	return func() { *s.chatty = was }
}

// isolate passes the log through a tap, and keeps t.Fail from marking the enclosing tests. A
// failure may be expected or provoked, and those marks cannot be undone: parallel tests set them too.
func (s *testState) isolate(tap func([]byte) []byte, watch func([]byte)) (restore func()) {
	swap := func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		*s.parent, s.standIn = s.standIn, *s.parent
		*s.tap, tap = tap, *s.tap
		*s.watch, watch = watch, *s.watch
	}
	swap()
	return swap
}
