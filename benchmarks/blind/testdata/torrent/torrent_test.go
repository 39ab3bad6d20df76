//go:build dst

// Package torrent tests a private swarm of clients of github.com/anacrolix/torrent.
package torrent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/anacrolix/dht/v2"
	"github.com/anacrolix/generics"
	"github.com/anacrolix/torrent"
	"github.com/anacrolix/torrent/bencode"
	"github.com/anacrolix/torrent/metainfo"
	"github.com/anacrolix/torrent/storage"
	"golang.org/x/time/rate"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

const port = 6881

// Readers get only the published bytes, and every node completes every torrent after the faults.
// Nodes join and leave a torrent's swarm by adding and dropping it.
func TestCluster(t *testing.T) {
	// The encoder fills a cache on first use, which would make the first run differ from the others.
	bencode.MustMarshal(metainfo.Info{Files: make([]metainfo.FileInfo, 1)})
	bencode.MustMarshal(metainfo.MetaInfo{})
	dst.Run(t, func(w *dst.World) {
		s := newSwarm(w)
		w.Host("web", s.serve).WaitTCP(80)
		c := cluster.New(w, cluster.Spec[*node]{
			Prepare: s.prepare,
			Open:    s.open,
			Sizes:   []int{3, 3, 4},
			Durable: true,
			Noisy:   true, // the new swarm has no torrents to announce
			// The library does not promise to sync its data.
			Chaos: dst.Chaos{Kinds: dst.DefaultKinds &^ (dst.PowerLosses | dst.RestartStorm | dst.AllAtOnce)},
			Load:  dst.Workload{Interval: 500 * time.Millisecond, Checks: dst.AllChecks},
		})
		c.Run(
			cluster.Workload[*node]{Start: s.downloads},
			cluster.Op("read", 60, withTorrent(read)),
			cluster.Op("prioritize", 20, withTorrent(prioritize)),
			cluster.Op("throttle", 10, withTorrent(throttle)),
			cluster.Op("verify", 5, withTorrent(verify)),
			cluster.Op("drop", 5, drop),
			cluster.Getters[*node](status),
		)
	})
}

// downloads releases the torrents over time, and waits for all of them after the faults.
func (s *swarm) downloads(w *dst.World, c *cluster.Cluster[*node]) cluster.Plan {
	catchUp := func(nodes []*cluster.Node) func() error {
		return func() (err error) {
			if !c.Healed() {
				return nil
			}
			for _, n := range nodes {
				err = errors.Join(err, c.Do(n, complete))
			}
			return err
		}
	}
	begin := func() { s.began = w.Elapsed() }
	return cluster.Plan{Begin: begin, CatchUp: catchUp, Goal: "every node has every torrent"}
}

// complete resumes all downloads, and returns nil if they have finished.
func complete(ctx context.Context, n *node) error {
	var missing error
	for _, r := range n.releases {
		t, err := n.add(r)
		if err != nil {
			return err
		}
		if t.Info() == nil {
			missing = fmt.Errorf("%q has no info", r.name)
			continue
		}
		t.AllowDataDownload() // a failed write turns it off
		t.DownloadAll()
		if !t.Complete().Bool() || t.BytesMissing() != 0 {
			missing = fmt.Errorf("%q lacks %d bytes: %q", r.name, t.BytesMissing(), t.PieceStateRuns())
		}
	}
	if missing != nil {
		return missing
	}
	for _, r := range n.releases {
		t, err := n.add(r)
		if err != nil {
			return err
		}
		if err := n.compare(ctx, t.NewReader(), r.data, 0); err != nil {
			return err
		}
	}
	return nil
}

// compare checks a reader from an offset to its end, and closes it.
func (n *node) compare(ctx context.Context, reader torrent.Reader, want []byte, offset int64) error {
	defer reader.Close()
	reader.SetContext(ctx)
	if _, err := reader.Seek(offset, io.SeekStart); err != nil {
		return err
	}
	want = want[offset:]
	var source io.Reader = reader
	if !n.LongReads {
		// A file's reader runs on into the next file. That would fail nearly every seed.
		source = io.LimitReader(reader, int64(len(want)))
	}
	got, err := io.ReadAll(source)
	switch {
	case len(got) > len(want):
		n.w.Failf("a reader went past its end: %d bytes of %d", len(got), len(want))
	case !bytes.HasPrefix(want, got):
		n.w.Failf("a reader returned wrong data from %s storage: %d of %d bytes are zero", n.Storage, bytes.Count(got, []byte{0}), len(got))
	case err == nil && len(got) < len(want):
		n.w.Failf("a reader ended early: %d bytes of %d", len(got), len(want))
	}
	return err
}

// A download is one torrent on one node.
type download struct {
	*torrent.Torrent
	node *node
	data []byte
}

// withTorrent returns a call that adds a recent torrent, and runs f once its info is known.
func withTorrent(f func(context.Context, download) error) func(context.Context, *node) error {
	return func(ctx context.Context, n *node) error {
		r := n.recent()
		t, err := n.add(r)
		if err != nil {
			return err
		}
		select {
		case <-t.GotInfo():
			return f(ctx, download{t, n, r.data})
		case <-t.Closed():
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// read streams the end of one file.
func read(ctx context.Context, d download) error {
	file := pick(d.Files()...)
	reader := file.NewReader()
	if pick(false, true) {
		reader.SetReadahead(pick[int64](0, 1000, 100_000))
	}
	if d.node.Responsive {
		reader.SetResponsive()
	}
	want := d.data[file.Offset():][:file.Length()]
	return d.node.compare(ctx, reader, want, rand.Int64N(file.Length()+1))
}

// prioritize changes which pieces the node wants.
func prioritize(_ context.Context, d download) error {
	switch rand.IntN(3) {
	case 0:
		d.DownloadAll()
	case 1:
		d.CancelPieces(rand.IntN(d.NumPieces()), d.NumPieces())
	case 2:
		file := pick(d.Files()...)
		file.SetPriority(pick(torrent.PiecePriorityNone, torrent.PiecePriorityNormal, torrent.PiecePriorityHigh))
	}
	return nil
}

// throttle briefly stops downloads or uploads, or sheds connections.
func throttle(_ context.Context, d download) error {
	switch rand.IntN(3) {
	case 0:
		d.DisallowDataDownload()
		defer d.AllowDataDownload()
	case 1:
		d.DisallowDataUpload()
		defer d.AllowDataUpload()
	case 2:
		d.SetMaxEstablishedConns(1)
		defer d.SetMaxEstablishedConns(50)
	}
	time.Sleep(rand.N(500 * time.Millisecond))
	return nil
}

func verify(ctx context.Context, d download) error { return d.VerifyDataContext(ctx) }

// drop leaves a swarm, and keeps the data. A later call joins it again.
func drop(_ context.Context, n *node) error {
	t, ok := n.client.Torrent(n.recent().meta.HashInfoBytes())
	if ok && n.Drops {
		t.Drop()
	}
	return nil
}

// status makes the calls of a user interface.
func status(n *node) {
	n.client.WriteStatus(io.Discard)
	n.client.Stats()
	for _, t := range n.client.Torrents() {
		t.Stats()
		t.KnownSwarm()
		t.Metainfo()
		for _, conn := range t.PeerConns() {
			conn.Stats()
		}
	}
}

func pick[T any](values ...T) T { return values[rand.IntN(len(values))] }

// options are the choices of one seed.
type options struct {
	Storage, Transport                                 string
	Rate                                               rate.Limit
	Magnets, Tracker, WebSeeds, DHT, Responsive, Drops bool
	LongReads                                          bool
}

// A swarm holds what all nodes know.
type swarm struct {
	options
	w        *dst.World
	releases []*release
	files    fstest.MapFS // of the web server
	hosts    []*cluster.Node
	began    time.Duration
}

// A release is a torrent that only one node has at first.
type release struct {
	name   string
	seeder int
	data   []byte
	files  map[string][]byte
	meta   metainfo.MetaInfo
}

func newSwarm(w *dst.World) *swarm {
	s := &swarm{w: w, files: fstest.MapFS{}}
	s.options = options{
		Storage:    pick("part files", "part files", "files", "mmap", "bolt"),
		Transport:  pick("tcp", "tcp", "utp", "both"),
		Rate:       pick(rate.Inf, 50_000, 200_000),
		Magnets:    pick(false, true),
		Tracker:    pick(false, true),
		WebSeeds:   pick(false, false, true),
		DHT:        pick(false, false, true),
		Responsive: pick(false, false, true),
		LongReads:  rand.IntN(30) == 0,
		Drops:      pick(false, true),
	}
	w.Logf("options: %+v", s.options)
	for i := range 5 {
		s.publish(fmt.Sprint("release", i))
	}
	return s
}

// publish makes a torrent of a few random files.
func (s *swarm) publish(name string) {
	r := &release{name: name, seeder: rand.IntN(3), files: map[string][]byte{}}
	info := metainfo.Info{Name: name, PieceLength: pick[int64](16<<10, 32<<10, 64<<10)}
	random := rand.NewChaCha8([32]byte{byte(len(s.releases))})
	for i := range pick(1, 2, 4) {
		data := make([]byte, pick(100, 32<<10, 1+rand.IntN(100_000)))
		random.Read(data)
		file := fmt.Sprint("file", i)
		info.Files = append(info.Files, metainfo.FileInfo{Path: []string{file}, Length: int64(len(data))})
		r.data = append(r.data, data...)
		r.files[file] = data
		s.files[name+"/"+file] = &fstest.MapFile{Data: data}
	}
	err := info.GeneratePieces(func(file metainfo.FileInfo) (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(r.files[file.Path[0]])), nil
	})
	if err != nil {
		s.w.Fatalf("hash pieces: %v", err)
	}
	r.meta.InfoBytes = bencode.MustMarshal(info)
	s.files[name+".torrent"] = &fstest.MapFile{Data: bencode.MustMarshal(r.meta)}
	s.releases = append(s.releases, r)
}

// recent returns one of the last two torrents. A new one appears every six seconds.
func (s *swarm) recent() *release {
	newest := min(int((s.w.Elapsed()-s.began)/(6*time.Second)), len(s.releases)-1)
	return s.releases[max(newest-pick(0, 0, 1), 0)]
}

// serve runs a web seed, and a tracker that names every node.
func (s *swarm) serve() error {
	mux := http.NewServeMux()
	mux.Handle("/", http.FileServerFS(s.files))
	mux.HandleFunc("/announce", func(w http.ResponseWriter, _ *http.Request) {
		var peers []byte
		for _, host := range s.hosts {
			peers = slices.Concat(peers, host.Addr().AsSlice(), []byte{port / 256, port % 256})
		}
		w.Write(bencode.MustMarshal(map[string]any{"interval": 60, "peers": peers}))
	})
	return http.ListenAndServe(":80", mux)
}

// prepare gives a node the files that it seeds.
func (s *swarm) prepare(host *cluster.Node) {
	s.hosts = append(s.hosts, host)
	for _, r := range s.releases {
		if r.seeder != host.Index {
			continue
		}
		for file, data := range r.files {
			if err := host.Disk().WriteFile("/seed/"+r.name+"/"+file, data); err != nil {
				s.w.Fatalf("write a seed: %v", err)
			}
		}
	}
}

// A node is one client, with separate storage for what it publishes and what it downloads.
type node struct {
	*swarm
	host        *cluster.Node
	client      *torrent.Client
	seeds, data storage.ClientImplCloser
}

func (s *swarm) open(host *cluster.Node) (*node, error) {
	if err := os.MkdirAll("/data", 0o700); err != nil {
		return nil, err
	}
	data, err := s.openStorage()
	if err != nil {
		return nil, err
	}
	n := &node{swarm: s, host: host, data: data}
	n.seeds = storage.NewFileOpts(storage.NewFileClientOpts{ClientBaseDir: "/seed"})
	config := torrent.NewDefaultClientConfig()
	config.DefaultStorage = data
	config.ListenPort = port
	config.Seed = true
	config.NoDefaultPortForwarding = true
	config.DisableWebtorrent = true
	config.DisableIPv6 = true
	config.DisableTCP = s.Transport == "utp"
	config.DisableUTP = s.Transport == "tcp"
	config.NoDHT = !s.DHT
	config.DhtStartingNodes = func(string) dht.StartingNodesGetter {
		return func() ([]dht.Addr, error) { return dht.ResolveHostPorts(n.peers()) }
	}
	config.UploadRateLimiter = rate.NewLimiter(s.Rate, 32<<10)
	config.DownloadRateLimiter = pick(nil, nil, rate.NewLimiter(200_000, 0))
	config.HeaderObfuscationPolicy.Preferred = pick(false, false, true)
	config.DisablePEX = pick(false, false, true)
	config.DropDuplicatePeerIds = pick(false, true)
	config.DropMutuallyCompletePeers = pick(false, true, true)
	config.MaxUnverifiedBytes = pick[int64](256<<10, 64<<20, 64<<20)
	config.MaxAllocPeerRequestDataPerConn = pick(32<<10, 1<<20)
	config.PieceHashersPerTorrent = pick(1, 2)
	n.client, err = torrent.NewClient(config)
	if err != nil {
		return nil, err
	}
	for _, r := range s.releases {
		if r.seeder != host.Index {
			continue
		}
		if _, err := n.add(r); err != nil {
			return nil, err
		}
	}
	return n, nil
}

func (s *swarm) openStorage() (storage.ClientImplCloser, error) {
	switch s.Storage {
	case "part files":
		return storage.NewFile("/data"), nil
	case "bolt":
		return storage.NewBoltDB("/data"), nil
	case "mmap":
		return storage.NewMMap("/data"), nil
	}
	completion, err := storage.NewBoltPieceCompletion("/data")
	if err != nil {
		return nil, err
	}
	files := storage.NewFileClientOpts{ClientBaseDir: "/data", PieceCompletion: completion, UsePartFiles: generics.Some(false)}
	return storage.NewFileOpts(files), nil
}

// Close stops the client, and then its storage.
func (n *node) Close() error {
	errs := n.client.Close()
	errs = append(errs, n.seeds.Close())
	errs = append(errs, n.data.Close())
	return errors.Join(errs...)
}

// peers returns the addresses of the other nodes.
func (n *node) peers() (addresses []string) {
	for _, peer := range n.host.Peers {
		if peer != n.host {
			addresses = append(addresses, fmt.Sprint(peer.Addr(), ":", port))
		}
	}
	return addresses
}

// add joins a swarm. It names the peers again until the download ends, since a client dials an address only once.
func (n *node) add(r *release) (*torrent.Torrent, error) {
	spec := torrent.TorrentSpecFromMetaInfo(&r.meta)
	if t, ok := n.client.Torrent(spec.InfoHash); ok && t.Complete().Bool() {
		return t, nil
	}
	if r.seeder == n.host.Index {
		spec.Storage = n.seeds
	} else if n.Magnets {
		spec.InfoBytes = nil
	}
	spec.PeerAddrs = n.peers()
	if n.Tracker {
		spec.Trackers = [][]string{{"http://web/announce"}}
	}
	if n.WebSeeds {
		spec.Webseeds = []string{"http://web/"}
		spec.Sources = []string{"http://web/" + r.name + ".torrent"}
	}
	t, _, err := n.client.AddTorrentSpec(spec)
	return t, err
}
