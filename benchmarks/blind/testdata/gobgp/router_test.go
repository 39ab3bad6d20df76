//go:build dst

package gobgp

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/osrg/gobgp/v4/api"
	"github.com/osrg/gobgp/v4/pkg/apiutil"
	"github.com/osrg/gobgp/v4/pkg/packet/bgp"
	"github.com/osrg/gobgp/v4/pkg/server"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// background is for the steps that have to complete even after their call's deadline.
var background = context.Background()

// A network is the configuration that all routers of a seed share.
type network struct {
	design                            string
	graceful, notification, longLived bool
	vpn, constrained, bfd             bool
	passive, dynamic                  bool // how the router with the lower index accepts a session
	unicast                           bool
	hubs                              int // the number of reflectors or route servers
	sendMax                           uint32
	members                           *sync.Map // from *cluster.Node to whether it is still a member
}

func newNetwork(w *dst.World) *network {
	oneIn := func(n int) bool { return w.Rand().IntN(n) == 0 }
	net := &network{members: new(sync.Map)}
	net.design = []string{"external", "internal", "reflectors", "route servers"}[w.Rand().IntN(4)]
	net.graceful = oneIn(2)
	net.notification = net.graceful && oneIn(2)
	net.longLived = net.graceful && oneIn(3)
	net.vpn = net.design != "route servers" && oneIn(2)
	// Between external neighbors, route target constraints can cause endless updates, which are costly to run.
	net.constrained = net.vpn && oneIn(2) && (net.design != "external" || oneIn(20))
	// Route target constraints also hold back unicast routes, so few seeds have both.
	net.unicast = !net.constrained || oneIn(20)
	// Two reflectors often keep a withdrawn route, so most seeds have one.
	net.hubs = 2
	if net.design == "reflectors" && !oneIn(8) || net.design == "route servers" && oneIn(2) {
		net.hubs = 1
	}
	net.bfd = oneIn(6)
	net.passive = oneIn(4)
	net.dynamic = oneIn(5)
	net.sendMax = []uint32{0, 0, 0, 0, 2, 16}[w.Rand().IntN(6)]
	settings := *net
	settings.members = nil
	w.Logf("settings: %+v", settings)
	return net
}

func (net *network) join(_ context.Context, _ *router, n *cluster.Node) error {
	net.members.Store(n, true)
	return nil
}

func (net *network) leave(_ context.Context, _ *router, n *cluster.Node) error {
	net.members.Store(n, false)
	return nil
}

func (net *network) asn(n *cluster.Node) uint32 {
	if net.design == "internal" || net.design == "reflectors" {
		return 65000
	}
	return 65534 + 2*uint32(n.Index) // of two and of four bytes
}

// linked reports whether two routers are neighbors. Any router but a sole hub may be removed.
func (net *network) linked(a, b *cluster.Node) bool {
	switch net.design {
	case "reflectors":
		return net.isHub(a) || net.isHub(b)
	case "route servers":
		return net.isHub(a) != net.isHub(b)
	case "external":
		return max(a.Index-b.Index, b.Index-a.Index) <= 2
	}
	return true
}

func (net *network) isHub(n *cluster.Node) bool { return n.Index < net.hubs }

// families returns the address families in which the test announces routes.
func (net *network) families() []bgp.Family {
	if !net.unicast {
		return []bgp.Family{bgp.RF_IPv4_VPN}
	}
	if net.vpn {
		return []bgp.Family{bgp.RF_IPv4_UC, bgp.RF_IPv6_UC, bgp.RF_IPv4_VPN}
	}
	return []bgp.Family{bgp.RF_IPv4_UC, bgp.RF_IPv6_UC}
}

// A router is one boot of a node.
type router struct {
	*server.BgpServer
	net  *network
	node *cluster.Node

	mu           sync.Mutex
	restarting   bool
	peers        map[*cluster.Node]bool
	own, watched map[string]string // tags by prefix
}

func (net *network) open(n *cluster.Node) (*router, error) {
	r := &router{net: net, node: n, peers: map[*cluster.Node]bool{}, own: map[string]string{}, watched: map[string]string{}}
	_, r.restarting = net.members.LoadOrStore(n, !n.Joining)
	r.BgpServer = server.NewBgpServer(server.LoggerOption(slog.Default(), new(slog.LevelVar)))
	go r.Serve()
	err := errors.Join(
		r.StartBgp(background, &api.StartBgpRequest{Global: &api.Global{Asn: net.asn(n), RouterId: n.Addr().String(), ListenPort: 179}}),
		r.WatchEvent(background, server.WatchEventMessageCallbacks{OnBestPath: r.observe}, server.WatchBestPath(true)),
		r.addVRF(),
	)
	go func() {
		for {
			r.followMembers()
			time.Sleep(3 * time.Second)
		}
	}()
	return r, err
}

// Close stops the router, with or without notifying its neighbors.
func (r *router) Close() error {
	return r.StopBgp(background, &api.StopBgpRequest{AllowGracefulRestart: rand.IntN(2) == 0})
}

func (r *router) isRouteServer() bool { return r.net.design == "route servers" && r.net.isHub(r.node) }

// configures reports whether n should be a static neighbor of the router.
func (r *router) configures(n *cluster.Node) bool {
	member, _ := r.net.members.Load(n)
	return member == true && n != r.node && r.net.linked(r.node, n) && !r.awaits(n)
}

// awaits reports whether n would be a dynamic neighbor of the router.
func (r *router) awaits(n *cluster.Node) bool { return r.net.dynamic && r.node.Index < n.Index }

// followMembers adds the neighbors that have joined, and deletes those that have left.
func (r *router) followMembers() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for key, member := range r.net.members.Range {
		n := key.(*cluster.Node)
		if n == r.node || !r.net.linked(r.node, n) || member == r.peers[n] {
			continue
		}
		r.peers[n] = member.(bool)
		if err := r.setNeighbor(n, r.peers[n]); err != nil {
			log.Printf("neighbor %s: %v", n.Name(), err)
		}
	}
	r.restarting = false
}

func (r *router) setNeighbor(n *cluster.Node, present bool) error {
	p := r.neighbor(n)
	prefix := n.Addr().String() + "/32"
	switch {
	case !r.awaits(n) && present:
		return r.AddPeer(background, &api.AddPeerRequest{Peer: p})
	case !r.awaits(n):
		return r.DeletePeer(background, &api.DeletePeerRequest{Address: n.Addr().String()})
	case !present:
		return r.DeleteDynamicNeighbor(background, &api.DeleteDynamicNeighborRequest{Prefix: prefix, PeerGroup: n.Name()})
	}
	group := &api.PeerGroup{
		Conf:   &api.PeerGroupConf{PeerGroupName: n.Name(), PeerAsn: p.Conf.PeerAsn},
		Timers: p.Timers, AfiSafis: p.AfiSafis, GracefulRestart: p.GracefulRestart, Bfd: p.Bfd,
		RouteReflector: p.RouteReflector, RouteServer: p.RouteServer,
	}
	return errors.Join(
		r.AddPeerGroup(background, &api.AddPeerGroupRequest{PeerGroup: group}),
		r.AddDynamicNeighbor(background, &api.AddDynamicNeighborRequest{DynamicNeighbor: &api.DynamicNeighbor{Prefix: prefix, PeerGroup: n.Name()}}),
	)
}

// neighbor returns settings for the session with n, some of them random.
func (r *router) neighbor(n *cluster.Node) *api.Peer {
	net := r.net
	p := &api.Peer{
		Conf:           &api.PeerConf{NeighborAddress: n.Addr().String(), PeerAsn: net.asn(n)},
		Timers:         &api.Timers{Config: &api.TimersConfig{ConnectRetry: 2, HoldTime: 9 + rand.Uint64N(3), KeepaliveInterval: 3, IdleHoldTimeAfterReset: 2}},
		Transport:      &api.Transport{PassiveMode: net.passive && r.node.Index < n.Index},
		RouteReflector: &api.RouteReflector{RouteReflectorClient: net.design == "reflectors" && !net.isHub(n)},
		RouteServer:    &api.RouteServer{RouteServerClient: r.isRouteServer()},
		Bfd:            &api.BfdPeerConfig{Enabled: net.bfd, DesiredMinimumTxInterval: 1e6, RequiredMinimumReceive: 1e6, DetectionMultiplier: 3},
		GracefulRestart: &api.GracefulRestart{
			Enabled: net.graceful, NotificationEnabled: net.notification, LonglivedEnabled: net.longLived,
			RestartTime: 6 + 14*rand.Uint32N(2), DeferralTime: 10, LocalRestarting: net.graceful && r.restarting,
		},
	}
	families := net.families()
	if net.constrained {
		families = append(families, bgp.RF_RTC_UC)
	}
	for _, f := range families {
		p.AfiSafis = append(p.AfiSafis, &api.AfiSafi{
			Config:                   &api.AfiSafiConfig{Family: apiutil.ToApiFamily(f.Afi(), f.Safi()), Enabled: true},
			MpGracefulRestart:        &api.MpGracefulRestart{Config: &api.MpGracefulRestartConfig{Enabled: net.graceful}},
			LongLivedGracefulRestart: &api.LongLivedGracefulRestart{Config: &api.LongLivedGracefulRestartConfig{Enabled: net.longLived, RestartTime: 15}},
			AddPaths:                 &api.AddPaths{Config: &api.AddPathsConfig{Receive: net.sendMax > 0, SendMax: net.sendMax}},
		})
	}
	return p
}

// addVRF adds the VRF "red", which has the same route target on all routers.
func (r *router) addVRF() error {
	if !r.net.vpn {
		return nil
	}
	rd, errRD := apiutil.MarshalRD(bgp.NewRouteDistinguisherTwoOctetAS(100, uint32(r.node.Index)))
	rt, errRT := apiutil.MarshalRT(bgp.NewTwoOctetAsSpecificExtended(bgp.EC_SUBTYPE_ROUTE_TARGET, 100, 1, true))
	vrf := &api.Vrf{Name: "red", Id: 1, Rd: rd, ImportRt: []*api.RouteTarget{rt}, ExportRt: []*api.RouteTarget{rt}}
	return errors.Join(errRD, errRT, r.AddVrf(background, &api.AddVrfRequest{Vrf: vrf}))
}

// recreateVRF deletes the VRF, which withdraws its routes, and adds it again.
func recreateVRF(_ context.Context, r *router) error {
	if !r.net.vpn {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.own, func(prefix, _ string) bool { return strings.HasPrefix(prefix, "100:") })
	err := r.DeleteVrf(background, &api.DeleteVrfRequest{Name: "red"})
	return errors.Join(err, r.addVRF())
}

// change announces, replaces or withdraws a few routes. Several routers may announce one prefix.
func change(_ context.Context, r *router) error {
	if r.isRouteServer() {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	families := r.net.families()
	family := families[rand.IntN(len(families))]
	owner := []int{9, 1 + r.node.Index}[rand.IntN(2)]
	var err error
	for range 1 + rand.IntN(3) {
		err = errors.Join(err, r.changeRoute(family, owner, 1+rand.IntN(3)))
	}
	return err
}

func (r *router) changeRoute(family bgp.Family, owner, subnet int) error {
	prefix := fmt.Sprintf("172.16.%d%d.0/24", owner, subnet)
	if family == bgp.RF_IPv6_UC {
		prefix = fmt.Sprintf("2001:db8:%d%d::/48", owner, subnet)
	}
	nlri, _ := bgp.NewIPAddrPrefix(netip.MustParsePrefix(prefix))
	var hop bgp.PathAttributeInterface
	hop, _ = bgp.NewPathAttributeNextHop(r.node.Addr())
	vrf := ""
	switch family {
	case bgp.RF_IPv6_UC:
		hop, _ = bgp.NewPathAttributeMpReachNLRI(family, []bgp.PathNLRI{{NLRI: nlri}}, netip.MustParseAddr("2001:db8::1"))
	case bgp.RF_IPv4_VPN:
		vrf, family = "red", bgp.RF_IPv4_UC
		prefix = fmt.Sprintf("100:%d:%s", r.node.Index, prefix)
	}
	tag := bgp.NewPathAttributeCommunities([]uint32{uint32(1+r.node.Index)*1e6 + rand.Uint32N(1e6)})
	origin := bgp.NewPathAttributeOrigin(uint8(rand.IntN(3)))
	paths := []*apiutil.Path{{Family: family, Nlri: nlri, Attrs: []bgp.PathAttributeInterface{origin, hop, tag}}}
	if r.own[prefix] != "" && rand.IntN(3) > 0 {
		delete(r.own, prefix)
		return r.DeletePath(apiutil.DeletePathRequest{VRFID: vrf, Paths: paths})
	}
	r.own[prefix] = tagOf(paths[0])
	_, err := r.AddPath(apiutil.AddPathRequest{VRFID: vrf, Paths: paths})
	return err
}

// tagOf returns a path's communities, which identify its announcement.
func tagOf(p *apiutil.Path) string {
	for _, attribute := range p.Attrs {
		if communities, ok := attribute.(*bgp.PathAttributeCommunities); ok {
			return fmt.Sprint(communities.Value)
		}
	}
	return ""
}

// observe tracks the best paths, as a forwarding plane would.
func (r *router) observe(paths []*apiutil.Path, _ time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range paths {
		if p.Withdrawal {
			delete(r.watched, p.Nlri.String())
		} else if slices.Contains(r.net.families(), p.Family) {
			r.watched[p.Nlri.String()] = tagOf(p)
		}
	}
}

// list returns all paths of a table.
func (r *router) list(table api.TableType, name string) (all []*apiutil.Path, err error) {
	collect := func(_ bgp.NLRI, paths []*apiutil.Path) { all = append(all, paths...) }
	for _, family := range r.net.families() {
		err = errors.Join(err, r.ListPath(apiutil.ListPathRequest{TableType: table, Name: name, Family: family}, collect))
	}
	return all, err
}
