package simfs

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"github.com/dstkit/dst/sched"
)

// An extreme chooser loses everything if true, and nothing if false.
type extreme bool

func (extreme) about(*Inode) {}

func (e extreme) N(n int) int {
	if e {
		return n - 1
	}
	return 0
}

// eventsOf returns the events during f by verb, without their data.
func eventsOf(d *Disk, f func()) map[DiskVerb][]DiskEvent {
	events := map[DiskVerb][]DiskEvent{}
	d.Observe(func(e DiskEvent) {
		e.Data = nil
		events[e.What] = append(events[e.What], e)
	})
	defer d.Observe(nil)
	f()
	return events
}

func wantEvents(t *testing.T, got []DiskEvent, want ...DiskEvent) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func cached(n *Inode) []byte {
	b := make([]byte, n.Size())
	n.data.readAt(b, 0)
	return b
}

func TestReplacedBytesAreNotLost(t *testing.T) {
	for loseAll, want := range map[extreme][]int{false: {6, 2}, true: {3, 0}} {
		d := agedDisk(t)
		writeText(t, d, agedFile, "abcdef", 0)
		writeText(t, d, agedFile, "XY", 0)
		ok(t, must(t, d, agedFile).Truncate(5))
		var kept []int
		for _, e := range eventsOf(d, func() { d.lose(loseAll) })[PowerLost] {
			kept = append(kept, e.Kept)
		}
		if !reflect.DeepEqual(kept, want) {
			t.Errorf("lose everything = %v: kept %v, want %v", loseAll, kept, want)
		}
	}
}

func TestDeletedFileLosesNothing(t *testing.T) {
	d := agedDisk(t)
	writeText(t, d, agedFile, "new", 0)
	n := must(t, d, agedFile)
	ok(t, d.Unlink(d.root, agedFile))
	events := eventsOf(d, func() { d.lose(extreme(false)) })
	wantEvents(t, events[PowerLost], DiskEvent{What: PowerLost, File: agedFile, Inode: n.ino, Size: 3, Kept: 3})
	wantEvents(t, events[ContentLost])
}

func TestLostNames(t *testing.T) {
	d := agedDisk(t)
	old, next := must(t, d, agedFile), must(t, d, tempFile)
	d.SyncAll()
	ok(t, d.Rename(d.root, tempFile, d.root, agedFile, RenameFlags{}))
	ok(t, d.Mkdir(d.root, "/dir", 0o700))
	writeText(t, d, "/dir/f", "x", 0)
	child := must(t, d, "/dir/f")
	events := eventsOf(d, func() { d.lose(extreme(true)) })
	wantEvents(t, events[NameOld], DiskEvent{What: NameOld, File: agedFile, Inode: old.ino})
	wantEvents(t, events[NameBack], DiskEvent{What: NameBack, File: tempFile, Inode: next.ino})
	wantEvents(t, events[NameGone],
		DiskEvent{What: NameGone, File: "/dir", Inode: child.parent.ino},
		DiskEvent{What: NameGone, File: "/dir/f", Inode: child.ino})
	wantEvents(t, events[PowerLost], DiskEvent{What: PowerLost, File: "/dir/f", Inode: child.ino, Size: 1})
	wantEvents(t, events[ContentLost])
}

// changeRandomly applies a few operations to n. Some of them fail, as the disk's faults decide.
func changeRandomly(n *Inode, s *sched.Stream) {
	for range 1 + s.N(8) {
		off, data := int64(s.N(2*PageSize)), bytes.Repeat([]byte{byte(s.N(3))}, 1+s.N(PageSize))
		switch s.N(6) {
		case 0:
			_ = n.Truncate(off)
		case 1:
			_ = n.Sync(false)
		case 2:
			_ = n.Allocate(AllocZero, off, int64(len(data)))
		case 3:
			n.Store(data, 0) // through a mapping
		default:
			_, _ = n.WriteAt(data, off)
		}
	}
}

func TestContentLostMatchesReads(t *testing.T) {
	const seeds = 500
	changed := 0
	for seed := range uint64(seeds) {
		d, s := New(sched.New(seed), "a"), sched.NewStream(seed, "test")
		d.SetModel(Model(seed % 2))
		n := must(t, d, agedFile)
		changeRandomly(n, s)
		d.SyncAll()
		d.SetFaults(Faults{LyingSync: 0.2, SyncError: 0.2, LostWrite: 0.2, BitFlip: 0.2})
		changeRandomly(n, s)
		before := cached(n)
		got := eventsOf(d, func() { d.PowerLoss(s) })[ContentLost]
		after := cached(n)
		if bytes.Equal(before, after) {
			wantEvents(t, got)
			continue
		}
		changed++
		size := int64(len(before))
		want := DiskEvent{What: ContentLost, File: agedFile, Inode: n.ino, Off: size, Before: size, After: n.Size()}
		for i := range before {
			if i >= len(after) || before[i] != after[i] {
				want.Off, want.Size = min(want.Off, int64(i)), want.Size+1
			}
		}
		wantEvents(t, got, want)
	}
	if changed == 0 || changed == seeds {
		t.Errorf("%d of %d power losses changed the file, want some but not all", changed, seeds)
	}
}

func TestDamagedPointsAtWrongBytes(t *testing.T) {
	for faults, count := range map[Faults]int{{}: 0, {LostWrite: 1}: 1, {Misdirected: 1}: 2, {BitFlip: 1}: 1, {ReadFlip: 1}: 1} {
		d := agedDisk(t)
		writeText(t, d, agedFile, strings.Repeat("x", PageSize), PageSize)
		n := must(t, d, agedFile)
		want, got := cached(n), make([]byte, n.Size())
		d.SetFaults(faults)
		events := eventsOf(d, func() {
			ok(t, n.Sync(false))
			d.DropCaches()
			_, errno := n.ReadAt(got, 0)
			ok(t, errno)
		})[Damaged]
		if len(events) != count {
			t.Errorf("%+v: %d events, want %d", faults, len(events), count)
		}
		for _, e := range events {
			if e.File != agedFile || e.Inode != n.ino || got[e.Off] == want[e.Off] {
				t.Errorf("%+v: %+v does not point at a wrong byte", faults, e)
			}
		}
	}
}

func TestInspected(t *testing.T) {
	d := agedDisk(t)
	n := must(t, d, agedFile)
	events := eventsOf(d, func() {
		_, _ = d.ReadFile(agedFile)
		_, _ = d.Stat(tempFile)
		_, _ = d.List("var/lib/")
	})
	wantEvents(t, events[Inspected],
		DiskEvent{What: Inspected, File: agedFile, Inode: n.ino},
		DiskEvent{What: Inspected, File: tempFile},
		DiskEvent{What: Inspected, File: "/var/lib", Inode: n.parent.ino})
}
