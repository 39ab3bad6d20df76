//go:build linux && (amd64 || arm64)

package stub

import (
	"syscall"
	"unsafe"
)

// HugePage is the size of a huge page. Where a mapping's address and offset are multiples of it,
// one page fault maps that much, and forks and exits have little to do.
const HugePage = 2 << 20

// HugeUp rounds up to a multiple of [HugePage].
func HugeUp(n uintptr) uintptr { return (n + HugePage - 1) &^ (HugePage - 1) }

// MemoryFile returns a real descriptor of an anonymous file with the given content.
func MemoryFile(content []byte) (int, error) {
	const cloexec = 1
	fd, _, errno := syscall.RawSyscall(sysMemfdCreate, uintptr(unsafe.Pointer(unsafe.StringData("dst\x00"))), cloexec, 0)
	if errno != 0 {
		return -1, realError("memfd_create", errno)
	}
	for len(content) > 0 {
		n, err := syscall.Write(int(fd), content)
		if err != nil && err != syscall.EINTR {
			closeFD(int(fd))
			return -1, realError("write", err)
		}
		content = content[max(n, 0):]
	}
	return int(fd), nil
}

// A HugeFile is an anonymous file that consists of huge pages, if the real machine has them.
type HugeFile struct {
	FD      int
	Content []byte // a shared mapping
}

// NewHugeFile returns a file of zeros, with its size rounded up by [HugeUp]. It is never freed.
func NewHugeFile(size uintptr) (*HugeFile, error) {
	fd, err := MemoryFile(nil)
	if err != nil {
		return nil, err
	}
	size = HugeUp(size)
	// The extra room lets the mapping start at a multiple of HugePage.
	room, err := syscall.Mmap(-1, 0, int(size+HugePage), syscall.PROT_NONE, syscall.MAP_PRIVATE|syscall.MAP_ANON)
	if err == nil {
		err = syscall.Ftruncate(fd, int64(size))
	}
	if err != nil {
		closeFD(fd)
		return nil, realError("allocating memory", err)
	}
	content := room[-uintptr(unsafe.Pointer(&room[0]))%HugePage:][:size]
	_, _, errno := syscall.RawSyscall6(syscall.SYS_MMAP, uintptr(unsafe.Pointer(&content[0])), size,
		syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED|syscall.MAP_FIXED, uintptr(fd), 0)
	if errno != 0 {
		closeFD(fd)
		return nil, realError("mmap", errno)
	}
	for at := 0; at < len(content); at += HugePage {
		content[at] = 0 // MADV_COLLAPSE skips ranges without a page
	}
	const collapse = 25
	_ = syscall.Madvise(content, collapse) // before Linux 6.1, or without free huge pages, programs are only slower
	return &HugeFile{fd, content}, nil
}
