// Package kv is the client of the service in dst's README.
package kv

import (
	"context"
	"fmt"
	"net"
	"time"
)

// A Client calls the server at Addr.
type Client struct {
	Addr string
}

// Put adds a key.
func (c Client) Put(ctx context.Context, key string) error {
	_, err := c.call(ctx, "put "+key)
	return err
}

// Ping returns nil if the server responds.
func (c Client) Ping(ctx context.Context) error {
	_, err := c.call(ctx, "count")
	return err
}

// Compare returns an error unless the servers at a and b have the same number of keys.
func Compare(a, b string) error {
	first, err := Client{a}.call(context.Background(), "count")
	if err != nil {
		return err
	}
	second, err := Client{b}.call(context.Background(), "count")
	if err != nil {
		return err
	}
	if first != second {
		return fmt.Errorf("%s keys and %s keys", first, second)
	}
	return nil
}

// call opens a socket for each request, so that a late response cannot answer another one.
func (c Client) call(ctx context.Context, request string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "udp", c.Addr)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	if _, err := conn.Write([]byte(request)); err != nil {
		return "", err
	}
	buf := make([]byte, 1500)
	n, err := conn.Read(buf)
	return string(buf[:n]), err
}
