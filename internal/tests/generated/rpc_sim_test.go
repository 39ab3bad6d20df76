//go:build dst

package generated_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"time"
)

// This file has the protocol of the TCP services: a connection for each call, with a request and any
// number of responses in JSON.

const rpcPort = ":7000"

type request struct {
	Method string
	Body   json.RawMessage
}

type response struct {
	Error string
	Body  json.RawMessage
}

// A handler serves a request. Its context ends when the client has gone.
type handler func(ctx context.Context, body json.RawMessage, reply *json.Encoder) error

// unary returns the handler of a method with one response.
func unary[In, Out any](f func(context.Context, In) (Out, error)) handler {
	return func(ctx context.Context, body json.RawMessage, reply *json.Encoder) error {
		var in In
		if err := json.Unmarshal(body, &in); err != nil {
			return err
		}
		out, err := f(ctx, in)
		if err != nil {
			return err
		}
		return respond(reply, out)
	}
}

func respond[Out any](reply *json.Encoder, out Out) error {
	body, err := json.Marshal(out)
	if err != nil {
		return err
	}
	return reply.Encode(response{Body: body})
}

// serve serves until stop is closed.
func serve(handlers map[string]handler, stop <-chan struct{}) error {
	l, err := net.Listen("tcp", rpcPort)
	if err != nil {
		return err
	}
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go serveConnection(conn, handlers)
		}
	}()
	<-stop
	return l.Close()
}

func serveConnection(conn net.Conn, handlers map[string]handler) {
	defer func() { _ = conn.Close() }()
	var req request
	_ = conn.SetReadDeadline(time.Now().Add(10 * time.Second))
	if json.NewDecoder(conn).Decode(&req) != nil {
		return
	}
	_ = conn.SetDeadline(time.Now().Add(20 * time.Second))
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		_, _ = io.Copy(io.Discard, conn)
		cancel()
	}()
	reply := json.NewEncoder(conn)
	if err := handlers[req.Method](ctx, req.Body, reply); err != nil {
		_ = reply.Encode(response{Error: err.Error()})
	}
}

// A stream is a call whose responses have yet to be read.
type stream struct {
	conn    net.Conn
	replies *json.Decoder
	stop    func() bool
}

func begin[In any](ctx context.Context, node, method string, in In) (*stream, error) {
	body, err := json.Marshal(in)
	if err != nil {
		return nil, err
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", node+rpcPort)
	if err != nil {
		return nil, err
	}
	s := &stream{conn: conn, replies: json.NewDecoder(conn), stop: context.AfterFunc(ctx, func() { _ = conn.Close() })}
	if err := json.NewEncoder(conn).Encode(request{Method: method, Body: body}); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

func (s *stream) close() {
	s.stop()
	_ = s.conn.Close()
}

func receive[Out any](s *stream) (out Out, err error) {
	var r response
	if err := s.replies.Decode(&r); err != nil {
		return out, errors.New("no response")
	}
	if r.Error != "" {
		return out, errors.New(r.Error)
	}
	return out, json.Unmarshal(r.Body, &out)
}

func call[Out, In any](ctx context.Context, node, method string, in In) (out Out, err error) {
	s, err := begin(ctx, node, method, in)
	if err != nil {
		return out, err
	}
	defer s.close()
	return receive[Out](s)
}

type nothing struct{}

func send[In any](ctx context.Context, node, method string, in In) error {
	_, err := call[nothing](ctx, node, method, in)
	return err
}

var pong = unary(func(context.Context, nothing) (nothing, error) { return nothing{}, nil })
