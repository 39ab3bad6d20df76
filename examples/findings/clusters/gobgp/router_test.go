//go:build dst

package gobgp_test

import (
	"context"
	"log/slog"
	"net/netip"

	"github.com/dstkit/dst"
	"github.com/osrg/gobgp/v4/api"
	"github.com/osrg/gobgp/v4/pkg/apiutil"
	"github.com/osrg/gobgp/v4/pkg/packet/bgp"
	"github.com/osrg/gobgp/v4/pkg/server"
)

// A router is a host that embeds GoBGP, with the default settings. Its methods fail the seed if a
// call returns an error.
type router struct {
	*dst.Host
	w      *dst.World
	asn    uint32
	server *server.BgpServer // of the latest boot
}

func newRouter(w *dst.World, name string, asn uint32) *router {
	return &router{Host: w.Host(name), w: w, asn: asn}
}

// start boots the router. It adds the same neighbors at each later boot.
func (r *router) start(neighbors ...*router) {
	r.Boot(func() error {
		ctx := context.Background()
		r.server = server.NewBgpServer(server.LoggerOption(slog.Default(), new(slog.LevelVar)))
		go r.server.Serve()
		global := &api.Global{Asn: r.asn, RouterId: r.Addr().String(), ListenPort: bgp.BGP_PORT}
		if err := r.server.StartBgp(ctx, &api.StartBgpRequest{Global: global}); err != nil {
			return err
		}
		for _, n := range neighbors {
			peer := &api.Peer{Conf: &api.PeerConf{NeighborAddress: n.Addr().String(), PeerAsn: n.asn}}
			if err := r.server.AddPeer(ctx, &api.AddPeerRequest{Peer: peer}); err != nil {
				return err
			}
		}
		select {}
	})
}

// call runs f on the router's host.
func (r *router) call(f func() error) {
	r.Do(func() {
		if err := f(); err != nil {
			r.w.Fatalf("%s: %v", r.Name(), err)
		}
	})
}

func (r *router) announce(prefix string) {
	r.call(func() error {
		_, err := r.server.AddPath(apiutil.AddPathRequest{Paths: r.paths(prefix)})
		return err
	})
}

func (r *router) withdraw(prefix string) {
	r.call(func() error { return r.server.DeletePath(apiutil.DeletePathRequest{Paths: r.paths(prefix)}) })
}

// paths returns the router's own path to a prefix.
func (r *router) paths(prefix string) []*apiutil.Path {
	nlri, err := bgp.NewIPAddrPrefix(netip.MustParsePrefix(prefix))
	if err != nil {
		r.w.Fatalf("%v", err)
	}
	hop, err := bgp.NewPathAttributeNextHop(r.Addr())
	if err != nil {
		r.w.Fatalf("%v", err)
	}
	origin := bgp.NewPathAttributeOrigin(bgp.BGP_ORIGIN_ATTR_TYPE_IGP)
	return []*apiutil.Path{{Family: bgp.RF_IPv4_UC, Nlri: nlri, Attrs: []bgp.PathAttributeInterface{origin, hop}}}
}

// routes returns the prefixes in the global table.
func (r *router) routes() []string {
	var prefixes []string
	request := apiutil.ListPathRequest{TableType: api.TableType_TABLE_TYPE_GLOBAL, Family: bgp.RF_IPv4_UC}
	r.call(func() error {
		return r.server.ListPath(request, func(nlri bgp.NLRI, _ []*apiutil.Path) {
			prefixes = append(prefixes, nlri.String())
		})
	})
	return prefixes
}

// state returns the state of the session with a neighbor.
func (r *router) state(neighbor *router) api.PeerState_SessionState {
	var state api.PeerState_SessionState
	request := &api.ListPeerRequest{Address: neighbor.Addr().String()}
	r.call(func() error {
		return r.server.ListPeer(context.Background(), request, func(p *api.Peer) { state = p.State.SessionState })
	})
	return state
}
