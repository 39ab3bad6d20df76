//go:build dst

package syncthing

import (
	"context"
	"crypto/tls"
	"errors"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/syncthing/syncthing/lib/config"
	"github.com/syncthing/syncthing/lib/connections"
	"github.com/syncthing/syncthing/lib/connections/registry"
	"github.com/syncthing/syncthing/lib/db"
	"github.com/syncthing/syncthing/lib/db/backend"
	"github.com/syncthing/syncthing/lib/events"
	"github.com/syncthing/syncthing/lib/model"
	"github.com/syncthing/syncthing/lib/protocol"
	"github.com/thejerf/suture/v4"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

const (
	folder = "shared"
	root   = "/shared/"
)

// A group is what the devices of a seed have in common.
type group struct {
	w       *dst.World
	scheme  string
	durable bool
	retype  bool              // files and directories may take each other's names
	third   config.FolderType // the folder's type on device c

	crashed      atomic.Bool
	unclosed     sync.Map // a set of *cluster.Node
	certificates sync.Map // from *cluster.Node to tls.Certificate
	left         sync.Map // a set of *cluster.Node
	private      sync.Map // from a file's name to its record
}

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func newGroup(w *dst.World) *group {
	g := &group{w: w}
	g.scheme = pick(w.Rand(), "tcp", "tcp", "tcp", "tcp", "tcp", "quic")
	g.durable = pick(w.Rand(), false, false, true)
	// A conflict between a file and a directory often blocks the folder, so few seeds have one.
	g.retype = w.Rand().IntN(12) == 0
	g.third = pick(w.Rand(), config.FolderTypeSendReceive, config.FolderTypeSendReceive, config.FolderTypeReceiveOnly)
	if w.Rand().IntN(12) == 0 { // deriving the key is expensive
		g.third = config.FolderTypeReceiveEncrypted
	}
	w.Logf("settings: %s, durable %v, retype %v, c is %v", g.scheme, g.durable, g.retype, g.third)
	return g
}

// prepare gives a node its identity. The other devices then add it.
func (g *group) prepare(n *cluster.Node) {
	g.certificates.Store(n, g.w.Certificate("syncthing", n.Name()))
}

func (g *group) certificate(n *cluster.Node) tls.Certificate {
	certificate, _ := g.certificates.Load(n)
	return certificate.(tls.Certificate)
}

func (g *group) id(n *cluster.Node) protocol.DeviceID {
	return protocol.NewDeviceID(g.certificate(n).Certificate[0])
}

func (g *group) typeOf(n *cluster.Node) config.FolderType {
	if n.Index == 2 {
		return g.third
	}
	return config.FolderTypeSendReceive
}

func (g *group) join(_ context.Context, via *device, _ *cluster.Node) error {
	return via.modify(via.setMembers)
}

func (g *group) leave(_ context.Context, via *device, n *cluster.Node) error {
	g.left.Store(n, true)
	return via.modify(via.setMembers)
}

// A device is one boot of a node.
type device struct {
	model.Model
	*group
	node   *cluster.Node
	config config.Wrapper
	stop   func() error
	user   sync.Mutex // held while the test edits files
}

// open starts the index, the model and the connections. It does without syncthing.App, which
// benchmarks hashing by the clock, and so also without discovery, upgrades and usage reports.
func (g *group) open(n *cluster.Node) (*device, error) {
	d := &device{group: g, node: n}
	if _, unclosed := g.unclosed.Swap(n, true); unclosed {
		g.crashed.Store(true)
	}
	if err := os.MkdirAll(root+config.DefaultMarkerName, 0o755); err != nil {
		return nil, err
	}
	if err := os.RemoveAll(root + ".stignore"); err != nil { // left by an interrupted call of ignore
		return nil, err
	}
	logger := events.NewLogger()
	go logger.Serve(context.Background())
	d.config = config.Wrap("/config.xml", d.settings(), g.id(n), logger)
	go d.config.Serve(context.Background())
	if err := d.modify(d.setMembers); err != nil {
		return nil, err
	}
	store, err := backend.Open("/index", backend.TuningSmall)
	if err != nil {
		return nil, err
	}
	index, err := db.NewLowlevel(store, logger, db.WithIndirectGCInterval(pick(g.w.Rand(), time.Minute, 13*time.Hour)))
	if err != nil {
		return nil, err
	}
	if err := db.UpdateSchema(index); err != nil {
		return nil, err
	}
	keys := protocol.NewKeyGenerator()
	d.Model = model.NewModel(d.config, g.id(n), index, nil, logger, keys)
	secure := &tls.Config{
		Certificates:           []tls.Certificate{g.certificate(n)},
		NextProtos:             []string{"bep/1.0"},
		CurvePreferences:       []tls.CurveID{tls.X25519},
		ClientAuth:             tls.RequestClientCert,
		InsecureSkipVerify:     true,              // devices compare the certificate's hash
		SessionTicketsDisabled: g.scheme == "tcp", // under Go 1.26, this quic-go panics without tickets
	}
	services := suture.New("device", suture.Spec{PassThroughPanics: true})
	services.Add(index)
	services.Add(d.Model)
	services.Add(connections.NewService(d.config, g.id(n), d.Model, secure, nil, "bep/1.0", "syncthing", logger, registry.New(), keys))
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		if err := services.Serve(ctx); ctx.Err() == nil {
			log.Fatal(err)
		}
	})
	go func() {
		for ctx.Err() == nil {
			d.modify(d.setMembers)
			time.Sleep(15 * time.Second)
		}
	}()
	d.stop = func() error {
		cancel()
		running.Wait()
		err := index.Close()
		g.unclosed.Delete(n)
		return err
	}
	return d, nil
}

// Close stops the services, and closes the index.
func (d *device) Close() error { return d.stop() }

// settings draws the configuration of one boot. It refers to no server outside the cluster.
func (d *device) settings() config.Configuration {
	r := d.w.Rand()
	c := config.New(d.id(d.node))
	o := &c.Options
	o.GlobalAnnEnabled, o.LocalAnnEnabled, o.RelaysEnabled, o.NATEnabled, o.CREnabled = false, false, false, false, false
	o.URAccepted, o.AutoUpgradeIntervalH, o.StunKeepaliveStartS = -1, 0, 0
	o.RawStunServers, o.RawGlobalAnnServers = nil, nil
	o.RawListenAddresses = []string{d.scheme + "://0.0.0.0:22000"}
	o.ReconnectIntervalS = 10
	o.TempIndexMinBlocks = pick(r, 1, 10)
	o.ProgressUpdateIntervalS = pick(r, 1, 5)
	o.RawMaxFolderConcurrency = pick(r, 1, 4)
	o.LimitBandwidthInLan = true
	o.MaxRecvKbps = pick(r, 0, 0, 100)
	f := c.Defaults.Folder.Copy()
	f.ID, f.Path, f.Type = folder, root, d.typeOf(d.node)
	f.RescanIntervalS, f.PullerPauseS, f.MaxConflicts = 60, 5, -1
	f.FSWatcherEnabled, f.FSWatcherDelayS = pick(r, false, true), 2
	f.Copiers, f.Hashers = pick(r, 1, 2), pick(r, 1, 2)
	f.CaseSensitiveFS = pick(r, false, true)
	f.Order = pick(r, config.PullOrderRandom, config.PullOrderAlphabetic, config.PullOrderNewestFirst)
	f.Versioning.Type = pick(r, "", "", "", "simple", "trashcan", "staggered")
	c.Folders = []config.FolderConfiguration{f}
	return c
}

// setMembers shares the folder with the nodes that have joined, and removes those that have left.
func (d *device) setMembers(c *config.Configuration) {
	for key := range d.certificates.Range {
		n := key.(*cluster.Node)
		_, i, known := c.Device(d.id(n))
		_, left := d.left.Load(n)
		if known && left && n != d.node {
			c.Devices = slices.Delete(c.Devices, i, i+1)
		}
		if known || left {
			continue
		}
		c.SetDevice(config.DeviceConfiguration{
			DeviceID:          d.id(n),
			Name:              n.Name(),
			Addresses:         []string{d.scheme + "://" + n.Addr().String() + ":22000"},
			Compression:       config.Compression(rand.IntN(3)),
			RawNumConnections: pick(d.w.Rand(), 0, 0, 3),
		})
		share := config.FolderDeviceConfiguration{DeviceID: d.id(n)}
		if d.typeOf(n) == config.FolderTypeReceiveEncrypted {
			share.EncryptionPassword = "example"
		}
		c.Folders[0].Devices = append(c.Folders[0].Devices, share)
	}
}

// modify changes the configuration, and waits until the change is in effect.
func (d *device) modify(change config.ModifyFunction) error {
	waiter, err := d.config.Modify(change)
	if err == nil {
		waiter.Wait()
	}
	return err
}

// linger waits for up to three seconds, and often not at all.
func linger() { time.Sleep(time.Duration(rand.IntN(2)) * rand.N(3*time.Second)) }

// toggle turns a setting on for a moment.
func (d *device) toggle(set func(c *config.Configuration, on bool)) error {
	err := d.modify(func(c *config.Configuration) { set(c, true) })
	linger()
	return errors.Join(err, d.modify(func(c *config.Configuration) { set(c, false) }))
}

func pauseFolder(_ context.Context, d *device) error {
	return d.toggle(func(c *config.Configuration, on bool) { c.Folders[0].Paused = on })
}

func restartFolder(_ context.Context, d *device) error {
	return d.modify(func(c *config.Configuration) { c.Folders[0].RescanIntervalS = 50 + rand.IntN(20) })
}

func pauseDevice(_ context.Context, d *device, n *cluster.Node) error {
	return d.toggle(func(c *config.Configuration, on bool) {
		if _, i, known := c.Device(d.id(n)); known && n != d.node {
			c.Devices[i].Paused = on
		}
	})
}

// forgetDevice removes a device, and adds it again.
func forgetDevice(_ context.Context, d *device, n *cluster.Node) error {
	if n == d.node {
		return nil
	}
	_, err := d.config.RemoveDevice(d.id(n))
	linger()
	return errors.Join(err, d.modify(d.setMembers))
}

// ignore ignores some of the common files for a moment.
func ignore(_ context.Context, d *device) error {
	if d.typeOf(d.node) == config.FolderTypeReceiveEncrypted {
		return nil
	}
	err := d.SetIgnores(folder, []string{commonName()})
	linger()
	for d.SetIgnores(folder, nil) != nil {
		time.Sleep(2 * time.Second)
	}
	return err
}

// inspect makes the calls of the user interface. Their errors are usual, as for a paused folder.
func inspect(_ context.Context, d *device, n *cluster.Node) error {
	d.ConnectionStats()
	d.DeviceStatistics()
	d.FolderStatistics()
	d.Completion(d.id(n), folder)
	d.NeedFolderFiles(folder, 1, 5)
	d.RemoteNeedFolderFiles(folder, d.id(n), 1, 5)
	d.LocalChangedFolderFiles(folder, 1, 5)
	d.GlobalDirectoryTree(folder, "", -1, false)
	d.GetFolderVersions(folder)
	d.BringToFront(folder, commonName())
	return nil
}
