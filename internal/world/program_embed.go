package world

import (
	"context"
	"fmt"
	"os/signal"
	"reflect"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// An Embedded is a library that runs in a host.
type Embedded[T any] struct {
	h       *Host
	current *instance[T] // used in kernel context
}

// An instance is the library in one process. Only that process uses its fields.
type instance[T any] struct {
	boot   *boot
	value  T
	opened chan struct{}

	mu      sync.Mutex
	closing bool
	calls   sync.WaitGroup
}

// An embedding says what the main of [Embed] is doing in one process, so that a failure can blame the
// right function. It is used in kernel context.
type embedding struct {
	place   event.Frame // the call of Embed
	main    uint32      // the goroutine
	phase   embedPhase
	since   time.Duration
	callers []uint32 // the goroutines in Embedded.Do, the oldest first
}

type embedPhase int

const (
	opening embedPhase = iota + 1
	serving
	draining // main waits for the callers
	stopping
)

// embedding returns the state of the host's running process, or nil if it is not that of Embed.
func (h *Host) embedding() *embedding {
	if h.m.Process() == nil {
		return nil
	}
	return h.current.embedding
}

func Embed[T any](h *Host, open func() (T, error), stop func(T) error) *Embedded[T] {
	if open == nil {
		panic(fmt.Sprintf("dst: Embed in host %q: expected a function that opens the library, found nil", h.name))
	}
	e, place := &Embedded[T]{h: h}, event.Innermost(event.Callers())
	sched.Enter()
	h.opener = reflect.ValueOf(open).Pointer()
	sched.Leave()
	h.w.Host(h.name, func() error {
		term, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		defer cancel()
		in := e.instance()
		enter := func(phase embedPhase) {
			in.update(func(s *embedding) {
				s.place, s.main, s.phase, s.since = place, sched.CurrentGoroutine(), phase, h.w.sw.Elapsed()
			})
		}
		enter(opening)
		var err error
		if in.value, err = open(); err != nil {
			return err
		}
		enter(serving)
		close(in.opened)
		<-term.Done()
		enter(draining)
		in.mu.Lock()
		in.closing = true
		in.mu.Unlock()
		if in.calls.Wait(); stop == nil {
			return nil
		}
		enter(stopping)
		return stop(in.value)
	})
	_ = e.Do(func(T) error { return nil }) // a failure of open has failed the seed, or is excused
	return e
}

// instance returns the instance of the calling process, which is the host's.
func (e *Embedded[T]) instance() *instance[T] {
	fresh := &instance[T]{opened: make(chan struct{})}
	sched.Enter()
	defer sched.Leave()
	if e.current == nil || e.current.boot != e.h.current {
		fresh.boot, e.current = e.h.current, fresh
		fresh.boot.embedding = new(embedding)
	}
	return e.current
}

// update changes the instance's embedding, without hiding races between its callers.
func (in *instance[T]) update(change func(*embedding)) {
	sched.EnterCall()
	defer sched.LeaveCall()
	change(in.boot.embedding)
}

func (e *Embedded[T]) Do(f func(T) error) error {
	h := e.h
	h.w.in()
	job := newTask(taskDo)
	sched.Enter()
	if h.self() {
		sched.Leave()
		return e.call(f)
	} else if h.m.Process() == nil {
		sched.Leave()
		return fmt.Errorf("host %s is down", h.name)
	}
	result := fmt.Errorf("host %s went down during the call", h.name)
	pending := h.do(job, func() {
		err := e.call(f)
		sched.Enter()
		defer sched.Leave()
		result = err
	})
	sched.Leave()
	h.await(job, pending)
	return result
}

func (e *Embedded[T]) call(f func(T) error) error {
	in, caller := e.instance(), sched.CurrentGoroutine()
	in.update(func(s *embedding) { s.callers = append(s.callers, caller) })
	defer in.update(func(s *embedding) {
		i := slices.Index(s.callers, caller)
		s.callers = slices.Delete(s.callers, i, i+1)
	})
	<-in.opened
	in.mu.Lock()
	if in.closing {
		in.mu.Unlock()
		return fmt.Errorf("host %s is stopping", e.h.name)
	}
	in.calls.Add(1)
	in.mu.Unlock()
	defer in.calls.Done()
	return f(in.value)
}
