package sweep

import (
	"os"
	"syscall"
)

// mapRecord returns a shared mapping of the start of f, or nil if its file system cannot do that.
func mapRecord(f *os.File) []byte {
	const size = 16 << 20 // later lines take no marks
	b, _ := syscall.Mmap(int(f.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	return b
}
