//go:build dst

package grpc_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	pb "google.golang.org/grpc/interop/grpc_testing"
	"google.golang.org/grpc/keepalive"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// A service implements two methods of gRPC's own test service.
type service struct {
	pb.UnimplementedTestServiceServer
	calls *oracle.Effects[string]
}

func (s service) UnaryCall(_ context.Context, r *pb.SimpleRequest) (*pb.SimpleResponse, error) {
	s.calls.Observe(string(r.GetPayload().GetBody()))
	time.Sleep(100 * time.Millisecond)
	return &pb.SimpleResponse{}, nil
}

// StreamingInputCall counts the messages of a stream.
func (service) StreamingInputCall(s pb.TestService_StreamingInputCallServer) error {
	for n := int32(0); ; n++ {
		if _, err := s.Recv(); errors.Is(err, io.EOF) {
			return s.SendAndClose(&pb.StreamingInputCallResponse{AggregatedPayloadSize: n})
		} else if err != nil {
			return err
		}
	}
}

// upload streams three messages. Without MaxRetryRPCBufferSize(0), gRPC may replay only a part.
func upload(ctx context.Context, w *dst.World, c pb.TestServiceClient) error {
	s, err := c.StreamingInputCall(ctx, grpc.MaxRetryRPCBufferSize(0))
	if err != nil {
		return err
	}
	for i := 0; i < 3 && s.Send(&pb.StreamingInputCallRequest{}) == nil; i++ { // CloseAndRecv returns the error
		time.Sleep(10 * time.Millisecond)
	}
	r, err := s.CloseAndRecv()
	if n := r.GetAggregatedPayloadSize(); err == nil && n != 3 {
		w.Failf("a stream has succeeded with %d of 3 messages", n)
	}
	return err
}

// calls balances calls over three servers. If only restarts occur, no call may fail.
func calls(kinds dst.Kinds, stop func(*grpc.Server)) func(*dst.World) {
	return func(w *dst.World) {
		made := oracle.NewEffects[string](oracle.ExactlyOnce)
		for _, name := range []string{"a", "b", "c"} {
			dst.Embed(w.Host(name), func() (*grpc.Server, error) {
				s := grpc.NewServer(grpc.KeepaliveParams(keepalive.ServerParameters{Time: 10 * time.Second}),
					grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second}))
				pb.RegisterTestServiceServer(s, service{calls: made})
				l, err := net.Listen("tcp", ":50051")
				if err == nil {
					go s.Serve(l) //nolint:errcheck // it returns when the server stops
				}
				return s, err
			}, func(s *grpc.Server) error { stop(s); return nil })
			w.Net().DNS().Add(fmt.Sprint("servers 30 A ", w.Host(name).Addr()))
		}
		app := dst.Embed(w.Host("app"), func() (*grpc.ClientConn, error) {
			return grpc.NewClient("dns:///servers:50051", grpc.WithTransportCredentials(insecure.NewCredentials()),
				grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second}),
				grpc.WithDefaultServiceConfig(`{"loadBalancingConfig": [{"round_robin": {}}]}`))
		}, (*grpc.ClientConn).Close)
		clients := w.Host("app").Clients(dst.Workload{Checks: dst.AllChecks},
			app.Op("upload", func(ctx context.Context, _ dst.Call, c *grpc.ClientConn) error {
				return upload(ctx, w, pb.NewTestServiceClient(c))
			}),
			app.Op("unary", func(ctx context.Context, call dst.Call, c *grpc.ClientConn) error {
				id := fmt.Sprint(call.ID)
				return made.Request(id, func() error {
					_, err := pb.NewTestServiceClient(c).UnaryCall(ctx, &pb.SimpleRequest{Payload: &pb.Payload{Body: []byte(id)}}, grpc.WaitForReady(true))
					if err != nil && kinds == dst.Restarts {
						w.Failf("a restart has failed a call: %v", err)
					}
					return err
				})
			}))
		w.Chaos(dst.Chaos{Clients: []string{"app"}, Kinds: kinds})
		clients.Wait()
		w.Eventually("each call has run once", time.Second, made.Check)
	}
}

func TestCalls(t *testing.T)    { dst.Run(t, calls(dst.DefaultKinds, (*grpc.Server).GracefulStop)) }
func TestRestarts(t *testing.T) { dst.Run(t, calls(dst.Restarts, (*grpc.Server).GracefulStop)) }

func TestHardRestarts(t *testing.T) {
	dst.Run(t, calls(dst.Restarts, (*grpc.Server).Stop), dst.Seeds(20), dst.ExpectFailure("a restart has failed a call"))
}
