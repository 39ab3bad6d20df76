//go:build dst

package grpc_test

import (
	"context"
	"net"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/reflection"
	reflectionpb "google.golang.org/grpc/reflection/grpc_reflection_v1"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
	"github.com/dstkit/dst/cluster"
)

// standardClient has the clients of gRPC's own services.
type standardClient struct {
	healthpb.HealthClient
	reflectionpb.ServerReflectionClient
}

func serveStandard() error {
	l, err := net.Listen("tcp", ":50051")
	if err != nil {
		return err
	}
	s := grpc.NewServer(grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: time.Second}))
	healthpb.RegisterHealthServer(s, health.NewServer())
	reflection.Register(s)
	term, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	context.AfterFunc(term, s.Stop)
	return s.Serve(l)
}

func dialStandard(n *cluster.Node) (standardClient, error) {
	conn, err := grpc.NewClient("passthrough:///"+n.Name()+":50051",
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second}), // for black holes
	)
	return standardClient{healthpb.NewHealthClient(conn), reflectionpb.NewServerReflectionClient(conn)}, err
}

// TestGenerated has no operations of its own. Its calibration file is testdata/TestGenerated.calls.
func TestGenerated(t *testing.T) {
	api := autocall.API[standardClient]{
		Ready: func(ctx context.Context, c standardClient) error {
			_, err := c.Check(ctx, &healthpb.HealthCheckRequest{})
			return err
		},
		Examples: []any{"grpc.health.v1.Health"},
	}
	dst.Run(t, func(w *dst.World) {
		spec := cluster.Spec[standardClient]{
			Main: serveStandard, Open: dialStandard, Sizes: []int{1}, Durable: true,
			Load: dst.Workload{Checks: dst.AllChecks},
		}
		cluster.New(w, spec).Run(api.Workload())
	})
}
