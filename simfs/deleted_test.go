package simfs

import (
	"path"
	"runtime"
	"strings"
	"testing"
	"time"
	"weak"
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
