//go:build dst

package points

import (
	"errors"
	"io"
	"os"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// useReserved makes calls that need no space. The first 8 KiB of f are allocated.
func useReserved(f *os.File) error {
	fd := int(f.Fd())
	_, overwrite := f.WriteAt(make([]byte, 200), 4000)
	_, vector := unix.Pwritev(fd, [][]byte{{1}, {2}}, 4095)
	small, err := os.OpenFile("/small", os.O_RDWR|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, rewind := f.Seek(0, io.SeekStart)
	_, copying := io.Copy(f, small)
	_, appending := small.WriteString("x")
	return errors.Join(overwrite, vector, rewind, copying, appending, small.Truncate(1), small.Close(),
		syscall.Fallocate(fd, 0, 0, 8192),
		unix.Renameat2(unix.AT_FDCWD, "/small", unix.AT_FDCWD, "/other", unix.RENAME_EXCHANGE))
}

// reserve prepares the files of useReserved. The rest of the file that it returns is a hole.
func reserve(w *dst.World, h *dst.Host) (f *os.File) {
	h.Do(func() {
		f, _ = os.Create("/journal")
		err := errors.Join(syscall.Fallocate(int(f.Fd()), 0, 0, 8192), f.Truncate(1<<30),
			os.WriteFile("/small", []byte("x"), 0o600), os.WriteFile("/other", []byte("x"), 0o600))
		if err != nil {
			w.Fatalf("%v", err)
		}
	})
	return f
}

func TestFullDiskFailsOnlyCallsThatNeedSpace(t *testing.T) {
	for name, fill := range map[string]func(*dst.World, *dst.Host){
		"chaos": func(w *dst.World, _ *dst.Host) { w.Chaos(dst.Chaos{Kinds: dst.FullDisks, Until: 10 * time.Second}) },
		"size":  func(_ *dst.World, h *dst.Host) { h.Disk().SetSize(4096, 0) },
	} {
		t.Run(name, func(t *testing.T) {
			failed := share(t, 20, func(w *dst.World) (failed bool) {
				h := w.Host("a", func() error { select {} })
				f := reserve(w, h)
				fill(w, h)
				h.Do(func() {
					for block := range int64(100) {
						if err := useReserved(f); err != nil {
							w.Fatalf("%v", err)
						}
						_, err := f.WriteAt([]byte("x"), (2+block)*4096)
						failed = failed || errors.Is(err, syscall.ENOSPC)
						time.Sleep(100 * time.Millisecond)
					}
				})
				return failed
			})
			if failed < 10 {
				t.Errorf("a write into a hole failed in only %d of 20 seeds", failed)
			}
		})
	}
}

func init() {
	child.Tests["needs-no-space"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			h := w.Host("a")
			f := reserve(w, h)
			for _, op := range []dst.FileOp{dst.FileWrite, dst.FileTruncate, dst.FileRename, dst.FileRead} {
				w.At(h.BeforeFile(op, "*")).Fail(syscall.ENOSPC)
			}
			h.Do(func() {
				if err := useReserved(f); err != nil {
					w.Fatalf("%v", err)
				}
			})
		}, dst.Seeds(1))
	}
}

func TestImpossibleFullDiskIsReported(t *testing.T) {
	child.Run(t, "needs-no-space").Has(t, "no space left", "ext4 would not fail")
}

func init() {
	for name, size := range map[string]int{"small appends": 8, "large appends": 1000} {
		child.Tests[name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				w.Host("a", func() error {
					f, err := os.Create("/log")
					for err == nil {
						_, _ = f.Write(make([]byte, size))
						time.Sleep(100 * time.Millisecond)
					}
					return err
				})
				time.Sleep(time.Second)
				w.Chaos(dst.Chaos{Kinds: dst.FullDisks, Until: 10 * time.Second}).Wait()
			}, dst.AllowMissed())
		}
	}
}

func TestFullDiskWithoutEffectIsReported(t *testing.T) {
	child.Run(t, "small appends", "-dst.seeds=120").Passes(t).Says(t, "[starved]", "seeds: full disk")
	child.Run(t, "large appends", "-dst.seeds=120").Passes(t).HasNot(t, "[starved]")
}
