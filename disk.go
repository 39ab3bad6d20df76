package dst

import (
	"fmt"

	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/simfs"
)

// Disk returns the host's disk, which outlives its processes.
func (h *Host) Disk() *simfs.Disk { return h.impl().Disk() }

// CopyDir copies the contents of the real directory from, such as "testdata/config", into the
// directory to on the host's disk. It creates directories as needed and overwrites existing files.
// The copy is durable at once, and a main that has not started yet finds it.
//
// So that every checkout gives the same run, CopyDir ignores times, owners and the umask:
// directories and executable files get mode 0755, and other files 0644. It follows symbolic links.
// If the copy fails, the seed ends as with [World.Fatalf].
func (h *Host) CopyDir(from, to string) *Host {
	h.impl().CopyDir(from, to)
	return h
}

// CopyFile is like [Host.CopyDir] for a single file. The path to includes the name of the copy.
func (h *Host) CopyFile(from, to string) *Host {
	h.impl().CopyFile(from, to)
	return h
}

// CacheDir fills the directory dir, which must be empty or missing, with files that are expensive to
// create, such as those of a new database. The files are durable at once.
//
// Build creates them, at dir on the host that it is passed, in a separate world with a fixed seed.
// The result is shared by all seeds, and is kept in the user's cache directory. The key must identify
// everything that build depends on, except for dst itself and the programs of [Command]. If build runs
// Go code on a host, as with [Host.Do], the test's init functions can affect the result, so only the
// same test binary reuses it.
//
// Worlds do not nest, so the first time that a test process needs a directory, the current run is
// abandoned and its body starts again. If build fails, the seed ends as with [World.Fatalf].
func (h *Host) CacheDir(dir, key string, build func(w *World, h *Host)) *Host {
	if build == nil {
		panic(fmt.Sprintf("dst: CacheDir(%q) of host %q: expected a function that builds it, found nil", dir, h.Name()))
	}
	h.impl().CacheDir(dir, key, func(w *world.World, h *world.Host) { build((*World)(w), (*Host)(h)) })
	return h
}
