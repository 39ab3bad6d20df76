//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"strings"

	"github.com/dstkit/dst/simfs"
)

// A mount is a file system as stat, statfs and /proc describe it. Programs decide by the device and
// the type whether a file needs syncing.
type mount struct {
	source, dir, kind string
	device            uint64 // the major number, followed by 8 bits of the minor number
	magic             int64
}

const (
	ext4Magic  = 0xef53
	procMagic  = 0x9fa0
	sysfsMagic = 0x62656572
	tmpfsMagic = 0x01021994
)

var (
	// The disk calls itself ext4, because a power loss follows the rules of ext4.
	diskMount = mount{"/dev/root", "/", "ext4", 0x801, ext4Magic}
	procMount = mount{"proc", "/proc", "proc", 20, procMagic}
	sysMount  = mount{"sysfs", "/sys", "sysfs", 21, sysfsMagic}
	devMount  = mount{"tmpfs", "/dev", "tmpfs", 22, tmpfsMagic}
	shmMount  = mount{"shm", "/dev/shm", "tmpfs", 23, tmpfsMagic}
	// Installed files appear among the disk's own, so they have a device but no mount point, like
	// the lower layer of an overlay.
	installedMount = mount{device: 24, magic: ext4Magic}
)

// mountOf returns the file system that has n. Until a guest runs, the machine has only its disk and /dev/shm.
func (m *Machine) mountOf(n *simfs.Inode) *mount {
	switch {
	case n.InMemory():
		return &shmMount
	case !m.hadGuest:
		return &diskMount
	case n.External() != nil:
		return &installedMount
	case n.Kind() == simfs.Regular: // the disk stores it, wherever it is
		return &diskMount
	}
	path := n.Where() + "/"
	for _, fs := range [...]*mount{&procMount, &sysMount, &devMount} {
		if rest, ok := strings.CutPrefix(path, fs.dir); ok && rest[0] == '/' {
			return fs
		}
	}
	return &diskMount
}

func (m *Machine) mounts() []*mount {
	if !m.hadGuest {
		return []*mount{&diskMount, &procMount}
	}
	return []*mount{&diskMount, &procMount, &sysMount, &devMount, &shmMount}
}

// procMounts is /proc/pid/mounts.
func (p *Process) procMounts() string {
	var b strings.Builder
	for _, fs := range p.m.mounts() {
		fmt.Fprintf(&b, "%s %s %s rw,relatime 0 0\n", fs.source, fs.dir, fs.kind)
	}
	return b.String()
}

// procMountinfo is /proc/pid/mountinfo.
func (p *Process) procMountinfo() string {
	const firstID = 21
	var b strings.Builder
	for i, fs := range p.m.mounts() {
		parent := firstID
		switch fs {
		case &diskMount:
			parent = 1
		case &shmMount:
			parent += i - 1
		}
		fmt.Fprintf(&b, "%d %d %d:%d / %s rw,relatime - %s %s rw\n",
			firstID+i, parent, fs.device>>8, fs.device&0xff, fs.dir, fs.kind, fs.source)
	}
	return b.String()
}
