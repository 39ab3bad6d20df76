package simfs

import (
	"math"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst/sched"
)

const (
	agedFile = "/var/lib/f"
	tempFile = "/var/lib/new"
)

// agedDisk returns a disk on which agedFile durably holds "old".
func agedDisk(t *testing.T) *Disk {
	t.Helper()
	d := New(sched.New(1), "a")
	if err := d.WriteFile(agedFile, []byte("old")); err != nil {
		t.Fatal(err)
	}
	return d
}

func wait(d *Disk, span time.Duration) { d.world.StepUntil(d.world.Now() + int64(span)) }

func writeText(t *testing.T, d *Disk, path, text string, off int64) {
	t.Helper()
	_, errno := must(t, d, path).WriteAt([]byte(text), off)
	ok(t, errno)
}

// settled reports whether a power loss would leave the disk as processes see it.
func settled(d *Disk) bool {
	states, all := d.CrashStates(2)
	return all && len(states) == 1 && states[0].Digest() == d.Snapshot().Digest()
}

// wantContents checks the contents that a power loss can leave in a file, in sorted order.
func wantContents(t *testing.T, d *Disk, path string, want ...string) {
	t.Helper()
	states, _ := d.CrashStates(100)
	var got []string
	for _, s := range states {
		b, err := s.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, string(b))
	}
	slices.Sort(got)
	if got = slices.Compact(got); !slices.Equal(got, want) {
		t.Errorf("a power loss can leave %q, want %q", got, want)
	}
}

func TestWritebackDeadlines(t *testing.T) {
	const metadata, data = 5 * time.Second, 35 * time.Second
	for _, c := range []struct {
		name   string
		after  time.Duration
		change func(*testing.T, *Disk)
	}{
		{"create", metadata, func(t *testing.T, d *Disk) { must(t, d, tempFile) }},
		{"mkdir", metadata, func(t *testing.T, d *Disk) { ok(t, d.Mkdir(d.root, tempFile, 0o755)) }},
		{"remove", metadata, func(t *testing.T, d *Disk) { ok(t, d.Unlink(d.root, agedFile)) }},
		{"chmod", metadata, func(t *testing.T, d *Disk) { must(t, d, agedFile).Chmod(0o600) }},
		{"truncate", metadata, func(t *testing.T, d *Disk) { ok(t, must(t, d, agedFile).Truncate(1)) }},
		{"fallocate", metadata, func(t *testing.T, d *Disk) { ok(t, must(t, d, agedFile).Allocate(0, 0, 9000)) }},
		{"replace by rename", metadata, func(t *testing.T, d *Disk) {
			writeText(t, d, tempFile, "new", 0)
			ok(t, d.Rename(d.root, tempFile, d.root, agedFile, RenameFlags{}))
		}},
		{"new file", data, func(t *testing.T, d *Disk) { writeText(t, d, tempFile, "new", 0) }},
		{"append", data, func(t *testing.T, d *Disk) { writeText(t, d, agedFile, "er", 3) }},
		{"overwrite", data, func(t *testing.T, d *Disk) { writeText(t, d, agedFile, "new", 0) }},
		{"sparse", data, func(t *testing.T, d *Disk) { writeText(t, d, agedFile, "new", 3*PageSize-1) }},
		{"lying fsync", data, func(t *testing.T, d *Disk) {
			d.SetFaults(Faults{LyingSync: 1})
			writeText(t, d, agedFile, "new", 0)
			ok(t, must(t, d, agedFile).Sync(false))
		}},
		{"wall clock jump", data, func(t *testing.T, d *Disk) {
			writeText(t, d, agedFile, "new", 0)
			d.SetClock(func() int64 { return d.world.Now() + int64(time.Hour) })
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := agedDisk(t)
			wait(d, time.Minute)
			c.change(t, d)
			if wait(d, c.after-1); settled(d) {
				t.Errorf("durable before %v", c.after)
			}
			if wait(d, 1); !settled(d) {
				t.Errorf("not durable after %v", c.after)
			}
			d.SetModel(Any)
			if wait(d, time.Hour); settled(d) {
				t.Error("durable under Any, which has no deadline")
			}
		})
	}
}

func TestWritebackLeavesRecentWrites(t *testing.T) {
	d := agedDisk(t)
	for i, text := range []string{"1", "2", "3", "4"} {
		writeText(t, d, agedFile, text, 0)
		writeText(t, d, tempFile, text, int64(i))
		wait(d, 15*time.Second)
	}
	wantContents(t, d, agedFile, "2ld", "3ld", "4ld")
	wantContents(t, d, tempFile, "12", "123", "1234")
}

func TestWritebackAndFailedSync(t *testing.T) {
	d := agedDisk(t)
	writeText(t, d, agedFile, "a", 0)
	wait(d, time.Minute)
	writeText(t, d, agedFile, "b", 1)
	d.SetFaults(Faults{SyncError: 1})
	if errno := must(t, d, agedFile).Sync(false); errno != syscall.EIO {
		t.Fatalf("fsync: %v, want EIO", errno)
	}
	wait(d, time.Hour) // the failed page counts as clean, so it is never written
	wantContents(t, d, agedFile, "ald")
}

func TestSyncAfterWritebackAllocatesNothing(t *testing.T) {
	d := agedDisk(t)
	writeText(t, d, agedFile, "er", 3)
	wait(d, time.Minute)
	must(t, d, tempFile)
	ok(t, must(t, d, agedFile).Sync(false))
	if settled(d) {
		t.Error("fsync of a clean file committed the name of another")
	}
}

func TestSetWriteback(t *testing.T) {
	d := agedDisk(t)
	writeText(t, d, agedFile, "a", 0)
	wait(d, time.Minute)
	d.SetWriteback(time.Minute, math.MaxInt64)
	must(t, d, tempFile)
	if wait(d, time.Minute-1); settled(d) {
		t.Error("a name is durable before the commit interval")
	}
	if wait(d, 1); !settled(d) {
		t.Error("a name is not durable after the commit interval, or old data is at risk again")
	}
	writeText(t, d, agedFile, "b", 0)
	wait(d, 12*time.Hour)
	wantContents(t, d, agedFile, "ald", "bld")
}
