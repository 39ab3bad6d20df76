package inside

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/launcher/wire"
)

// minMemory is a little less than 2 GiB, of which a virtual machine's kernel keeps a part.
const minMemory = 1800 << 20

const moreMemory = "raise the memory limit of the engine or its virtual machine, as with podman machine set --memory 4096"

// A memory is that of the container.
type memory struct {
	root  string
	limit int64
}

// findMemory reads the files of Linux below a root directory.
func findMemory(root string) memory {
	m := memory{root, math.MaxInt64}
	if kB, ok := m.number("proc/meminfo", "MemTotal:"); ok {
		m.limit = kB << 10
	}
	for _, file := range []string{"sys/fs/cgroup/memory.max", "sys/fs/cgroup/memory/memory.limit_in_bytes"} { // versions 2 and 1
		if limit, ok := m.number(file, ""); ok {
			m.limit = min(m.limit, limit)
		}
	}
	return m
}

// number returns the number that follows a prefix at the start of a line.
func (m memory) number(file, prefix string) (int64, bool) {
	text, _ := os.ReadFile(filepath.Join(m.root, file)) // a missing one has none
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, prefix); ok {
			n, err := strconv.ParseInt(append(strings.Fields(rest), "")[0], 10, 64)
			return n, err == nil
		}
	}
	return 0, false
}

func (m memory) check() error {
	if m.limit >= minMemory {
		return nil
	}
	return &wire.Problem{Subject: "memory", Found: fmt.Sprintf("expected at least 2 GiB of memory in the container, found %d MiB", m.limit>>20), Remedy: moreMemory}
}

// kills returns how many of the container's processes Linux has killed for lack of memory.
func (m memory) kills() int64 {
	v2, _ := m.number("sys/fs/cgroup/memory.events", "oom_kill ")
	v1, _ := m.number("sys/fs/cgroup/memory/memory.oom_control", "oom_kill ")
	return v1 + v2
}

func (m memory) exhausted() error {
	return &wire.Problem{Subject: "memory", Found: fmt.Sprintf("a process was killed because the container ran out of its %d MiB of memory", m.limit>>20),
		Remedy: moreMemory + ", or set GOMAXPROCS=2 to run fewer processes at once"}
}
