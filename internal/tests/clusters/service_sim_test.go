//go:build dst

package clusters

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

// A service has perfect replication, since its nodes share their state. Its calls cross the network, so
// they can be lost, or take place late.
type service struct {
	w      *dst.World
	bug    bug
	broken atomic.Bool // see rareCallsFail

	mu      sync.Mutex
	pending []func() // the calls, by the number in their request

	values, deleted map[string]string
	log             []string
	logStart        int
	queue           []*message
	counters        map[string]int
	lists           map[string][]string
	serial          int64 // the last ID or token
	owner           string
	expiry          time.Duration
}

type message struct {
	text         string
	hiddenUntil  time.Duration
	acknowledged bool
}

func newService(w *dst.World, b bug) *service {
	return &service{
		w: w, bug: b, values: map[string]string{}, deleted: map[string]string{},
		counters: map[string]int{}, lists: map[string][]string{},
	}
}

func (s *service) spec() cluster.Spec[string] {
	return cluster.Spec[string]{Main: s.main, Quorum: true, Durable: true, Load: shortLoad}
}

func (s *service) main() error {
	s.recover()
	listener, err := net.Listen("tcp", port)
	if err != nil {
		return err
	}
	serve(listener, s)
	return nil
}

// atomically runs f on a host that never crashes, so that no node dies with the lock.
func (s *service) atomically(f func()) {
	s.w.Host("client").Do(func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		f()
	})
}

func (s *service) recover() {
	if s.w.Elapsed() < time.Second {
		return
	}
	s.atomically(func() {
		switch s.bug {
		case forgetsDeletes:
			maps.Copy(s.values, s.deleted)
			s.logStart = 0
			for _, m := range s.queue {
				m.acknowledged = false
			}
		case ignoresLog:
			s.queue = nil
			s.owner = ""
			clear(s.counters)
		case rareCallsFail:
			s.broken.Store(true)
		case forgetsSerial:
			s.serial = 0
		}
	})
}

func (s *service) call(_ context.Context, q request, _ func(string)) error {
	s.atomically(func() { s.pending[q.revision]() })
	return nil
}

// query has a node call f.
func query[T any](ctx context.Context, s *service, node string, f func() T) (result T, err error) {
	results := make(chan T, 1)
	s.mu.Lock()
	q := request{revision: len(s.pending)}
	s.pending = append(s.pending, func() { results <- f() })
	s.mu.Unlock()
	if err := remote(node).call(ctx, q, nil); err != nil {
		return result, err
	}
	return <-results, nil
}

func (s *service) do(ctx context.Context, node string, f func()) error {
	_, err := query(ctx, s, node, func() bool {
		f()
		return true
	})
	return err
}

func (s *service) doRare(ctx context.Context, node string, f func()) error {
	if s.broken.Load() {
		return errDown
	}
	return s.do(ctx, node, f)
}

func (s *service) mapLoad() cluster.Workload[string] {
	return cluster.Of(cluster.MapCalls[string]{
		Put: func(ctx context.Context, node, key, value string) error {
			return s.do(ctx, node, func() {
				s.values[key] = value
				delete(s.deleted, key)
			})
		},
		Get: func(ctx context.Context, node, key string) (string, error) {
			return query(ctx, s, node, func() string { return s.values[key] })
		},
		Delete: func(ctx context.Context, node, key string) error {
			return s.doRare(ctx, node, func() {
				if s.bug == deletesPrefix {
					maps.DeleteFunc(s.values, func(other, _ string) bool { return strings.HasPrefix(other, key) })
				}
				if value, found := s.values[key]; found {
					s.deleted[key] = value
					delete(s.values, key)
				}
			})
		},
		Scan: func(ctx context.Context, node string) (map[string]string, error) {
			return query(ctx, s, node, func() map[string]string {
				values := maps.Clone(s.values)
				if s.bug == scansDeleted {
					maps.Copy(values, s.deleted)
				}
				return values
			})
		},
	})
}

func (s *service) logLoad() cluster.Workload[string] { return cluster.Of(s.logCalls()) }

// segmentLoad has a log whose only segment is never full.
func (s *service) segmentLoad() cluster.Workload[string] {
	calls := s.logCalls()
	calls.Trim = func(context.Context, string, string) error { return errors.ErrUnsupported }
	return cluster.Of(calls)
}

func (s *service) logCalls() cluster.LogCalls[string] {
	return cluster.LogCalls[string]{
		Add: func(ctx context.Context, node, entry string) error {
			return s.do(ctx, node, func() { s.log = append(s.log, entry) })
		},
		Read: func(ctx context.Context, node string) ([]string, error) {
			return query(ctx, s, node, func() []string {
				entries := slices.Clone(s.log[s.logStart:])
				if s.bug == staleReads && !s.w.Net().Reaches("a", "b") {
					slices.Reverse(entries)
				}
				return entries
			})
		},
		Trim: func(ctx context.Context, node, before string) error {
			return s.doRare(ctx, node, func() {
				start := slices.Index(s.log, before)
				if s.bug == trimsTooMuch {
					start++
				}
				s.logStart = max(s.logStart, start)
			})
		},
		Purge: func(ctx context.Context, node string) error {
			return s.do(ctx, node, func() {
				if s.bug != ignoresPurge {
					s.logStart = len(s.log)
				}
			})
		},
	}
}

func (s *service) queueLoad() cluster.Workload[string] {
	return cluster.Of(cluster.QueueCalls[string]{Send: s.send, Receive: s.receiver(s.anyMessage)})
}

func (s *service) orderedLoad() cluster.Workload[string] {
	next := s.firstMessage
	if s.bug == skipsFirst {
		next = s.anyMessage
	}
	return cluster.Of(cluster.QueueCalls[string]{Send: s.send, Receive: s.receiver(next), Ordered: true})
}

func (s *service) send(ctx context.Context, node, text string) error {
	return s.do(ctx, node, func() { s.queue = append(s.queue, &message{text: text}) })
}

func (s *service) firstMessage(m *message) bool { return !m.acknowledged }
func (s *service) anyMessage(m *message) bool {
	return !m.acknowledged && m.hiddenUntil <= s.w.Elapsed()
}

func (s *service) receiver(isNext func(*message) bool) func(context.Context, string, func(string, func() error)) error {
	take := func() *message {
		i := slices.IndexFunc(s.queue, isNext)
		if i < 0 || s.queue[i].hiddenUntil > s.w.Elapsed() {
			return nil
		}
		s.queue[i].hiddenUntil = s.w.Elapsed() + time.Second
		s.queue[i].acknowledged = s.bug == neverExpires
		return s.queue[i]
	}
	return func(ctx context.Context, node string, deliver func(string, func() error)) error {
		m, err := query(ctx, s, node, take)
		if m != nil {
			deliver(m.text, func() error { return s.doRare(ctx, node, func() { m.acknowledged = true }) })
		}
		return err
	}
}

func (s *service) counterLoad() cluster.Workload[string] {
	return cluster.Of(cluster.CounterCalls[string]{
		Add: func(ctx context.Context, node, key string, delta int) error {
			add := func() { s.counters[key] += delta }
			err := s.do(ctx, node, add)
			if err != nil && s.bug == retriesBlindly {
				return s.do(ctx, node, add)
			}
			return err
		},
		Read: func(ctx context.Context, node, key string) (int, error) {
			return query(ctx, s, node, func() int { return s.counters[key] })
		},
	})
}

func (s *service) idLoad() cluster.Workload[string] {
	return cluster.Of(cluster.IDCalls[string]{Next: func(ctx context.Context, node string) (string, error) {
		return query(ctx, s, node, func() string {
			s.serial++
			return fmt.Sprint(s.serial)
		})
	}})
}

func (s *service) leaseLoad() cluster.Workload[string] { return cluster.Of(s.lease(time.Second)) }
func (s *service) lockLoad() cluster.Workload[string]  { return cluster.Of(s.lease(0)) }

// slowLockLoad has calls that take most of their time, and an Acquire that waits for the lock.
func (s *service) slowLockLoad() cluster.Workload[string] {
	calls := s.lease(0)
	slow := calls
	slow.Acquire = func(ctx context.Context, node, owner string) (token int64, acquired bool, err error) {
		for !acquired && err == nil {
			time.Sleep(time.Second)
			token, acquired, err = calls.Acquire(ctx, node, owner)
		}
		return token, acquired, err
	}
	slow.Release = func(ctx context.Context, node, owner string) error {
		time.Sleep(time.Second)
		return calls.Release(ctx, node, owner)
	}
	return cluster.Of(slow)
}

func (s *service) lease(ttl time.Duration) cluster.LeaseCalls[string] {
	return cluster.LeaseCalls[string]{
		TTL: ttl,
		Acquire: func(ctx context.Context, node, owner string) (int64, bool, error) {
			token, err := query(ctx, s, node, func() int64 {
				expired := ttl > 0 && s.expiry <= s.w.Elapsed() && s.bug != neverExpires
				if s.owner != "" && !expired {
					return 0
				}
				s.owner = owner
				s.expiry = s.w.Elapsed() + ttl
				if s.bug == expiresLate {
					s.expiry += 50 * time.Second
				}
				s.serial++
				return s.serial
			})
			return token, token > 0, err
		},
		Renew: func(ctx context.Context, node, owner string) (bool, error) {
			if s.broken.Load() {
				return false, errDown
			}
			return query(ctx, s, node, func() bool {
				held := s.owner == owner || s.bug == renewsForAnyone
				if held {
					s.expiry = s.w.Elapsed() + ttl
				}
				return held
			})
		},
		Release: func(ctx context.Context, node, owner string) error {
			return s.do(ctx, node, func() {
				if s.owner == owner && s.bug != ignoresPurge || s.bug == releasesForAnyone {
					s.owner = ""
				}
			})
		},
	}
}

// transactions returns the workload of a database that provides one level, and promises another.
func transactions(provided, promised oracle.Isolation) func(*service) cluster.Workload[string] {
	return func(s *service) cluster.Workload[string] {
		do := func(ctx context.Context, node string, steps []oracle.Step) error {
			return s.transact(ctx, node, steps, provided)
		}
		return cluster.Of(cluster.TransactionCalls[string]{Do: do, Isolation: promised})
	}
}

// transact works on a snapshot, and commits unless another transaction has changed its keys.
func (s *service) transact(ctx context.Context, node string, steps []oracle.Step, level oracle.Isolation) error {
	isAppend := func(step oracle.Step) bool { return step.Append != "" }
	if level == oracle.Serializable && !slices.ContainsFunc(steps, isAppend) && s.w.Rand().IntN(4) == 0 {
		return nil // it reads the empty database
	}
	snapshot, err := query(ctx, s, node, func() map[string][]string { return maps.Clone(s.lists) })
	if err != nil {
		return oracle.NotDone(err)
	}
	view := maps.Clone(snapshot)
	for i, step := range steps {
		steps[i].List = view[step.Key]
		if isAppend(step) {
			view[step.Key] = append(slices.Clip(view[step.Key]), step.Append)
		}
	}
	conflicts := func(step oracle.Step) bool {
		matters := isAppend(step) || level != oracle.SnapshotIsolation
		return matters && len(s.lists[step.Key]) != len(snapshot[step.Key])
	}
	committed, err := query(ctx, s, node, func() bool {
		if slices.ContainsFunc(steps, conflicts) && s.bug != splitSwap {
			return false
		}
		for _, step := range steps {
			if isAppend(step) && s.bug != noSync {
				s.lists[step.Key] = append(s.lists[step.Key], step.Append)
			}
		}
		return true
	})
	if err == nil && !committed {
		return oracle.NotDone(errors.New("conflict"))
	}
	return err
}
