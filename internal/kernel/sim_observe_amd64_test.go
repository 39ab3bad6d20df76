//go:build dstsim && linux

package kernel_test

import (
	"syscall"
	"testing"
	"unsafe"

	"github.com/dstkit/dst/simfs"
)

// TestObserveOlderCalls covers calls without a directory descriptor, which translated C code makes.
func TestObserveOlderCalls(t *testing.T) {
	a, b := []byte("a\x00"), []byte("b\x00")
	wantCalls(t, simfs.Faults{}, func() {
		for _, trap := range []uintptr{syscall.SYS_CREAT, syscall.SYS_CREAT, syscall.SYS_OPEN, syscall.SYS_ACCESS} {
			_, _, _ = syscall.Syscall(trap, uintptr(unsafe.Pointer(&a[0])), 0, 0)
		}
		for _, trap := range []uintptr{syscall.SYS_SYMLINK, syscall.SYS_RENAME, syscall.SYS_UNLINK} {
			_, _, _ = syscall.Syscall(trap, uintptr(unsafe.Pointer(&a[0])), uintptr(unsafe.Pointer(&b[0])), 0)
		}
	}, `
create /tmp/a #1 write-only
truncate /tmp/a #1 write-only
open /tmp/a #1
stat /tmp/a #1
link /tmp/a /tmp/b #1
rename /tmp/a /tmp/b #1
remove /tmp/a ENOENT`)
}
