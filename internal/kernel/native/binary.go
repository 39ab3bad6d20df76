//go:build linux && (amd64 || arm64)

package native

import (
	"bytes"
	"sync"
	"syscall"

	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/kernel/native/elf"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/simfs"
)

// A binary is an installed file that a program has mapped.
//
// In its code, the instructions that read the CPU's counter, describe the CPU or pause in a busy wait
// are patched to fault, so that they can be emulated. Some CPUs can be made to trap the first two
// kinds, but in a virtual machine each switch to such a process then costs several times as much.
// On amd64, system calls are patched to jump to [stub.Entry], which is faster than their trap.
type binary struct {
	installed.Binary      // without a digest if it is not an ELF file
	fd               int  // of the file or a patched copy; it is never closed
	patched          bool // no read of the counter is left
	isGo             bool
	segments         []elf.Segment
}

var binaries struct {
	sync.Mutex
	known map[installed.Version]*binary
}

// binaryOf returns the binary for a file, and adds it to the run's manifest.
func (s *System) binaryOf(file simfs.External) (*binary, error) {
	binaries.Lock()
	defer binaries.Unlock()
	source := file.(*installed.File)
	version := source.Version
	b := binaries.known[version]
	if b == nil {
		var err error
		if b, err = newBinary(version); err != nil {
			return nil, err
		}
		if binaries.known == nil {
			binaries.known = map[installed.Version]*binary{}
		}
		binaries.known[version] = b
	}
	if source.Use(); b.Digest != "" && !source.Embedded() {
		s.binaries.Add(b.Binary)
	}
	return b, nil
}

func newBinary(v installed.Version) (b *binary, err error) {
	fd, err := syscall.Open(v.Path(), syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	b = &binary{Binary: installed.Binary{Path: v.Path()}, fd: fd}
	defer func() {
		if err != nil || b.fd != fd {
			_ = syscall.Close(fd) // it was only read
		}
	}()
	if v.Size() == 0 {
		return b, nil
	}
	content, err := syscall.Mmap(fd, 0, int(v.Size()), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_PRIVATE)
	if err != nil {
		return nil, err
	}
	defer syscall.Munmap(content) //nolint:errcheck // the range is valid
	file, notELF := elf.Parse(bytes.NewReader(content), v.Size())
	if notELF != nil {
		return b, nil
	}
	if b.Digest, err = v.Digest(); err != nil {
		return nil, err
	}
	b.isGo = file.IsGo(bytes.NewReader(content))
	b.segments = file.Segments
	var changed bool
	if changed, b.patched = patch(file, content); changed {
		b.fd, err = copyToMemory(content)
	}
	return b, err
}

// copyToMemory returns a real descriptor of an anonymous file that starts with content.
func copyToMemory(content []byte) (int, error) {
	if len(content) < stub.HugePage/2 {
		return stub.MemoryFile(content)
	}
	f, err := stub.NewHugeFile(uintptr(len(content)))
	if err != nil {
		return -1, err
	}
	copy(f.Content, content)
	_ = syscall.Madvise(f.Content, syscall.MADV_DONTNEED) // the file keeps it, and this process need not map it
	return f.FD, nil
}
