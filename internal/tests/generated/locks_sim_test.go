//go:build dst

package generated_test

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
)

// A lockServer has sessions with random IDs, and a lock that one of them may hold.
type lockServer struct {
	bug      bug
	mu       sync.Mutex
	sessions map[string]*Session
	lock     chan nothing
}

type Session struct {
	ID       string
	Renewals int
}

type SessionRequest struct {
	SessionID string
	Reason    string
}

func runLocks(b bug) error {
	s := &lockServer{bug: b, sessions: map[string]*Session{}, lock: make(chan nothing, 1)}
	return serve(map[string]handler{
		"Ping": pong, "Create": unary(s.create), "Renew": unary(s.renew), "Destroy": unary(s.destroy), "Acquire": unary(s.acquire),
	}, nil)
}

func (s *lockServer) create(context.Context, nothing) (Session, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	session := &Session{ID: rand.Text()}
	s.sessions[session.ID] = session
	return *session, nil
}

func (s *lockServer) has(id string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sessions[id] != nil
}

func (s *lockServer) renew(_ context.Context, req SessionRequest) (nothing, error) {
	if !s.has(req.SessionID) {
		return nothing{}, errNotFound
	}
	time.Sleep(5 * time.Millisecond) // as for a write to a log
	s.mu.Lock()
	defer s.mu.Unlock()
	session := s.sessions[req.SessionID]
	if session == nil && s.bug != renewDuringDestroy {
		return nothing{}, errNotFound
	}
	session.Renewals++
	return nothing{}, nil
}

func (s *lockServer) destroy(_ context.Context, req SessionRequest) (nothing, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sessions[req.SessionID] == nil {
		return nothing{}, errNotFound
	}
	delete(s.sessions, req.SessionID)
	return nothing{}, nil
}

// acquire takes the lock for a few seconds.
func (s *lockServer) acquire(ctx context.Context, req SessionRequest) (nothing, error) {
	if !s.has(req.SessionID) {
		return nothing{}, errNotFound
	}
	capacity := 1
	if s.bug == leakAfterCancel {
		capacity = 0
	}
	granted := make(chan error, capacity)
	go func() {
		select {
		case s.lock <- nothing{}:
			time.AfterFunc(3*time.Second, func() { <-s.lock })
			granted <- nil
		case <-time.After(10 * time.Second):
			granted <- errors.New("the lock is busy")
		}
	}()
	select {
	case err := <-granted:
		return nothing{}, err
	case <-ctx.Done():
		return nothing{}, ctx.Err()
	}
}

type LockClient struct{}

func (LockClient) Create(ctx context.Context) (*Session, error) {
	return call[*Session](ctx, "locks", "Create", nothing{})
}

func (LockClient) Renew(ctx context.Context, req *SessionRequest) error {
	return send(ctx, "locks", "Renew", *req)
}

func (LockClient) Destroy(ctx context.Context, req *SessionRequest) error {
	return send(ctx, "locks", "Destroy", *req)
}

func (LockClient) Acquire(ctx context.Context, req *SessionRequest) error {
	return send(ctx, "locks", "Acquire", *req)
}

func testLocks(w *dst.World, b bug) {
	w.Host("locks", func() error { return runLocks(b) })
	api := autocall.API[LockClient]{Ready: func(ctx context.Context, _ LockClient) error { return send(ctx, "locks", "Ping", nothing{}) }}
	clients := w.Host("client").Clients(load, api.Ops(w, LockClient{})...)
	w.Chaos(dst.Chaos{Until: load.Until})
	clients.Wait()
}
