//go:build dst

package kaddht

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/ipfs/go-datastore"
	"github.com/ipfs/go-datastore/namespace"
	"github.com/ipfs/go-datastore/query"
	dssync "github.com/ipfs/go-datastore/sync"
	"github.com/libp2p/go-libp2p"
	dht "github.com/libp2p/go-libp2p-kad-dht"
	"github.com/libp2p/go-libp2p-kad-dht/provider"
	"github.com/libp2p/go-libp2p-kad-dht/provider/keystore"
	"github.com/libp2p/go-libp2p-kad-dht/records"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	"github.com/multiformats/go-multiaddr"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

const (
	reprovide = 2 * time.Minute
	validity  = 3 * reprovide // of a provider record
	storeFile = "/var/lib/datastore.json"
)

// pick returns one of the values, as the seed chooses.
func pick[T any](w *dst.World, values ...T) T { return values[w.Rand().IntN(len(values))] }

// must returns the result of a call that no fault can affect.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// drawOptions returns the options that all nodes share.
func drawOptions(w *dst.World) []dht.Option {
	options := []dht.Option{
		dht.ProtocolPrefix("/test"),
		dht.Mode(dht.ModeAutoServer),
		dht.NamespacedValidator("v", highest{}),
		// Full buckets can cause an endless, costly exchange of lookups, so most seeds have room for all peers.
		dht.BucketSize(pick(w, 3, 4, 5, 5, 5, 20, 20, 20)),
		dht.Concurrency(pick(w, 1, 3, 10)),
		dht.Resiliency(pick(w, 1, 3)),
		dht.RoutingTableRefreshPeriod(pick(w, time.Minute, 3*time.Minute)),
		dht.RoutingTablePersistence(pick(w, 0, 10*time.Second)),
		dht.BootstrapOrder(pick(w, dht.BootstrapFirst, dht.PersistedFirst, dht.Concurrent)),
		dht.MaxRecordAge(pick(w, 0, 10*time.Second, time.Hour)),
		dht.ValueGCInterval(pick(w, 0, 5*time.Second)),
		dht.ProviderManagerOpts(records.ProvideValidity(validity), records.CleanupInterval(pick(w, 10*time.Second, time.Hour))),
	}
	if pick(w, false, false, true) {
		options = append(options, dht.EnableOptimisticProvide(), dht.OptimisticProvideJobsPoolSize(pick(w, 2, 60)))
	}
	return options
}

// highest is a validator that prefers the value which sorts last.
type highest struct{}

func (highest) Validate(string, []byte) error { return nil }

func (highest) Select(_ string, values [][]byte) (int, error) {
	best := slices.MaxFunc(values, bytes.Compare)
	return slices.IndexFunc(values, func(v []byte) bool { return bytes.Equal(v, best) }), nil
}

// identity returns a host's key and address, which are the same at each boot.
func identity(w *dst.World, host *cluster.Node) (crypto.PrivKey, peer.AddrInfo) {
	secret := sha256.Sum256(fmt.Append(nil, w.Seed(), host.Name()))
	key, _, err := crypto.GenerateEd25519Key(bytes.NewReader(secret[:]))
	if err != nil {
		panic(err)
	}
	address := multiaddr.StringCast("/ip4/" + host.Addr().String() + "/tcp/4001")
	return key, peer.AddrInfo{ID: must(peer.IDFromPrivateKey(key)), Addrs: []multiaddr.Multiaddr{address}}
}

// A node is a DHT server with a sweeping provider. Its datastore outlasts a graceful stop, but not a crash.
type node struct {
	*dht.IpfsDHT
	store   datastore.Batching
	keys    *keystore.ResettableKeystore
	sweeper *provider.SweepingProvider
}

func open(w *dst.World, host *cluster.Node, options []dht.Option) (*node, error) {
	key, self := identity(w, host)
	p2p, err := libp2p.New(
		libp2p.Identity(key),
		libp2p.ListenAddrs(self.Addrs...),
		libp2p.Transport(tcp.NewTCPTransport, tcp.DisableReuseport()),
		libp2p.ResourceManager(&network.NullResourceManager{}),
		libp2p.NoSecurity,
		libp2p.DisableRelay(),
		libp2p.DisableMetrics(),
	)
	if err != nil {
		return nil, err
	}
	var peers []peer.AddrInfo
	for _, other := range host.Peers {
		if other != host {
			_, info := identity(w, other)
			peers = append(peers, info)
		}
	}
	n := &node{store: dssync.MutexWrap(datastore.NewMapDatastore())}
	if err := n.load(); err != nil {
		return nil, err
	}
	n.IpfsDHT, err = dht.New(p2p, append(slices.Clone(options), dht.Datastore(n.store), dht.BootstrapPeers(peers...))...)
	if err != nil {
		return nil, err
	}
	n.keys, err = keystore.NewResettableKeystore(
		namespace.Wrap(n.store, datastore.NewKey("keys")),
		keystore.KeystoreOption(keystore.WithBatchSize(pick(w, 2, 100))),
		keystore.WithResetBufferCapacity(pick(w, 2, 100)),
	)
	if err != nil {
		return nil, err
	}
	n.sweeper, err = provider.New(
		provider.WithHost(p2p),
		provider.WithRouter(n.IpfsDHT),
		provider.WithMessageSender(n.MessageSender()),
		provider.WithSelfAddrs(n.FilteredAddrs),
		provider.WithKeystore(n.keys),
		provider.WithDatastore(namespace.Wrap(n.store, datastore.NewKey("sweeper"))),
		provider.WithReplicationFactor(n.BucketSize()),
		provider.WithReprovideInterval(reprovide),
		provider.WithMaxReprovideDelay(reprovide/4),
		provider.WithOfflineDelay(pick(w, 2*time.Second, time.Hour)),
		provider.WithConnectivityCheckOnlineInterval(pick(w, time.Second, time.Minute)),
		provider.WithResumeCycle(pick(w, true, false)),
	)
	if err != nil {
		return nil, err
	}
	return n, n.Bootstrap(context.Background())
}

// servers counts the connected peers that libp2p knows to serve the DHT's protocol.
func (n *node) servers() (count int) {
	for _, id := range n.Host().Network().Peers() {
		count += len(must(n.Host().Peerstore().SupportsProtocols(id, "/test/kad/1.0.0")))
	}
	return count
}

// Close closes each part before those that it uses, and then saves the datastore.
func (n *node) Close() error {
	for _, part := range []io.Closer{n.sweeper, n.keys, n.IpfsDHT, n.Host()} {
		if err := part.Close(); err != nil {
			return err
		}
	}
	results := must(n.store.Query(context.Background(), query.Query{}))
	entries := must(results.Rest())
	if err := os.WriteFile(storeFile+".new", must(json.Marshal(entries)), 0o600); err != nil {
		return err
	}
	return os.Rename(storeFile+".new", storeFile)
}

// load moves the entries that Close has saved into the datastore.
func (n *node) load() error {
	data, err := os.ReadFile(storeFile)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	var entries []query.Entry
	err = errors.Join(err, json.Unmarshal(data, &entries))
	for _, entry := range entries {
		err = errors.Join(err, n.store.Put(context.Background(), datastore.RawKey(entry.Key), entry.Value))
	}
	return errors.Join(err, os.Remove(storeFile))
}
