//go:build dst

package grpc_test

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
)

// pollHealth returns a test whose server knows its service only some time after a restart.
func pollHealth(backoff time.Duration) func(*dst.World) {
	return func(w *dst.World) {
		w.Host("db", func() error {
			l, err := net.Listen("tcp", ":7000") //nolint:noctx,gosec // a simulated host
			if err != nil {
				return err
			}
			status := health.NewServer()
			warmUp := min(w.Elapsed(), 3*time.Second)
			time.AfterFunc(warmUp, func() { status.SetServingStatus("db", healthpb.HealthCheckResponse_SERVING) })
			server := grpc.NewServer()
			healthpb.RegisterHealthServer(server, status)
			return server.Serve(l)
		}).WaitTCP(7000)
		w.Host("api", func() error {
			conn, err := grpc.NewClient("passthrough:///db:7000", grpc.WithTransportCredentials(insecure.NewCredentials()))
			if err != nil {
				return err
			}
			client := healthpb.NewHealthClient(conn)
			for {
				_, err := client.Check(context.Background(), &healthpb.HealthCheckRequest{Service: "db"}, grpc.WaitForReady(true))
				if err != nil {
					time.Sleep(backoff)
				} else {
					time.Sleep(100 * time.Millisecond)
				}
			}
		})
		w.Chaos(dst.Chaos{Hosts: []string{"db"}, Kinds: dst.Crashes}).Wait()
	}
}

func TestRetryWithoutBackoff(t *testing.T) {
	dst.Run(t, pollHealth(0), dst.ExpectFailure(`retry_test\.go:\d+\): host api retries without a pause`))
}

func TestRetryWithBackoff(t *testing.T) {
	dst.Run(t, pollHealth(5*time.Millisecond))
}
