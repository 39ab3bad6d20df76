package inside

import (
	"os"
	"testing"
	"testing/fstest"
)

func TestMemory(t *testing.T) {
	const machine = "MemTotal:        1992000 kB\nMemFree: 5 kB\n" // a virtual machine with 2 GiB
	for _, tt := range []struct {
		file, limit, events, killed string
		enough                      bool
	}{
		{"memory.max", "max\n", "memory.events", "oom 3\noom_kill 1\n", true},
		{"memory.max", "1073741824\n", "memory.events", "oom_kill 1\noom_group_kill 0\n", false},
		{"memory/memory.limit_in_bytes", "9223372036854771712\n", "memory/memory.oom_control", "oom_kill_disable 0\noom_kill 1\n", true},
		{"memory/memory.limit_in_bytes", "524288000\n", "memory/memory.oom_control", "oom_kill 1\n", false},
	} {
		root := t.TempDir()
		if err := os.CopyFS(root, fstest.MapFS{
			"proc/meminfo":               {Data: []byte(machine)},
			"sys/fs/cgroup/" + tt.file:   {Data: []byte(tt.limit)},
			"sys/fs/cgroup/" + tt.events: {Data: []byte(tt.killed)},
		}); err != nil {
			t.Fatal(err)
		}
		if m := findMemory(root); (m.check() == nil) != tt.enough || m.kills() != 1 {
			t.Errorf("%s is %q: %v, and %d kills", tt.file, tt.limit, m.check(), m.kills())
		}
	}
}
