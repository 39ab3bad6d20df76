//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/dstkit/dst/sched"
)

// A listing holds the entries of an open directory, in the order of their positions.
//
// A tidy listing is sorted, and has the names that existed when it began. In a hashed one, as on
// ext4, a name's position is its hash, so a name that is added meanwhile appears if the reader has
// not passed that position. Either way, an entry that stays in the directory is listed exactly once.
type listing struct {
	names   []string // from which the entries were made
	entries []dirEntry
	key     uint64 // of the hash, or 0 for a tidy listing
}

type dirEntry struct {
	name     string
	position int64
	next     int64 // the file offset after this entry
}

// maxRelisted bounds the size of a listing that follows changes, since each one sorts it again.
const maxRelisted = 10_000

// unlisted returns the entries of an open directory from its offset on.
func (m *Machine) unlisted(f *file) []dirEntry {
	switch l := f.listing; {
	case l == nil:
		var key uint64
		names, path := f.node.Names(), f.node.Where()
		if path == "/proc" {
			names = slices.Concat(names, m.procNames())
		} else if !strings.HasPrefix(path, "/proc/") { // procfs has a fixed order
			key = m.quirk(sched.HashedDirectories)
		}
		f.listing = newListing(names, key)
	case l.key != 0 && len(l.names) <= maxRelisted && !slices.Equal(l.names, f.node.Names()):
		f.listing = newListing(f.node.Names(), l.key)
	}
	entries := f.listing.entries
	first := sort.Search(len(entries), func(i int) bool { return entries[i].position >= f.off })
	return entries[first:]
}

func newListing(names []string, key uint64) *listing {
	entries := make([]dirEntry, 0, len(names)+2)
	for i, name := range slices.Concat([]string{".", ".."}, names) {
		position := int64(i)
		if key != 0 {
			position = sched.NewStream(key, name).Int64N(math.MaxInt64)
		}
		entries = append(entries, dirEntry{name, position, position + 1})
	}
	if key != 0 {
		slices.SortFunc(entries, func(a, b dirEntry) int { return cmp.Compare(a.position, b.position) })
		entries[len(entries)-1].next = math.MaxInt64 // a listing that has reached its end stays there
	}
	return &listing{names, entries, key}
}
