//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"sort"
	"strconv"
	"strings"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// This file makes what /proc says of a machine and its processes, as far as
// programs and the libraries that watch them read it; proc(5) has the formats.
// Memory and load are constants, because those of the test binary would differ
// from run to run. Times, descriptors and identities are the simulated ones.

// installMachine adds the files about the machine. Top adds a file that
// describes the first process.
func installMachine(proc *simfs.Inode, top func(dir *simfs.Inode, file string, gen func(p *Process) string)) {
	top(proc, "uptime", func(p *Process) string {
		up, _ := p.clock(clockBoottime)
		return fmt.Sprintf("%s %s\n", hundredths(up), hundredths(up*processors))
	})
	top(proc, "stat", func(p *Process) string {
		var b strings.Builder
		up, _ := p.clock(clockBoottime)
		boot := (p.now() - up) / 1e9
		// All processors have been idle since the boot (the fourth column).
		line := func(name string, n int64) {
			fmt.Fprintf(&b, "%s 0 0 0 %d 0 0 0 0 0 0\n", name, up/tick*n)
		}
		line("cpu ", processors)
		for i := range processors {
			line("cpu"+itoa(i), 1)
		}
		fmt.Fprintf(&b, "intr 0\nctxt 0\nbtime %d\nprocesses %d\nprocs_running 1\nprocs_blocked 0\nsoftirq 0 0 0 0 0 0 0 0 0 0 0\n", boot, firstPID-1+p.m.pids)
		return b.String()
	})
	// The load is none: how busy the real machine is must not reach a program
	// that adapts to it.
	fixed(proc, "loadavg", "0.00 0.00 0.00 1/64 1000\n")
	fixed(proc, "version", "Linux version 6.1.0 (dst) #1 SMP\n")
	fixed(proc, "filesystems", "nodev\tproc\nnodev\ttmpfs\n\text4\n")
	fixed(proc, "swaps", "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n")
	proc.PresetGenerated("meminfo", meminfo)
	proc.PresetGenerated("cpuinfo", cpuinfo)
}

// meminfo is /proc/meminfo. Libraries that size caches read MemTotal and MemAvailable.
func meminfo() []byte {
	var mem strings.Builder
	for _, m := range []struct {
		name string
		kb   int
	}{
		{"MemTotal", totalMemory >> 10}, {"MemFree", (freeMemory - resident) >> 10}, {"MemAvailable", freeMemory >> 10}, {"Buffers", 0}, {"Cached", resident >> 10},
		{"SwapCached", 0}, {"Active", resident >> 10}, {"Inactive", 0}, {"SwapTotal", 0}, {"SwapFree", 0}, {"Dirty", 0}, {"Writeback", 0},
		{"AnonPages", resident >> 10}, {"Mapped", 0}, {"Shmem", 0}, {"Slab", 0}, {"SReclaimable", 0}, {"SUnreclaim", 0}, {"KernelStack", 0},
		{"PageTables", 0}, {"CommitLimit", totalMemory >> 11}, {"Committed_AS", resident >> 10},
	} {
		fmt.Fprintf(&mem, "%-16s%8d kB\n", m.name+":", m.kb)
	}
	return []byte(mem.String())
}

// cpuinfo is /proc/cpuinfo.
func cpuinfo() []byte {
	var cpus strings.Builder
	for i := range processors {
		fmt.Fprintf(&cpus, "processor\t: %d\nvendor_id\t: simulated\nmodel name\t: simulated\ncpu MHz\t\t: 2000.000\nphysical id\t: 0\nsiblings\t: %d\ncore id\t\t: %d\ncpu cores\t: %d\nflags\t\t: fpu\n\n", i, processors, i, processors)
	}
	return []byte(cpus.String())
}

// hundredths renders nanoseconds as seconds with two decimals.
func hundredths(ns int64) string { return fmt.Sprintf("%d.%02d", ns/1e9, ns/1e7%100) }

// installProcess adds the files about a process. Get returns it at the time
// when a file is opened, since for /proc/self that depends on who asks.
func (k *Kernel) installProcess(dir *simfs.Inode, get func() *Process) {
	file := func(name string, gen func(p *Process) string) {
		dir.PresetGenerated(name, func() []byte { return about(get(), gen) })
	}
	file("cmdline", func(p *Process) string { return strings.Join(p.args, "\x00") + "\x00" })
	file("comm", func(p *Process) string { return p.comm() + "\n" })
	file("environ", func(p *Process) string {
		var b strings.Builder
		for _, key := range sortedKeys(p.env) {
			b.WriteString(key + "=" + p.env[key] + "\x00")
		}
		return b.String()
	})
	file("stat", (*Process).stat)
	file("statm", func(p *Process) string {
		return fmt.Sprintf("%d %d 0 0 0 %d 0\n", resident>>12*4, resident>>12, resident>>12)
	})
	file("status", (*Process).procStatus)
	file("limits", (*Process).limits)
	// Bytes read and written are not counted.
	file("io", func(p *Process) string {
		return "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\ncancelled_write_bytes: 0\n"
	})
	file("maps", (*Process).procMaps)
	for _, f := range procFixed {
		fixed(dir, f[0], f[1])
	}
	file("mounts", (*Process).procMounts)
	file("mountinfo", (*Process).procMountinfo)
	installFDs(dir, get)
	// A process that is gone has no links to follow.
	link := func(name string, target func(p *Process) string) {
		dir.PresetSymlink(name, func() string {
			if p := get(); p != nil {
				return target(p)
			}
			return "/"
		})
	}
	link("exe", (*Process).executable)
	link("cwd", func(p *Process) string { return p.cwd.Where() })
	link("root", func(p *Process) string { return "/" })
}

// procFixed are files that are the same for every process.
var procFixed = [][2]string{
	{"cgroup", "0::/\n"},
	{"oom_score", "0\n"},
	{"oom_score_adj", "0\n"},
}

// comm is the process's name: the first 15 characters of its program's, as
// TASK_COMM_LEN has it.
func (p *Process) comm() string {
	name := base(p.executable())
	return name[:min(len(name), 15)]
}

// ppid is the pid of the parent, or 1 for a process that has none: the init
// that adopts orphans.
func (p *Process) ppid() int {
	if p.parent != nil {
		return p.parent.pid
	}
	if p.pid == initPID {
		return 0
	}
	return initPID
}

// state is R while the process runs, T while it is stopped, and Z when it is a
// zombie.
func (p *Process) state() string {
	switch {
	case p.dead:
		return "Z"
	case p.sp.Paused():
		return "T"
	}
	return "R"
}

// stat is /proc/pid/stat, of 52 fields. Those that are not zero: pid, name,
// state, parent, group, session, flags, user time, priority, threads, start
// time, memory and its limit, signal sent to the parent.
func (p *Process) stat() string {
	cpu, _ := p.clock(clockProcessCPU)
	started := (p.started - sched.Epoch + uptime) / tick
	return fmt.Sprintf("%d (%s) %s %d %d %d 0 -1 4194304 0 0 0 0 %d 0 0 0 20 0 %d 0 %d %d %d 18446744073709551615 0 0 0 0 0 0 0 0 0 0 0 0 17 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n",
		p.pid, p.comm(), p.state(), p.ppid(), p.pgid, p.pgid, cpu/tick, processors, started, resident*4, resident>>12)
}

// procStatus is /proc/pid/status.
func (p *Process) procStatus() string {
	var b strings.Builder
	line := func(name, format string, args ...any) {
		fmt.Fprintf(&b, "%s:\t%s\n", name, fmt.Sprintf(format, args...))
	}
	states := map[string]string{"R": "R (running)", "T": "T (stopped)", "Z": "Z (zombie)"}
	u, g := &p.creds.uid, &p.creds.gid
	line("Name", "%s", p.comm())
	line("Umask", "%04o", p.umask)
	line("State", "%s", states[p.state()])
	line("Tgid", "%d", p.pid)
	line("Ngid", "0")
	line("Pid", "%d", p.pid)
	line("PPid", "%d", p.ppid())
	line("TracerPid", "0")
	line("Uid", "%d\t%d\t%d\t%d", u[0], u[1], u[2], u[1])
	line("Gid", "%d\t%d\t%d\t%d", g[0], g[1], g[2], g[1])
	line("FDSize", "%d", max(64, len(p.high)))
	line("Groups", "%s", strings.Trim(fmt.Sprint(p.creds.groups), "[]"))
	for _, m := range []struct {
		name  string
		bytes int
	}{{"VmPeak", 4 * resident}, {"VmSize", 4 * resident}, {"VmLck", 0}, {"VmHWM", resident}, {"VmRSS", resident}, {"RssAnon", resident}, {"VmData", resident}, {"VmSwap", 0}} {
		line(m.name, "%8d kB", m.bytes>>10)
	}
	line("Threads", "%d", processors)
	line("SigIgn", "%016x", p.signals.ignored>>1)
	line("SigCgt", "%016x", uint64(0xfffffffe7fc1feff)) // all that the Go runtime catches
	permitted, effective := p.creds.caps()
	line("CapPrm", "%016x", permitted)
	line("CapEff", "%016x", effective)
	line("CapBnd", "%016x", uint64(allCaps))
	line("Seccomp", "0")
	line("Cpus_allowed", "%x", 1<<processors-1)
	line("Cpus_allowed_list", "0-%d", processors-1)
	line("voluntary_ctxt_switches", "0")
	line("nonvoluntary_ctxt_switches", "0")
	return b.String()
}

// limits is /proc/pid/limits, in the order of the resource numbers.
func (p *Process) limits() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%-25s %-20s %-20s %-10s\n", "Limit", "Soft Limit", "Hard Limit", "Units")
	for i, l := range []struct{ name, unit string }{
		{"cpu time", "seconds"}, {"file size", "bytes"}, {"data size", "bytes"}, {"stack size", "bytes"}, {"core file size", "bytes"},
		{"resident set", "bytes"}, {"processes", "processes"}, {"open files", "files"}, {"locked memory", "bytes"}, {"address space", "bytes"},
		{"file locks", "locks"}, {"pending signals", "signals"}, {"msgqueue size", "bytes"}, {"nice priority", ""}, {"realtime priority", ""},
		{"realtime timeout", "us"},
	} {
		text := func(n uint64) string {
			if n == ^uint64(0) {
				return "unlimited"
			}
			return strconv.FormatUint(n, 10)
		}
		r := p.limit(i)
		fmt.Fprintf(&b, "%-25s %-20s %-20s %-10s\n", "Max "+l.name, text(r.cur), text(r.max), l.unit)
	}
	return b.String()
}

// procMaps is /proc/pid/maps. For Go code it is empty: the addresses of the test binary would differ
// from run to run. For a guest it has the stack, which pthread_getattr_np(3) looks up there.
func (p *Process) procMaps() string {
	if p.guest == nil {
		return ""
	}
	start, end := p.guest.Stack()
	return fmt.Sprintf("%-73s[stack]\n", fmt.Sprintf("%x-%x rw-p 00000000 00:00 0", start, end))
}

// installFDs adds /proc/pid/fd: a link for each descriptor. To open a link of a
// file of the disk opens that file, even if it was renamed or removed
// (proc(5)); others are reopened by [Process.reopened].
func installFDs(self *simfs.Inode, get func() *Process) {
	var dir *simfs.Inode
	self.PresetListed("fd", func() []string {
		p := get()
		if p == nil {
			return nil
		}
		var names []string
		for i := range p.std {
			if p.std[i].f != nil {
				names = append(names, itoa(i))
			}
		}
		for i := range p.high {
			if p.high[i].f != nil {
				names = append(names, itoa(int(p.base)+i))
			}
		}
		sort.Strings(names)
		return names
	}, func(name string) *simfs.Inode {
		p := get()
		fd, err := strconv.Atoi(name)
		if p == nil || err != nil || fd < 0 || itoa(fd) != name {
			return nil
		}
		f := p.lookup(uintptr(fd))
		if f == nil {
			return nil
		}
		if dir == nil {
			dir = self.Entry("fd")
		}
		if f.node != nil {
			return dir.MagicLink(name, f.node.Where(), f.node)
		}
		return dir.MagicLink(name, f.name(), nil)
	})
}
