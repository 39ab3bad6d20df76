package simfs

import (
	"fmt"
	"path"
	"runtime"
	"strings"
	"testing"
	"time"
	"weak"

	"github.com/dstkit/dst/sched"
)

// removeLargeFile writes and removes a file of 1 MiB, and returns the memory of its first page.
func removeLargeFile(t *testing.T, d *Disk, synced bool) weak.Pointer[byte] {
	t.Helper()
	writeText(t, d, tempFile, strings.Repeat("x", 1<<20), 0)
	n := must(t, d, tempFile)
	if synced {
		ok(t, n.Sync(false))
	}
	page := weak.Make(&n.Page(0)[0])
	ok(t, d.Unlink(d.root, tempFile))
	return page
}

func TestDeletedFileIsReleasedOnceDurable(t *testing.T) {
	idle := func(d *Disk) { wait(d, 10*time.Second) }
	syncDir := func(d *Disk) {
		dir, errno := d.Lookup(d.root, path.Dir(tempFile), true)
		ok(t, errno)
		ok(t, dir.Sync(false))
	}
	for _, c := range []struct {
		name     string
		model    Model
		then     func(*Disk)
		released bool
	}{
		{"after a while", Ordered, idle, true},
		{"after a second", Ordered, func(d *Disk) { wait(d, time.Second) }, false},
		{"after fsync", Ordered, syncDir, true},
		{"after sync", Ordered, (*Disk).SyncAll, true},
		{"after fsync under Any", Any, syncDir, true},
		{"after a while under Any", Any, idle, false},
	} {
		for _, synced := range []bool{true, false} {
			d := agedDisk(t)
			d.SetModel(c.model)
			page := removeLargeFile(t, d, synced)
			c.then(d)
			runtime.GC()
			if released := page.Value() == nil; released != c.released {
				t.Errorf("%s, file synced %v: released is %v, want %v", c.name, synced, released, c.released)
			}
			runtime.KeepAlive(d)
		}
	}
}

func TestRecentlyDeletedFileKeepsItsLog(t *testing.T) {
	d := agedDisk(t)
	writeText(t, d, agedFile, "new", 0)
	n := must(t, d, agedFile)
	ok(t, d.Unlink(d.root, agedFile))
	removeLargeFile(t, d, false)
	if !n.dirty || len(n.log) != 1 {
		t.Errorf("dirty is %v and the log has %d operations, want true and 1: the file can come back", n.dirty, len(n.log))
	}
}

// loseAll is a power loss that keeps nothing but what is durable.
type loseAll struct{}

func (loseAll) N(n int) int  { return n - 1 }
func (loseAll) about(*Inode) {}

func TestRestoredFileIsNotSwept(t *testing.T) {
	d := agedDisk(t)
	ok(t, d.Unlink(d.root, agedFile))
	d.lose(loseAll{})
	writeText(t, d, agedFile, "new", 0)
	wait(d, 10*time.Second)
	removeLargeFile(t, d, false)
	wait(d, time.Minute)
	d.lose(loseAll{})
	if synced := &must(t, d, agedFile).synced; synced.byteAt(0) != 'n' {
		t.Errorf("the medium has %q as the file's first byte, want 'n'", synced.byteAt(0))
	}
}

func TestTruncatedFileIsReleased(t *testing.T) {
	d := agedDisk(t)
	writeText(t, d, tempFile, strings.Repeat("x", 1<<20), 0)
	n := must(t, d, tempFile)
	ok(t, n.Sync(false))
	page := weak.Make(&n.Page(0)[0])
	ok(t, n.Truncate(0))
	ok(t, d.Unlink(d.root, tempFile))
	wait(d, 10*time.Second)
	runtime.GC()
	if page.Value() != nil {
		t.Error("the disk holds what the file had before it was truncated")
	}
	runtime.KeepAlive(d)
}

// The removal of the file is never synced, so the file can come back if its directory can.
func TestFileOfRemovedDirectoryUnderAny(t *testing.T) {
	for _, durable := range []bool{true, false} {
		d := agedDisk(t)
		d.SetModel(Any)
		page := removeLargeFile(t, d, true)
		ok(t, d.Unlink(d.root, agedFile))
		ok(t, d.Rmdir(d.root, "/var/lib"))
		synced := "/"
		if durable {
			synced = "/var"
		}
		dir, errno := d.Lookup(d.root, synced, true)
		ok(t, errno)
		ok(t, dir.Sync(false))
		runtime.GC()
		if released := page.Value() == nil; released != durable {
			t.Errorf("after fsync of %s, released is %v, want %v", synced, released, durable)
		}
		runtime.KeepAlive(d)
	}
}

func TestSeriesOfDeletionsSharesWalks(t *testing.T) {
	const files = 3 * maxJournal
	d := agedDisk(t)
	for i := range files {
		writeText(t, d, fmt.Sprint("/var/lib/", i), "content", 0)
	}
	before := d.walks
	for i := range files {
		ok(t, d.Unlink(d.root, fmt.Sprint("/var/lib/", i)))
	}
	if walks := d.walks - before; walks > 10 {
		t.Errorf("%d deletions took %d walks of the journal, want about one for each of its commits", files, walks)
	}
	if kept := len(d.deleted.files); kept > maxJournal {
		t.Errorf("%d deleted files are in memory, want at most the %d that the journal can restore", kept, maxJournal)
	}
}

// The weight of the deleted files decides when the journal commits, so it is part of a run.
func TestExtendedSweepKeepsWhatFullSweepKeeps(t *testing.T) {
	for seed := range uint64(20) {
		extended, full := agedDisk(t), agedDisk(t)
		extendedDraws, fullDraws := sched.NewStream(seed, "steps"), sched.NewStream(seed, "steps")
		for step := range 500 {
			changeAtRandom(t, extended, extendedDraws)
			full.deleted.last = nil
			changeAtRandom(t, full, fullDraws)
			if extended.deleted.weight != full.deleted.weight || extended.committed != full.committed {
				t.Fatalf("seed %d, step %d: the weight is %d with %d records committed, want %d with %d",
					seed, step, extended.deleted.weight, extended.committed, full.deleted.weight, full.committed)
			}
		}
	}
}

// changeAtRandom makes one change in a few directories, which may fail.
func changeAtRandom(t *testing.T, d *Disk, s *sched.Stream) {
	dir := fmt.Sprint("/var/lib/dir", s.N(3))
	file := fmt.Sprint(dir, "/", s.N(2))
	_ = d.Mkdir(d.root, dir, 0o755)
	switch s.N(24) {
	case 0:
		d.SetModel(Model(s.N(2)))
	case 1:
		wait(d, 2*time.Second)
	case 2:
		syncDirectory(t, d, dir)
	case 3:
		syncDirectory(t, d, "/var/lib")
	case 4, 5, 6:
		_ = d.Rmdir(d.root, dir)
	case 7, 8:
		_ = d.Rename(d.root, file, d.root, dir+"/0", RenameFlags{})
	case 9: // a deleted file that never had a name
		n, errno := d.Tmpfile(d.root, dir, 0o600, true, false)
		ok(t, errno)
		n.Hold()
		n.Drop(false)
	case 10, 11, 12, 13, 14:
		writeText(t, d, file, strings.Repeat("x", 100<<10), 0)
	default:
		_ = d.Unlink(d.root, file)
	}
}

func syncDirectory(t *testing.T, d *Disk, path string) {
	t.Helper()
	dir, errno := d.Lookup(d.root, path, true)
	ok(t, errno)
	ok(t, dir.Sync(false))
}
