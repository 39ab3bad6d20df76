package inside

import (
	"fmt"

	"github.com/dstkit/dst/internal/launcher/wire"
)

// minMemory is a little less than 2 GiB, of which a virtual machine's kernel keeps a part.
const minMemory = 1800 << 20

const moreMemory = "raise the memory limit of the engine or its virtual machine, as with podman machine set --memory 4096"

// A memoryLimit is that of the container, in bytes.
type memoryLimit int64

func (m memoryLimit) check() error {
	if m >= minMemory {
		return nil
	}
	return &wire.Problem{Subject: "memory", Found: fmt.Sprintf("expected at least 2 GiB of memory in the container, found %d MiB", m>>20), Remedy: moreMemory}
}

func (m memoryLimit) exhausted() error {
	return &wire.Problem{Subject: "memory", Found: fmt.Sprintf("a process was killed because the container ran out of its %d MiB of memory", m>>20),
		Remedy: moreMemory + ", or set GOMAXPROCS=2 to run fewer processes at once"}
}
