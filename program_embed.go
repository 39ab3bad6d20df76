package dst

import (
	"context"
	"fmt"
	"os/signal"
	"sync"
	"syscall"

	"github.com/dstkit/dst/sched"
)

// An Embedded is a library that runs in a host, as [Embed] has set it up.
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

// Embed gives a host a main that holds a library, such as a store or a client:
//
//	db := dst.Embed(w.Host("app"), func() (*bolt.DB, error) { return bolt.Open("/data.db", 0o600, nil) }, (*bolt.DB).Close)
//
// Each boot calls open. After SIGTERM, the host waits for the calls of [Embedded.Do] and then calls
// stop, which may be nil. A crash calls nothing. An error of open fails the seed, unless a fault of the
// disk excuses it. An error of stop fails the check [Stops].
//
// Embed blocks until open has returned. It panics if the host has a main already, or if open is nil.
func Embed[T any](h *Host, open func() (T, error), stop func(T) error) *Embedded[T] {
	if open == nil {
		panic(fmt.Sprintf("dst: Embed in host %q: expected a function that opens the library, found nil", h.name))
	}
	e := &Embedded[T]{h: h}
	h.w.Host(h.name, func() error {
		term, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		defer cancel()
		in := e.instance()
		var err error
		if in.value, err = open(); err != nil {
			return err
		}
		close(in.opened)
		<-term.Done()
		in.mu.Lock()
		in.closing = true
		in.mu.Unlock()
		if in.calls.Wait(); stop == nil {
			return nil
		}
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
	}
	return e.current
}

// Do calls f with the library on a goroutine of its host, and returns the result of f. It waits for
// an open that is in progress. It returns an error if the host is down or stopping, or if its process
// ends during the call.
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

// Op returns an operation for [Host.Clients] that calls do through [Embedded.Do].
func (e *Embedded[T]) Op(name string, do func(ctx context.Context, c Call, library T) error) Op {
	return Op{Name: name, Do: func(ctx context.Context, c Call) error {
		return e.Do(func(library T) error { return do(ctx, c, library) })
	}}
}

func (e *Embedded[T]) call(f func(T) error) error {
	in := e.instance()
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
