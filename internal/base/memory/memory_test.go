package memory

import (
	"testing"
	"testing/fstest"
)

func TestSystem(t *testing.T) {
	const meminfo = "MemTotal:  8 kB\nMemFree: 1 kB\nMemAvailable: 6 kB\n"
	for _, tt := range []struct {
		name                    string
		files                   map[string]string
		total, available, kills int64
	}{
		{name: "machine", total: 8192, available: 6144},
		{name: "no limit", total: 8192, available: 6144, kills: 1, files: map[string]string{
			"sys/fs/cgroup/memory.max":    "max\n",
			"sys/fs/cgroup/memory.events": "oom 3\noom_kill 1\noom_group_kill 0\n",
		}},
		{name: "container", total: 4000, available: 3000, files: map[string]string{
			"proc/self/cgroup":          "0::/\n",
			"sys/fs/cgroup/memory.max":  "4000\n",
			"sys/fs/cgroup/memory.stat": "file 2500\nanon_thp 7\nanon 1000\n",
		}},
		{name: "limit on a parent", total: 2000, available: 500, files: map[string]string{
			"proc/self/cgroup":                  "0::/job/step\n",
			"sys/fs/cgroup/job/step/memory.max": "max\n",
			"sys/fs/cgroup/job/memory.max":      "2000\n",
			"sys/fs/cgroup/job/memory.stat":     "anon 1500\n",
		}},
		{name: "version 1", total: 3000, available: 2000, kills: 2, files: map[string]string{
			"proc/self/cgroup":                               "5:cpu:/other\n4:memory:/job\n0::/\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes":     "9223372036854771712\n",
			"sys/fs/cgroup/memory/memory.oom_control":        "oom_kill_disable 0\noom_kill 2\n",
			"sys/fs/cgroup/memory/job/memory.limit_in_bytes": "3000\n",
			"sys/fs/cgroup/memory/job/memory.stat":           "rss 5\ntotal_rss 1000\n",
		}},
	} {
		files := fstest.MapFS{"proc/meminfo": {Data: []byte(meminfo)}}
		for name, text := range tt.files {
			files[name] = &fstest.MapFile{Data: []byte(text)}
		}
		s := System{files}
		if s.Total() != tt.total || s.Available() != tt.available || s.Kills() != tt.kills {
			t.Errorf("%s: %d of %d bytes are available, after %d kills; want %d, %d and %d",
				tt.name, s.Available(), s.Total(), s.Kills(), tt.available, tt.total, tt.kills)
		}
	}
}

func TestFit(t *testing.T) {
	s := System{fstest.MapFS{"proc/meminfo": {Data: []byte("MemAvailable: 5000000 kB\n")}}}
	for limits, want := range map[string]int{"": 3, "memory=128MiB": 8, "memory=1TiB": 1, "off": 8} {
		t.Setenv("DST_LIMITS", limits)
		if got := s.fit(8); got != want {
			t.Errorf("with the limits %q, %d of 8 processes fit, want %d", limits, got, want)
		}
	}
}
