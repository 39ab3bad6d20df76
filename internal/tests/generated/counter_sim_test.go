//go:build dst

package generated_test

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"math/rand/v2"
	"net"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
)

// A datagram is a request to a counter on UDP, or its response.
type datagram struct {
	ID     uint64
	Name   string
	Amount int
}

func runCounter(b bug) error {
	conn, err := net.ListenPacket("udp", rpcPort)
	if err != nil {
		return err
	}
	counters := map[string]int{}
	applied := map[uint64]bool{}
	buffer := make([]byte, 2048)
	for {
		n, peer, err := conn.ReadFrom(buffer)
		if err != nil {
			return err
		}
		var d datagram
		if json.Unmarshal(buffer[:n], &d) != nil {
			continue
		}
		if d.Amount != 0 && applied[d.ID] && b == panicOnDuplicate {
			panic("a request was applied twice")
		}
		if d.Amount == 100 && b == exitOnLargeAmount {
			log.Fatal("the amount is too large")
		}
		if !applied[d.ID] {
			applied[d.ID] = true
			counters[d.Name] += d.Amount
		}
		d.Amount = counters[d.Name]
		data, _ := json.Marshal(d)
		_, _ = conn.WriteTo(data, peer)
	}
}

// A CounterClient is not safe for concurrent use, and takes no contexts.
type CounterClient struct {
	conn   net.Conn
	buffer [2048]byte
}

func dialCounter(ctx context.Context, address string) (*CounterClient, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "udp", address)
	return &CounterClient{conn: conn}, err
}

func (c *CounterClient) Get(name string) (int, error) { return c.Add(name, 0) }

func (c *CounterClient) Add(name string, amount int) (int, error) {
	d := datagram{ID: rand.Uint64(), Name: name, Amount: amount} //nolint:gosec // it only has to be unique
	data, _ := json.Marshal(d)
	for range 3 {
		_, _ = c.conn.Write(data)
		_ = c.conn.SetReadDeadline(time.Now().Add(200 * time.Millisecond))
		n, err := c.conn.Read(c.buffer[:])
		var reply datagram
		if err == nil && json.Unmarshal(c.buffer[:n], &reply) == nil && reply.ID == d.ID {
			return reply.Amount, nil
		}
	}
	return 0, errors.New("no response")
}

func (c *CounterClient) Close() { _ = c.conn.Close() }

func counterAPI() autocall.API[string] {
	return autocall.API[string]{
		Ready: func(ctx context.Context, address string) error {
			c, err := dialCounter(ctx, address)
			if err != nil {
				return err
			}
			defer c.Close()
			_, err = c.Get("")
			return err
		},
		Client: func(ctx context.Context, address string) (any, func(), error) {
			c, err := dialCounter(ctx, address)
			return c, c.Close, err
		},
	}
}

func testCounter(w *dst.World, b bug) {
	w.Host("counter", func() error { return runCounter(b) })
	clients := w.Host("client").Clients(load, counterAPI().Ops(w, "counter"+rpcPort)...)
	w.Chaos(dst.Chaos{Until: load.Until})
	clients.Wait()
}
