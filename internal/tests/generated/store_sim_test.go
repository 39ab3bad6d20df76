//go:build dst

package generated_test

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
	"github.com/dstkit/dst/cluster"
)

// A store keeps values in a file.
type store struct {
	bug      bug
	mu       sync.Mutex
	values   map[string]string
	stop     chan struct{}
	stopOnce sync.Once
}

type Entry struct{ Key, Value string }

type Filter struct{ Prefix string }

type ListRequest struct {
	Filter *Filter
	Limit  int
}

var errNotFound = errors.New("not found")

func runStore(b bug) error {
	s := &store{bug: b, values: map[string]string{}, stop: make(chan struct{})}
	data, err := os.ReadFile("/values")
	if err == nil {
		s.values = nil
		err = json.Unmarshal(data, &s.values)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if s.values == nil && b != nilMapAfterRestart {
		s.values = map[string]string{}
	}
	return serve(map[string]handler{
		"Ping": pong, "Put": unary(s.put), "Get": unary(s.get), "Clear": unary(s.clear), "List": unary(s.list), "Shutdown": unary(s.shutdown),
	}, s.stop)
}

func save(values map[string]string) error {
	data, err := json.Marshal(values)
	if err != nil {
		return err
	}
	f, err := os.Create("/values.new")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename("/values.new", "/values")
}

func (s *store) put(_ context.Context, e Entry) (nothing, error) {
	s.mu.Lock()
	s.values[e.Key] = e.Value
	err := save(s.values)
	if err == nil || s.bug != lockedAfterDiskError {
		s.mu.Unlock()
	}
	return nothing{}, err
}

func (s *store) get(_ context.Context, key string) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	value, ok := s.values[key]
	if !ok {
		return "", errNotFound
	}
	return value, nil
}

func (s *store) clear(context.Context, nothing) (nothing, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.values)
	return nothing{}, save(nil)
}

func (s *store) list(_ context.Context, req ListRequest) ([]string, error) {
	if req.Filter == nil && s.bug != nilFilter {
		req.Filter = new(Filter)
	}
	prefix := req.Filter.Prefix
	s.mu.Lock()
	defer s.mu.Unlock()
	keys := slices.DeleteFunc(slices.Sorted(maps.Keys(s.values)), func(key string) bool { return !strings.HasPrefix(key, prefix) })
	if req.Limit > 0 {
		keys = keys[:min(len(keys), req.Limit)]
	}
	return keys, nil
}

func (s *store) shutdown(context.Context, nothing) (nothing, error) {
	s.stopOnce.Do(func() { close(s.stop) })
	return nothing{}, nil
}

type StoreClient struct{ node string }

func (c StoreClient) Ping(ctx context.Context) error { return send(ctx, c.node, "Ping", nothing{}) }

func (c StoreClient) Put(ctx context.Context, key, value string) error {
	return send(ctx, c.node, "Put", Entry{Key: key, Value: value})
}

func (c StoreClient) Get(ctx context.Context, key string) (string, error) {
	return call[string](ctx, c.node, "Get", key)
}

func (c StoreClient) Clear(ctx context.Context) error { return send(ctx, c.node, "Clear", nothing{}) }

func (c StoreClient) List(ctx context.Context, req *ListRequest) ([]string, error) {
	return call[[]string](ctx, c.node, "List", *req)
}

func (c StoreClient) Shutdown(ctx context.Context) error {
	return send(ctx, c.node, "Shutdown", nothing{})
}

// A NewerStoreClient is that of a later release, which has another method.
type NewerStoreClient struct{ StoreClient }

func (c NewerStoreClient) Has(ctx context.Context, key string) (bool, error) {
	_, err := c.Get(ctx, key)
	return err == nil, nil
}

func testStore(w *dst.World, b bug) {
	c := cluster.New(w, cluster.Spec[StoreClient]{
		Main:    func() error { return runStore(b) },
		Open:    func(n *cluster.Node) (StoreClient, error) { return StoreClient{node: n.Name()}, nil },
		Sizes:   []int{1},
		Durable: true,
		Load:    load,
	})
	c.Run(storeAPI().Workload())
}

// testLoneStore has no cluster, which would restart a node that a disk error has wedged.
func testLoneStore(w *dst.World, b bug) {
	w.Host("a", func() error { return runStore(b) })
	clients := w.Host("client").Clients(load, storeAPI().Ops(w, StoreClient{node: "a"})...)
	w.Chaos(dst.Chaos{Until: load.Until, Kinds: dst.DefaultKinds | dst.FailingDisks})
	clients.Wait()
}

func storeAPI() autocall.API[StoreClient] {
	api := autocall.API[StoreClient]{Ready: func(ctx context.Context, c StoreClient) error { return c.Ping(ctx) }}
	if os.Getenv(newerVariable) != "" {
		api.Client = func(_ context.Context, c StoreClient) (any, func(), error) { return NewerStoreClient{c}, nil, nil }
	}
	return api
}
