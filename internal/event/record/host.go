package record

import (
	"syscall"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/kernel/filecall"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// A Host records what happens on one host's disk.
type Host struct {
	r        *Recorder
	name     string
	previous *event.Event              // the last file operation
	unsynced map[uint64][]*event.Event // writes, by inode
	syncing  map[uint32]*event.Event   // by goroutine
	lied     bool                      // during the current call
}

// Host starts recording a host.
func (r *Recorder) Host(name string, d *simfs.Disk) *Host {
	h := &Host{r: r, name: name, previous: new(event.Event), unsynced: map[uint64][]*event.Event{}, syncing: map[uint32]*event.Event{}}
	r.Run.Hosts = append(r.Run.Hosts, name)
	d.Tap = h.disk
	return h
}

// Call records a file system call.
func (h *Host) Call(c filecall.Call) {
	r, g := h.r, sched.CurrentGoroutine()
	if c.Pending && c.Op != filecall.Sync { // it has no effect yet
		return
	}
	e := new(r.Locate(event.Event{Host: h.name, File: c.Path, NewFile: c.To, Inode: c.Inode, Off: c.Off, Size: c.Size, WriteOnly: c.WriteOnly}))
	switch p := h.previous; {
	case c.Op == filecall.Sync:
		if e.Kind = event.Sync; h.syncing[g] == nil {
			h.syncing[g] = r.Add(*e)
		}
		if c.Pending {
			return
		}
		e = h.syncing[g]
		delete(h.syncing, g)
		if e.End, e.Fate = r.world.Elapsed(), event.Done; h.lied {
			e.Fate = event.Lied
		}
	case c.Op == filecall.Write:
		const excerpt = 256
		e.Kind, e.Text = event.Write, protocol.Printable(c.Data[:min(len(c.Data), excerpt)])
		e = r.Add(*e)
		r.keep(e, c.Data)
		if c.Err == 0 {
			h.unsynced[c.Inode] = append(h.unsynced[c.Inode], e)
		}
	case c.Op == filecall.Read && c.Err == 0 && p.Op == event.Read && p.Fate == event.Done && p.Go == g && p.Inode == c.Inode && p.Off+int64(p.Size) == c.Off:
		e = p
		e.Size += c.Size
	default:
		e.Kind, e.Op, e.Fate = event.File, event.Op(c.Op.String()), event.Done
		e = r.Add(*e)
	}
	if c.Err != 0 {
		e.Fate, e.Error, e.Injected = event.Failed, c.Err.Error(), c.Err == syscall.EIO || c.Err == syscall.ENOSPC
	}
	for _, d := range r.pending[g] {
		r.Run.Effects[d] = e
	}
	delete(r.pending, g)
	h.previous, h.lied = e, false
}

func (h *Host) disk(d simfs.DiskEvent) {
	r, e := h.r, event.Event{Host: h.name, File: d.File, Inode: d.Inode, Off: d.Off}
	switch d.What {
	case simfs.SyncLied:
		h.lied = true
	case simfs.Synced:
		for _, w := range h.unsynced[d.Inode] {
			if w.Fate == "" {
				w.End, w.Fate = r.world.Elapsed(), event.Synced
			}
		}
		delete(h.unsynced, d.Inode)
	case simfs.PowerLost:
		h.settle(d)
	case simfs.NameGone:
		e.Kind, e.Fate = event.Name, event.Gone
	case simfs.NameBack:
		e.Kind, e.Fate = event.Name, event.Back
	case simfs.NameOld:
		e.Kind, e.Fate = event.Name, event.Old
	case simfs.ContentLost:
		e.Kind, e.Size, e.Kept = event.Loss, d.Size, int(d.After)
	case simfs.Inspected:
		e = r.Locate(e)
		e.Kind, e.Op, e.Fate = event.File, event.Read, event.Done
	case simfs.Damaged:
		e.Kind = event.Damage
	}
	if e.Kind == "" {
		return
	}
	added := r.Add(e)
	switch {
	case e.Kind == event.Damage && r.latest.Choice == sched.ChooseWrite:
		r.Run.Effects[r.latest] = added
	case e.Kind == event.Loss || e.Kind == event.Name:
		r.linkPowerLoss(added)
	}
}

// linkPowerLoss makes the first change of a power loss the effect of all its decisions.
func (r *Recorder) linkPowerLoss(change *event.Event) {
	for _, d := range r.unpowered {
		if d.At == r.world.Now() { // otherwise its power loss has changed nothing
			r.Run.Effects[d] = change
		}
	}
	r.unpowered = nil
}

// settle applies what a power loss left of one page of a write. The disk reports pages in the order
// in which they were written, so writes before the matching one have been dealt with.
func (h *Host) settle(d simfs.DiskEvent) {
	for i, w := range h.unsynced[d.Inode] {
		end := w.Off + int64(w.Size)
		if d.Off < w.Off || d.Off+int64(d.Size) > end {
			continue
		}
		if w.Fate == "" {
			w.Kept, w.End = w.Size, h.r.world.Elapsed()
		}
		switch w.Kept -= d.Size - d.Kept; w.Kept {
		case w.Size:
			w.Fate = event.Kept
		case 0:
			w.Fate = event.Lost
		default:
			w.Fate = event.Torn
		}
		if d.Off+int64(d.Size) == end {
			i++
		}
		h.unsynced[d.Inode] = h.unsynced[d.Inode][i:]
		return
	}
}
