//go:build dst

package stan_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/stan.go"

	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

type client struct {
	node      string
	conn      *nats.Conn
	publisher atomic.Pointer[stan.Conn]
}

func open(n *cluster.Node) (*client, error) {
	conn, err := nats.Connect(n.Name(), nats.MaxReconnects(-1), nats.ReconnectWait(500*time.Millisecond),
		nats.ReconnectBufSize(-1), nats.PingInterval(3*time.Second))
	return &client{node: n.Name(), conn: conn}, err
}

func (c *client) connect() (stan.Conn, error) {
	return stan.Connect("c", fmt.Sprint("client", rand.Uint32()), stan.NatsConn(c.conn),
		stan.ConnectWait(time.Second), stan.PubAckWait(1500*time.Millisecond), stan.Pings(2, 3))
}

func publishTo(channel string) func(context.Context, *client, string) error {
	return func(_ context.Context, c *client, message string) error {
		session := c.publisher.Load()
		if session == nil || (*session).NatsConn() == nil { // it has lost its connection
			conn, err := c.connect()
			if err != nil {
				return oracle.NotDone(err)
			}
			session = &conn
			c.publisher.Store(session)
		}
		return (*session).Publish(channel, []byte(message))
	}
}

// receive joins a durable queue group for a moment. The server does not confirm acknowledgements.
func receive(_ context.Context, c *client, deliver func(string, func() error)) error {
	session, err := c.connect()
	if err != nil {
		return err
	}
	handle := func(m *stan.Msg) {
		deliver(string(m.Data), func() error { return errors.Join(m.Ack(), errors.ErrUnsupported) })
	}
	_, err = session.QueueSubscribe("jobs", "workers", handle, stan.DurableName("d"), stan.DeliverAllAvailable(),
		stan.SetManualAckMode(), stan.AckWait(time.Second), stan.MaxInflight(16))
	if err == nil {
		time.Sleep(1200 * time.Millisecond)
	}
	return errors.Join(err, session.Close())
}

// fetch calls an endpoint of package node.
func (c *client) fetch(ctx context.Context, path string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+c.node+":9000"+path, nil)
	if err != nil {
		return "", err
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, body)
	}
	return string(body), errors.Join(err, response.Body.Close())
}

func readReplica(ctx context.Context, c *client) ([]string, error) {
	messages, err := c.fetch(ctx, "/replica")
	return strings.Fields(messages), err
}

func snapshot(ctx context.Context, c *client) error {
	_, err := c.fetch(ctx, "/snapshot")
	return err
}

func publishToLimitedChannel(ctx context.Context, c *client) error {
	return publishTo(fmt.Sprint("tmp.", rand.IntN(2)))(ctx, c, "x")
}
