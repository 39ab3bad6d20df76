//go:build dst

package generated_test

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
	"github.com/dstkit/dst/cluster"
)

// A renderer limits its concurrent jobs. Its lock, its queue and its tarpit block by design.
type renderer struct {
	bug      bug
	slots    chan nothing
	lock     chan nothing
	queue    chan string
	stop     chan struct{}
	stopOnce sync.Once

	mu        sync.Mutex
	refusedAt time.Time // of the latest login
	previews  int
}

var errNoName = errors.New("the name is empty")

func runRenderer(b bug) error {
	s := &renderer{bug: b, slots: make(chan nothing, 2), lock: make(chan nothing, 1), queue: make(chan string, 100), stop: make(chan struct{})}
	return serve(map[string]handler{
		"Ping": pong, "Render": unary(s.render), "Lock": unary(s.acquire), "Login": unary(s.login),
		"Push": unary(s.push), "Pop": unary(s.pop), "Preview": unary(s.preview),
	}, s.stop)
}

func (s *renderer) render(ctx context.Context, name string) (nothing, error) {
	select {
	case s.slots <- nothing{}:
	case <-ctx.Done():
		return nothing{}, ctx.Err()
	}
	if name != "" || s.bug != slotKeptOnError {
		<-s.slots
	}
	if name == "" {
		return nothing{}, errNoName
	}
	return nothing{}, nil
}

// acquire takes a lock that nothing releases.
func (s *renderer) acquire(ctx context.Context, _ nothing) (nothing, error) {
	select {
	case s.lock <- nothing{}:
		return nothing{}, nil
	case <-ctx.Done():
		return nothing{}, ctx.Err()
	}
}

// login is slow for a while after it has refused a name.
func (s *renderer) login(ctx context.Context, name string) (nothing, error) {
	s.mu.Lock()
	delay := time.Until(s.refusedAt.Add(8 * time.Second))
	if name == "" {
		s.refusedAt = time.Now()
	}
	s.mu.Unlock()
	if name == "" {
		return nothing{}, errNoName
	}
	select {
	case <-time.After(delay):
		return nothing{}, nil
	case <-ctx.Done():
		return nothing{}, ctx.Err()
	}
}

func (s *renderer) push(_ context.Context, name string) (nothing, error) {
	select {
	case s.queue <- name:
		return nothing{}, nil
	default:
		return nothing{}, errors.New("the queue is full")
	}
}

// pop is a long poll. It consumes an entry even if it fails.
func (s *renderer) pop(ctx context.Context, _ nothing) (string, error) {
	select {
	case name := <-s.queue:
		if name == "" {
			return "", errNoName
		}
		return name, nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func (s *renderer) preview(ctx context.Context, name string) (nothing, error) {
	if name == "" && s.bug == stopOnEmptyName {
		s.stopOnce.Do(func() { close(s.stop) })
		<-ctx.Done()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.previews++
	if s.previews > 2000 && s.bug == panicAfterManyCalls {
		panic("the counter has overflowed")
	}
	return nothing{}, nil
}

type RenderClient struct {
	bug  bug
	node string
}

func (c RenderClient) Render(ctx context.Context, name string) error {
	return send(ctx, c.node, "Render", name)
}

func (c RenderClient) Lock(ctx context.Context) error { return send(ctx, c.node, "Lock", nothing{}) }

func (c RenderClient) Login(ctx context.Context, name string) error {
	return send(ctx, c.node, "Login", name)
}

func (c RenderClient) Push(ctx context.Context, name string) error {
	return send(ctx, c.node, "Push", name)
}

func (c RenderClient) Pop(ctx context.Context) (string, error) {
	return call[string](ctx, c.node, "Pop", nothing{})
}

func (c RenderClient) Preview(ctx context.Context, name string) error {
	return send(ctx, c.node, "Preview", name)
}

// Escape takes no context, so nothing can interrupt it.
func (c RenderClient) Escape(name string) {
	if name == "" && c.bug == hangOnEmptyName {
		select {}
	}
}

func testRenderer(w *dst.World, b bug) {
	c := cluster.New(w, cluster.Spec[RenderClient]{
		Main:    func() error { return runRenderer(b) },
		Open:    func(n *cluster.Node) (RenderClient, error) { return RenderClient{bug: b, node: n.Name()}, nil },
		Sizes:   []int{1},
		Durable: true,
		Load:    load,
	})
	ping := func(ctx context.Context, c RenderClient) error { return send(ctx, c.node, "Ping", nothing{}) }
	c.Run(autocall.API[RenderClient]{Ready: ping}.Workload())
}
