//go:build dst

package generated_test

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
	"github.com/dstkit/dst/cluster"
)

// A broker passes messages to the subscribers of a topic.
type broker struct {
	bug         bug
	mu          sync.Mutex
	subscribers map[chan string]string // their topics
}

func runBroker(b bug) error {
	s := &broker{bug: b, subscribers: map[chan string]string{}}
	return serve(map[string]handler{"Ping": pong, "Publish": unary(s.publish), "Subscribe": s.subscribe}, nil)
}

func (s *broker) publish(_ context.Context, e Entry) (nothing, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, messages := range slices.Collect(maps.Keys(s.subscribers)) {
		if s.subscribers[messages] != e.Key {
			continue
		}
		select {
		case messages <- e.Value:
		default:
		}
	}
	return nothing{}, nil
}

func (s *broker) subscribe(ctx context.Context, topic json.RawMessage, reply *json.Encoder) error {
	var name string
	if err := json.Unmarshal(topic, &name); err != nil {
		return err
	}
	messages := make(chan string, 4)
	s.mu.Lock()
	s.subscribers[messages] = name
	s.mu.Unlock()
	defer s.unsubscribe(messages)
	for {
		select {
		case m := <-messages:
			if err := respond(reply, m); err != nil {
				return err
			}
		case <-ctx.Done():
			return nil
		}
	}
}

func (s *broker) unsubscribe(messages chan string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	close(messages)
	if s.bug != sendToClosedSubscriber {
		delete(s.subscribers, messages)
	}
}

type BrokerClient struct {
	bug  bug
	node string
}

type PublishOption func(*Entry)

func WithSuffix(suffix string) PublishOption { return func(e *Entry) { e.Value += suffix } }

func (c *BrokerClient) Publish(ctx context.Context, topic string, message []byte, options ...PublishOption) error {
	e := Entry{Key: topic, Value: string(message)}
	for _, option := range options {
		option(&e)
	}
	return send(ctx, c.node, "Publish", e)
}

// Subscribe returns a subscription that lasts until it is closed.
func (c *BrokerClient) Subscribe(topic string) (*Subscription, error) {
	ctx, cancel := context.WithCancel(context.Background())
	defer time.AfterFunc(time.Second, cancel).Stop()
	s, err := begin(ctx, c.node, "Subscribe", topic)
	if err != nil {
		cancel()
		return nil, err
	}
	sub := &Subscription{bug: c.bug, cancel: cancel, messages: make(chan string)}
	go sub.read(ctx, s)
	return sub, nil
}

type Subscription struct {
	bug      bug
	cancel   func()
	messages chan string
}

func (sub *Subscription) read(ctx context.Context, s *stream) {
	if sub.bug != nextOutlastsClose {
		defer close(sub.messages)
	}
	defer s.close()
	for {
		m, err := receive[string](s)
		if err != nil {
			return
		}
		select {
		case sub.messages <- m:
		case <-ctx.Done():
			return
		}
	}
}

// Next blocks until there is a message, or the subscription has ended.
func (sub *Subscription) Next() (string, error) {
	m, ok := <-sub.messages
	if !ok {
		return "", errNotFound
	}
	return m, nil
}

func (sub *Subscription) Close() { sub.cancel() }

func testBroker(w *dst.World, b bug) {
	c := cluster.New(w, cluster.Spec[*BrokerClient]{
		Main:  func() error { return runBroker(b) },
		Open:  func(n *cluster.Node) (*BrokerClient, error) { return &BrokerClient{bug: b, node: n.Name()}, nil },
		Sizes: []int{2},
		Load:  dst.Workload{Until: load.Until, Checks: load.Checks &^ dst.Deadlines},
	})
	c.Run(autocall.API[*BrokerClient]{
		Ready:    func(ctx context.Context, c *BrokerClient) error { return send(ctx, c.node, "Ping", nothing{}) },
		Examples: []any{WithSuffix},
	}.Workload())
}
