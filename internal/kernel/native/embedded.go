//go:build linux && (amd64 || arm64)

package native

import (
	"strconv"
	"sync"
	"unsafe"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/kernel/native/stub"
)

// embedded has a file in memory for each executable that has run. The files are never closed.
var embedded struct {
	sync.Mutex
	files map[*linked.Executable]*installed.File
}

// installEmbedded shows an executable of the test binary on a disk, and returns its path there.
func installEmbedded(view *installed.View, x *linked.Executable) (string, error) {
	embedded.Lock()
	defer embedded.Unlock()
	file := embedded.files[x]
	if file == nil {
		fd, err := stub.MemoryFile(unsafe.Slice(unsafe.StringData(x.Content), len(x.Content)))
		if err != nil {
			return "", err
		}
		if embedded.files == nil {
			embedded.files = map[*linked.Executable]*installed.File{}
		}
		file = installed.Embedded(x.Command(), "/proc/self/fd/"+strconv.Itoa(fd), int64(len(x.Content)))
		embedded.files[x] = file
	}
	view.Install(file)
	return file.Path(), nil
}
