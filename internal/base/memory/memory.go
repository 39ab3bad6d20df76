// Package memory says how much real memory dst's processes may use, and keeps their shared files in it.
package memory

import (
	"io/fs"
	"math"
	"os"
	"path"
	"runtime"
	"strconv"
	"strings"
	"sync"

	"github.com/dstkit/dst/internal/base/limit"
)

// MinShare is the least memory that is worth starting a process for.
const MinShare = 256 << 20

// A System holds the files of Linux, as they are below the root directory.
type System struct{ fs.FS }

// Real is the system of this process.
var Real = System{os.DirFS("/")}

// A controller names the files of one version of cgroups.
type controller struct {
	name      string // in /proc/self/cgroup
	mount     string
	limit     string
	anonymous string // the line of memory.stat for what Linux cannot reclaim
}

var controllers = []controller{
	{name: "", mount: "sys/fs/cgroup", limit: "memory.max", anonymous: "anon "},
	{name: "memory", mount: "sys/fs/cgroup/memory", limit: "memory.limit_in_bytes", anonymous: "total_rss "},
}

// A cgroup has a limit on the memory of this process and others.
type cgroup struct{ limit, used int64 }

// Total returns the memory of the machine, or the least limit of the process's cgroups.
func (s System) Total() int64 {
	total := s.machine("MemTotal:")
	for _, g := range s.cgroups() {
		total = min(total, g.limit)
	}
	return total
}

// Available returns the part of Total that is free, or that Linux can free.
func (s System) Available() int64 {
	available := s.machine("MemAvailable:")
	for _, g := range s.cgroups() {
		available = min(available, g.limit-g.used)
	}
	return max(available, 0)
}

// Cores returns the number of processes that a command may run at once, if each runs worlds.
var Cores = sync.OnceValue(func() int { return Real.fit(runtime.GOMAXPROCS(0)) })

// fit returns how many of n processes can each run a world up to the memory limit. It is at least 1.
func (s System) fit(n int) int {
	asked, _ := limit.Parse(os.Getenv(limit.Variable)) // those processes report an error
	need := limit.Defaults().With(asked)[limit.Memory]
	if need == limit.Off {
		return n
	}
	return int(min(int64(n), max(s.Available()/need, 1)))
}

// Kills returns how many of a container's processes Linux has killed for lack of memory.
func (s System) Kills() int64 {
	v2, _ := s.number("sys/fs/cgroup/memory.events", "oom_kill ")
	v1, _ := s.number("sys/fs/cgroup/memory/memory.oom_control", "oom_kill ")
	return v1 + v2
}

// machine returns a line of /proc/meminfo in bytes. Without it, nothing is known to be short.
func (s System) machine(name string) int64 {
	kB, ok := s.number("proc/meminfo", name)
	if !ok {
		return math.MaxInt64
	}
	return kB << 10
}

// cgroups returns those with a limit, from the process's own up to the root, which is that of a container.
func (s System) cgroups() (list []cgroup) {
	for _, c := range controllers {
		for dir := s.cgroupOf(c); ; dir = path.Dir(dir) {
			if most, ok := s.number(path.Join(c.mount, dir, c.limit), ""); ok {
				used, _ := s.number(path.Join(c.mount, dir, "memory.stat"), c.anonymous)
				list = append(list, cgroup{limit: most, used: used})
			}
			if dir == "/" {
				break
			}
		}
	}
	return list
}

// cgroupOf returns the absolute path of the process's cgroup.
func (s System) cgroupOf(c controller) string {
	text, _ := fs.ReadFile(s, "proc/self/cgroup") // without it, there is only the root
	_, rest, _ := strings.Cut(string(text), ":"+c.name+":")
	dir, _, _ := strings.Cut(rest, "\n")
	return path.Join("/", dir)
}

// number returns the number that follows a prefix at the start of a line.
func (s System) number(file, prefix string) (int64, bool) {
	text, _ := fs.ReadFile(s, file) // a missing one has none
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, prefix); ok {
			n, err := strconv.ParseInt(append(strings.Fields(rest), "")[0], 10, 64)
			return n, err == nil
		}
	}
	return 0, false
}
