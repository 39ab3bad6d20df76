//go:build dst

package gobgp

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/osrg/gobgp/v4/api"
	"github.com/osrg/gobgp/v4/pkg/server"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
	"github.com/dstkit/dst/cluster"
)

var calls = autocall.API[*router]{
	Ready: func(ctx context.Context, r *router) error {
		_, err := r.client.GetBgp(ctx, &api.GetBgpRequest{})
		return err
	},
	Client: func(_ context.Context, r *router) (any, func(), error) { return r.client, nil, nil },
	Examples: []any{"global", &api.Path{
		Family: &api.Family{Afi: api.Family_AFI_IP, Safi: api.Family_SAFI_UNICAST},
		Nlri:   &api.NLRI{Nlri: &api.NLRI_Prefix{Prefix: &api.IPAddressPrefix{Prefix: "10.0.0.1", PrefixLen: 32}}},
		Pattrs: []*api.Attribute{{Attr: &api.Attribute_Origin{Origin: &api.OriginAttribute{}}},
			{Attr: &api.Attribute_NextHop{NextHop: &api.NextHopAttribute{NextHop: "10.0.0.1"}}}},
	}},
}

func TestGenerated(t *testing.T) {
	generated := calls.Workload()
	dst.Run(t, func(w *dst.World) { start(w).Run(generated) })
}

type router struct {
	server *server.BgpServer
	conn   *grpc.ClientConn
	client api.GoBgpServiceClient
}

func (r *router) Close() error {
	r.server.Stop()
	return r.conn.Close()
}

// start makes a full mesh of internal or external neighbors. Each router is called through gRPC, from its own host.
func start(w *dst.World) *cluster.Cluster[*router] {
	external, graceful, ctx := w.Rand().Uint32N(2), w.Rand().IntN(2) == 0, context.Background()
	asn := func(n *cluster.Node) uint32 { return 65534 + 2*external*uint32(n.Index) }
	open := func(n *cluster.Node) (*router, error) {
		s := server.NewBgpServer(server.LoggerOption(slog.Default(), new(slog.LevelVar)), server.GrpcListenAddress(":50051"))
		go s.Serve()
		err := s.StartBgp(ctx, &api.StartBgpRequest{Global: &api.Global{Asn: asn(n), RouterId: n.Addr().String(), ListenPort: 179}})
		for _, p := range n.Peers {
			if p != n {
				err = errors.Join(err, s.AddPeer(ctx, &api.AddPeerRequest{Peer: &api.Peer{
					Conf:            &api.PeerConf{NeighborAddress: p.Addr().String(), PeerAsn: asn(p)},
					Timers:          &api.Timers{Config: &api.TimersConfig{ConnectRetry: 2, HoldTime: 9, KeepaliveInterval: 3, IdleHoldTimeAfterReset: 2}},
					GracefulRestart: &api.GracefulRestart{Enabled: graceful, RestartTime: 6, DeferralTime: 10},
					AfiSafis: []*api.AfiSafi{{
						Config:            &api.AfiSafiConfig{Family: &api.Family{Afi: api.Family_AFI_IP, Safi: api.Family_SAFI_UNICAST}, Enabled: true},
						MpGracefulRestart: &api.MpGracefulRestart{Config: &api.MpGracefulRestartConfig{Enabled: graceful}},
					}},
				}}))
			}
		}
		time.Sleep(time.Millisecond) // for the listener
		conn, errDial := grpc.NewClient("passthrough:///"+n.Addr().String()+":50051", grpc.WithTransportCredentials(insecure.NewCredentials()))
		return &router{s, conn, api.NewGoBgpServiceClient(conn)}, errors.Join(err, errDial)
	}
	load := dst.Workload{Until: 90 * time.Second, Interval: 2 * time.Second, Timeout: 5 * time.Second, Patience: 6 * time.Minute, Checks: dst.Returns | dst.NoLeaks | dst.Stops}
	return cluster.New(w, cluster.Spec[*router]{Open: open, Sizes: []int{3, 4}, Load: load})
}
