//go:build linux && (amd64 || arm64)

package native

import (
	"slices"
	"sync"

	"github.com/dstkit/dst/internal/kernel/native/stub"
)

// maxRecycled is the size of the largest shared memory that is recycled. Programs use only a small
// part of a larger one.
const maxRecycled = 32 << 20

// recycled holds the memory of earlier anonymous shared mappings. A server maps such memory at each
// boot, and clearing huge pages costs less than the page faults of all its processes.
var recycled struct {
	sync.Mutex
	free []*stub.HugeFile
}

// newShared returns the object for an anonymous shared mapping.
func (s *System) newShared(size uintptr) (*object, error) {
	o := s.newObject()
	if size < stub.HugePage || size > maxRecycled {
		return o, nil
	}
	recycled.Lock()
	defer recycled.Unlock()
	i := slices.IndexFunc(recycled.free, func(f *stub.HugeFile) bool { return uintptr(len(f.Content)) == stub.HugeUp(size) })
	if i < 0 {
		var err error
		o.memory, err = stub.NewHugeFile(size)
		return o, err
	}
	o.memory = recycled.free[i]
	recycled.free = slices.Delete(recycled.free, i, i+1)
	clear(o.memory.Content)
	return o, nil
}

// recycle frees the object's memory, if it has any. No process that maps it may run again.
func (o *object) recycle() {
	if o.memory != nil {
		recycled.Lock()
		defer recycled.Unlock()
		recycled.free, o.memory = append(recycled.free, o.memory), nil
	}
}
