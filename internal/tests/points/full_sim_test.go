//go:build dst

package points

import (
	"bytes"
	"errors"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/tests/child"
)

// appendRecords runs a program that appends records of one size to a log, and goes on after an error.
// With undo, it removes what a failed write has left. It reports whether the log has a partial record.
func appendRecords(w *dst.World, size int, undo bool) (torn bool) {
	h := w.Host("a", func() error {
		log, err := os.OpenFile("/log", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
		if err != nil {
			return err
		}
		var end int64
		for range time.Tick(100 * time.Millisecond) {
			_, err := log.Write(bytes.Repeat([]byte("x"), size))
			if err == nil {
				end += int64(size)
			} else if undo {
				_ = log.Truncate(end) // needs no space
			}
		}
		return nil
	})
	w.Chaos(dst.Chaos{Kinds: dst.FullDisks, Until: 10 * time.Second}).Wait()
	data, err := h.Disk().ReadFile("/log")
	return err == nil && len(data)%size != 0
}

func TestFullDiskLeavesPartOfAWrite(t *testing.T) {
	torn := func(size int, undo bool) int {
		return share(t, 50, func(w *dst.World) bool { return appendRecords(w, size, undo) })
	}
	if n := torn(100, false); n < 10 {
		t.Errorf("only %d of 50 seeds left a partial record", n)
	}
	if n := torn(100, true); n > 0 {
		t.Errorf("%d seeds left a partial record that the program had removed", n)
	}
	if n := torn(128, false); n > 0 {
		t.Errorf("%d seeds split a record that lies within one block", n)
	}
}

// syncRecords runs a program that syncs small records, and retries a failed fsync. With rewrite, it writes
// the record again instead. It reports whether a final power loss takes a synced record.
func syncRecords(w *dst.World, rewrite bool) (lost bool) {
	record := bytes.Repeat([]byte("x"), 100)
	synced := 0
	h := w.Host("a", func() error {
		log, err := os.Create("/log")
		if err != nil {
			return err
		}
		for range time.Tick(100 * time.Millisecond) {
			if _, err := log.WriteAt(record, int64(synced)); err != nil {
				continue
			}
			err := log.Sync()
			if err != nil && !rewrite {
				err = log.Sync()
			}
			if err == nil {
				synced += len(record)
			}
		}
		return nil
	})
	w.Chaos(dst.Chaos{Kinds: dst.FailingDisks, Until: 10 * time.Second}).Wait()
	h.PowerLoss()
	data, _ := h.Disk().ReadFile("/log")
	return bytes.Count(data, []byte("x")) < synced
}

// The next append writes a partly filled page again, so few failed fsyncs of a log lose anything.
func TestFailedSyncHitsFilledPage(t *testing.T) {
	lost := func(rewrite bool) int {
		return share(t, 100, func(w *dst.World) bool { return syncRecords(w, rewrite) })
	}
	if n := lost(false); n < 25 {
		t.Errorf("only %d of 100 seeds lost a record", n)
	}
	if n := lost(true); n > 0 {
		t.Errorf("%d seeds lost a record that the program had written again", n)
	}
}

func TestFailStoresWhatFits(t *testing.T) {
	for _, tt := range []struct {
		name                       string
		err                        syscall.Errno
		length, offset, size, want int
	}{
		{"append across blocks", syscall.ENOSPC, 4000, 4000, 200, 96},
		{"large new file", syscall.ENOSPC, 0, 0, 20000, 4096},
		{"overwrite and extend", syscall.ENOSPC, 8192, 100, 9000, 8092},
		{"within a block", syscall.ENOSPC, 0, 0, 4096, 0},
		{"overwrite", syscall.ENOSPC, 9000, 4000, 200, 0},
		{"other error", syscall.EIO, 4000, 4000, 200, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				h := w.Host("a")
				if err := h.Disk().WriteFile("/data", make([]byte, tt.length)); err != nil {
					w.Fatalf("%v", err)
				}
				w.At(h.BeforeFile(dst.FileWrite, "/data")).Fail(tt.err)
				h.Do(func() {
					f, err := os.OpenFile("/data", os.O_WRONLY, 0)
					if err != nil {
						w.Fatalf("%v", err)
					}
					data := bytes.Repeat([]byte("x"), tt.size)
					_, err = f.WriteAt(data, int64(tt.offset))
					content, _ := os.ReadFile("/data")
					if stored := bytes.Count(content, []byte("x")); stored != tt.want || !errors.Is(err, tt.err) {
						w.Failf("stored %d bytes with error %v, want %d with %v", stored, err, tt.want, tt.err)
					}
					if _, err := f.WriteAt(data, int64(tt.offset)); err != nil {
						w.Failf("the next write failed too: %v", err)
					}
				})
			})
		})
	}
}

func init() {
	child.Tests["partial"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if appendRecords(w, 100, false) {
				w.Failf("the log has a partial record")
			}
		}, dst.Seeds(20))
	}
}

func TestPartialWriteIsSaved(t *testing.T) {
	saveFailure(t, "partial", ".Fail(syscall.ENOSPC)").replay(report.Applied).Has(t, "partial record", "after storing a part")
}
