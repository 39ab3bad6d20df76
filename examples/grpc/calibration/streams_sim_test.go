//go:build dst

package calibration_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"testing"
	"time"

	"connectrpc.com/connect"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/internal/tests/child"
)

type (
	text    = wrapperspb.StringValue
	request = connect.Request[text]
)

var errRefused = connect.NewError(connect.CodePermissionDenied, errors.New("no token"))

func h2c() *http.Protocols {
	p := new(http.Protocols)
	p.SetUnencryptedHTTP2(true)
	return p
}

var pings = &http.HTTP2Config{SendPingTimeout: 10 * time.Second}

// serve is a correct server for the protocols of connect-go and gRPC. A name says how the stream ends.
func serve() error {
	mux := http.NewServeMux()
	download := func(name string, messages int, end func(context.Context) error) {
		mux.Handle("/s/"+name, connect.NewServerStreamHandler("/s/"+name, func(ctx context.Context, r *request, s *connect.ServerStream[text]) error {
			for range messages {
				if err := s.Send(r.Msg); err != nil {
					return err
				}
			}
			return end(ctx)
		}))
	}
	succeed := func(context.Context) error { return nil }
	refuse := func(context.Context) error { return errRefused }
	wait := func(ctx context.Context) error {
		<-ctx.Done()
		return ctx.Err()
	}
	download("Empty", 0, succeed)
	download("Long", 40, succeed)
	download("Silent", 0, wait)
	download("Watch", 1, wait)
	download("Refused", 0, refuse)
	download("RefusedLate", 3, refuse)

	converse := func(name string, reply func(*connect.BidiStream[text, text], *text) error) {
		mux.Handle("/s/"+name, connect.NewBidiStreamHandler("/s/"+name, func(_ context.Context, s *connect.BidiStream[text, text]) error {
			for {
				m, err := s.Receive()
				if errors.Is(err, io.EOF) {
					return reply(s, new(text))
				}
				if err != nil {
					return err
				}
				if err := reply(s, m); err != nil {
					return err
				}
			}
		}))
	}
	converse("Chat", (*connect.BidiStream[text, text]).Send)
	converse("RefusedChat", func(*connect.BidiStream[text, text], *text) error { return errRefused })

	mux.HandleFunc("/ready", func(http.ResponseWriter, *http.Request) {})
	return (&http.Server{Addr: ":80", Handler: mux, Protocols: h2c(), HTTP2: pings, ReadHeaderTimeout: time.Minute}).ListenAndServe()
}

// An endpoint has the connections to a node.
type endpoint struct {
	url  string
	http *http.Client
	grpc *grpc.ClientConn
}

func dial(n *cluster.Node) (endpoint, error) {
	conn, err := grpc.NewClient("passthrough:///"+n.Name()+":80",
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second}))
	transport := &http.Transport{Protocols: h2c(), HTTP2: pings}
	return endpoint{url: "http://" + n.Name(), http: &http.Client{Transport: transport}, grpc: conn}, err
}

func ready(ctx context.Context, e endpoint) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, e.url+"/ready", http.NoBody)
	if err != nil {
		return err
	}
	response, err := e.http.Do(r)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

// streams has a method for each stream of the server. R is a request, and the others are kinds of streams.
type streams[R, Download, Chat any] struct {
	download func(ctx context.Context, path string, r *R) (Download, error)
	chat     func(ctx context.Context, path string) (Chat, error)
}

func (s streams[R, D, _]) Empty(ctx context.Context, r *R) (D, error) {
	return s.download(ctx, "/s/Empty", r)
}

func (s streams[R, D, _]) Long(ctx context.Context, r *R) (D, error) {
	return s.download(ctx, "/s/Long", r)
}

func (s streams[R, D, _]) Silent(ctx context.Context, r *R) (D, error) {
	return s.download(ctx, "/s/Silent", r)
}

func (s streams[R, D, _]) Watch(ctx context.Context, r *R) (D, error) {
	return s.download(ctx, "/s/Watch", r)
}

func (s streams[R, D, _]) Refused(ctx context.Context, r *R) (D, error) {
	return s.download(ctx, "/s/Refused", r)
}

func (s streams[R, D, _]) RefusedLate(ctx context.Context, r *R) (D, error) {
	return s.download(ctx, "/s/RefusedLate", r)
}

func (s streams[_, _, C]) Chat(ctx context.Context) (C, error) { return s.chat(ctx, "/s/Chat") }

func (s streams[_, _, C]) RefusedChat(ctx context.Context) (C, error) {
	return s.chat(ctx, "/s/RefusedChat")
}

func connectClient(e endpoint) any {
	type (
		download = *connect.ServerStreamForClient[text]
		chat     = *connect.BidiStreamForClient[text, text]
	)
	return streams[request, download, chat]{
		download: func(ctx context.Context, path string, r *request) (download, error) {
			return connect.NewClient[text, text](e.http, e.url+path).CallServerStream(ctx, r)
		},
		chat: func(ctx context.Context, path string) (chat, error) {
			return connect.NewClient[text, text](e.http, e.url+path).CallBidiStream(ctx), nil
		},
	}
}

// open begins a stream of gRPC.
func (e endpoint) open(ctx context.Context, path string) (grpc.BidiStreamingClient[text, text], error) {
	s, err := e.grpc.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, path)
	return &grpc.GenericClientStream[text, text]{ClientStream: s}, err
}

func (e endpoint) download(ctx context.Context, path string, r *text) (grpc.ServerStreamingClient[text], error) {
	s, err := e.open(ctx, path)
	if err != nil {
		return nil, err
	}
	return s, errors.Join(s.Send(r), s.CloseSend())
}

func grpcClient(e endpoint) any {
	return streams[text, grpc.ServerStreamingClient[text], grpc.BidiStreamingClient[text, text]]{download: e.download, chat: e.open}
}

// A valueStream is a struct and not a pointer, like the streams of connect-go v2.
type valueStream struct {
	stream grpc.ServerStreamingClient[text]
}

func (s valueStream) Receive() (*text, error) { return s.stream.Recv() }

func valueClient(e endpoint) any {
	download := func(ctx context.Context, path string, r *text) (valueStream, error) {
		s, err := e.download(ctx, path, r)
		return valueStream{s}, err
	}
	return streams[text, valueStream, grpc.BidiStreamingClient[text, text]]{download: download, chat: e.open}
}

var clients = map[string]func(endpoint) any{"connect": connectClient, "grpc": grpcClient, "value": valueClient}

func init() {
	for name, client := range clients {
		api := autocall.API[endpoint]{
			Ready:  ready,
			Client: func(_ context.Context, e endpoint) (any, func(), error) { return client(e), nil, nil },
		}
		spec := cluster.Spec[endpoint]{Main: serve, Open: dial, Sizes: []int{1}, Load: dst.Workload{Checks: dst.AllChecks}}
		child.Tests[name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { cluster.New(w, spec).Run(api.Workload()) })
		}
	}
}

func TestStreamSucceedsByItsStatus(t *testing.T) {
	for name := range clients {
		t.Run(name, func(t *testing.T) {
			if testing.Short() {
				t.Skip("calibration takes seconds")
			}
			p := newProject(t, name)
			p.calibrate().Passes(t)
			for _, method := range []string{"Empty", "Long", "Silent", "Watch", "Chat"} {
				p.method(method).Says(t, "works "+method)
			}
			for _, method := range []string{"Refused", "RefusedLate", "RefusedChat"} {
				p.method(method).Says(t, "no token").HasNot(t, "works")
			}
			p.file().HasNot(t, "Conn", "Peer", "Spec", "Header", "Trailer", "CloseResponse")
			p.run("-dst.seeds=20", "-dst.check").Passes(t).Says(t, "never succeeded", "Refused, RefusedChat, RefusedLate")
		})
	}
}

// The file lists the plumbing of connect-go, uses its results, and has a false finding.
func TestReleasedCalibrationWithPlumbing(t *testing.T) {
	p := newProject(t, "connect")
	if err := os.CopyFS(p.dir, os.DirFS("testdata/plumbing")); err != nil {
		t.Fatal(err)
	}
	p.run("-dst.seeds=2").Passes(t)
}
