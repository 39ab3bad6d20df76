//go:build dst

// Package syncthing tests devices that share a folder with github.com/syncthing/syncthing.
package syncthing

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/syncthing/syncthing/lib/config"
	"github.com/syncthing/syncthing/lib/protocol"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

// After the faults, all devices are up to date and have the same files, and none is lost or damaged.
func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		g := newGroup(w)
		c := cluster.New(w, cluster.Spec[*device]{
			Prepare: func(n *cluster.Node) {
				n.StopTimeout(time.Minute)
				n.Env("HOME=/home")
				g.prepare(n)
			},
			Open:    g.open,
			Sizes:   []int{3},
			Durable: g.durable,
			Noisy:   true, // pings are too rare for a baseline
			Load: dst.Workload{
				Until:    40 * time.Second,
				Interval: 2 * time.Second,
				Timeout:  10 * time.Second,
				Patience: 12 * time.Minute, // a silent connection lasts for over five minutes
				Checks:   dst.Returns | dst.Stops,
			},
		})
		w.Host("client").Env("HOME=/home") // Syncthing's packages need it to initialize
		workloads := []cluster.Workload[*device]{{Start: g.files}}
		// A reconnection or a restart also repairs a folder, so each seed has only some of the commands.
		for _, command := range []cluster.Workload[*device]{
			cluster.Membership(g.join, g.leave),
			cluster.Op("pause folder", 5, pauseFolder),
			cluster.Op("restart folder", 5, restartFolder),
			cluster.Op("ignore", 5, ignore),
			cluster.NodeOp("pause device", 5, pauseDevice),
			cluster.NodeOp("forget device", 3, forgetDevice),
			cluster.NodeOp("inspect", 10, inspect),
		} {
			if w.Rand().IntN(5) < 2 {
				workloads = append(workloads, command)
			}
		}
		c.Run(workloads...)
	})
}

// files edits the folder on all devices, and compares the results.
func (g *group) files(w *dst.World, c *cluster.Cluster[*device]) cluster.Plan {
	begun := false
	op := func(name string, edit func(context.Context, *device) error) dst.Op {
		return dst.Op{Name: name, Weight: 50, Do: func(ctx context.Context, call dst.Call) error { return c.Call(ctx, call.Client, edit) }}
	}
	poll := func(nodes []*cluster.Node) error {
		if begun && !c.Healed() {
			// A restarted device still has its files, so it only has to be up.
			for _, n := range nodes {
				if err := c.Do(n, func(context.Context, *device) error { return nil }); err != nil {
					return err
				}
			}
			return nil
		}
		return g.converged(c)
	}
	return cluster.Plan{
		Ops:     []dst.Op{op("edit private", editPrivate), op("edit common", editCommon)},
		Write:   func(ctx context.Context, client int, _ string) error { return c.Call(ctx, client, editPrivate) },
		Begin:   func() { begun = true },
		Goal:    "the folder is in sync",
		CatchUp: func(nodes []*cluster.Node) func() error { return func() error { return poll(nodes) } },
	}
}

// A record is the last edit of a file that only one device writes.
type record struct {
	author *cluster.Node
	label  string // empty after a deletion
}

// editPrivate writes or deletes a file that no other device writes, so the edit has to prevail.
func editPrivate(_ context.Context, d *device) error {
	if d.typeOf(d.node) != config.FolderTypeSendReceive {
		return oracle.NotDone(errors.New("the folder only receives"))
	}
	d.user.Lock()
	defer d.user.Unlock()
	name := fmt.Sprint("private-", d.node.Name(), rand.IntN(3))
	edit := record{author: d.node}
	d.private.Delete(name)
	if rand.IntN(3) > 0 || os.Remove(root+name) != nil {
		edit.label = newLabel()
		if err := save(name, edit.label); err != nil {
			return err
		}
	}
	d.private.Store(name, edit)
	return d.ScanFolderSubdirs(folder, []string{name})
}

func commonName() string { return []string{"x", "y", "d/x", "d/y", "e/x", "d", "e"}[rand.IntN(7)] }

func isDirectory(name string) bool { return name == "d" || name == "e" }

// editCommon changes a name that all devices change, which leads to conflicts.
func editCommon(_ context.Context, d *device) error {
	if d.typeOf(d.node) == config.FolderTypeReceiveEncrypted {
		return nil
	}
	d.user.Lock()
	defer d.user.Unlock()
	name, target := commonName(), commonName()
	for !d.retype && isDirectory(name) != isDirectory(target) {
		target = commonName()
	}
	action := rand.IntN(10)
	if !d.retype && isDirectory(name) {
		action %= 4 // remove or rename
	}
	err := os.MkdirAll(path.Dir(root+name), 0o755)
	if err != nil {
		return err
	}
	switch action {
	case 0, 1:
		err = os.RemoveAll(root + name)
	case 2, 3:
		err = os.Rename(root+name, root+target)
	case 4:
		err = os.Symlink("nowhere", root+name)
	default:
		err = save(name, newLabel())
	}
	if err != nil || rand.IntN(4) == 0 { // left to the watcher or the periodic scan
		return err
	}
	return d.ScanFolder(folder)
}

// newLabel returns a unique text that determines a file's content. It begins with the size.
func newLabel() string {
	size := 100 + rand.IntN(5000)
	if rand.IntN(20) == 0 {
		size += (1 + rand.IntN(3)) * protocol.MinBlockSize
	}
	return fmt.Sprint(size, " ", rand.Uint32())
}

// content returns a file that begins with its label. Large files have blocks in common.
func content(label string) []byte {
	var size int
	fmt.Sscan(label, &size)
	data := bytes.Repeat([]byte{'.'}, size)
	copy(data, label+"\n")
	return data
}

// save replaces a file atomically and durably.
func save(name, label string) error {
	if err := os.WriteFile("/draft", content(label), 0o644); err != nil {
		return err
	}
	if err := flush("/draft"); err != nil {
		return err
	}
	if err := os.Rename("/draft", root+name); err != nil {
		return err
	}
	return flush(path.Dir(root + name))
}

func flush(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	return f.Sync()
}

// converged compares the devices' folders with each other, and with the private edits.
func (g *group) converged(c *cluster.Cluster[*device]) error {
	for _, n := range c.Nodes() {
		if err := c.Do(n, revert); err != nil {
			return fmt.Errorf("device %q: %w", n.Name(), err)
		}
	}
	trees := map[string]map[string]string{}
	for _, n := range c.Nodes() {
		err := c.Do(n, func(_ context.Context, d *device) error {
			if err := d.upToDate(c.Nodes()); err != nil || g.typeOf(n) == config.FolderTypeReceiveEncrypted {
				return err
			}
			tree, err := readTree()
			if err != nil {
				return err
			}
			trees[n.Name()] = tree
			return g.checkPrivate(tree)
		})
		if err != nil {
			return fmt.Errorf("device %q: %w", n.Name(), err)
		}
	}
	return oracle.Agree(trees)
}

// revert discards the local changes of a folder that only receives.
func revert(_ context.Context, d *device) error {
	changed, err := d.LocalChangedFolderFiles(folder, 1, 1)
	if len(changed) > 0 {
		d.Revert(folder)
	}
	return err
}

// upToDate checks that the device is connected to the nodes, and needs nothing.
func (d *device) upToDate(nodes []*cluster.Node) error {
	if _, _, err := d.State(folder); err != nil {
		return err
	}
	if failed, _ := d.FolderErrors(folder); len(failed) > 0 {
		if own, _ := d.Completion(protocol.LocalDeviceID, folder); own.NeedItems+own.NeedDeletes > 0 {
			return fmt.Errorf("cannot sync %q: %s", failed[0].Path, failed[0].Err)
		}
	}
	for _, n := range nodes {
		if n != d.node && !d.ConnectedTo(d.id(n)) {
			return fmt.Errorf("not connected to %q", n.Name())
		}
	}
	own, err := d.Completion(protocol.LocalDeviceID, folder)
	if own.NeedItems+own.NeedDeletes > 0 {
		_, _, files, _ := d.NeedFolderFiles(folder, 1, 1)
		return fmt.Errorf("needs %d items and %d deletions: %q", own.NeedItems, own.NeedDeletes, fmt.Sprint(files))
	}
	return err
}

// checkPrivate checks the edits of the remaining members. A device whose index has lost its last
// changes is in conflict with itself, so a write may end in a conflict copy and a deletion be undone.
func (g *group) checkPrivate(tree map[string]string) error {
	labels := slices.Collect(maps.Values(tree))
	for name, value := range g.private.Range {
		edit := value.(record)
		_, left := g.left.Load(edit.author)
		got := tree[name.(string)]
		excused := (g.durable || g.crashed.Load()) && (edit.label == "" || slices.Contains(labels, edit.label))
		if got != edit.label && !left && !excused {
			return fmt.Errorf("%q is %q, but its only author left it as %q", name, got, edit.label)
		}
	}
	return nil
}

// readTree returns the label or the type of each item, without Syncthing's own files.
func readTree() (map[string]string, error) {
	tree := map[string]string{}
	return tree, fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case strings.HasPrefix(name, ".st") && entry.IsDir():
			return fs.SkipDir
		case strings.HasPrefix(entry.Name(), "."):
			return nil
		case !entry.Type().IsRegular():
			tree[name] = entry.Type().String()
			return nil
		}
		data, err := os.ReadFile(root + name)
		label, _, complete := bytes.Cut(data, []byte("\n"))
		if err == nil && (!complete || !bytes.Equal(data, content(string(label)))) {
			return fmt.Errorf("%q has content that nobody wrote: %d bytes, %.20q", name, len(data), data)
		}
		tree[name] = string(label)
		return err
	})
}
