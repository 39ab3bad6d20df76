package lab

import (
	"io/fs"
	"strconv"
	"strings"
	"time"
)

// A process is an entry of /proc.
type process struct {
	pid, parent int
	name        string
	cpu         time.Duration // including the children that it has waited for
}

// processes lists the processes of a proc file system.
func processes(proc fs.FS) (list []process) {
	entries, _ := fs.ReadDir(proc, ".") // a later sample makes up for a failed one
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			if p, ok := readProcess(proc, pid); ok {
				list = append(list, p)
			}
		}
	}
	return list
}

// readProcess parses proc_pid_stat(5). It reports false if the process has exited.
func readProcess(proc fs.FS, pid int) (process, bool) {
	const (
		ppid, utime, cstime = 1, 11, 14 // indexes of the fields after the name
		tick                = 10 * time.Millisecond
	)
	data, err := fs.ReadFile(proc, strconv.Itoa(pid)+"/stat")
	_, rest, _ := strings.Cut(string(data), "(")
	end := strings.LastIndexByte(rest, ')')
	fields := strings.Fields(rest[end+1:])
	if err != nil || end < 0 || len(fields) <= cstime {
		return process{}, false
	}
	p := process{pid: pid, name: rest[:end]}
	p.parent, _ = strconv.Atoi(fields[ppid])
	for _, field := range fields[utime : cstime+1] {
		ticks, _ := strconv.Atoi(field)
		p.cpu += time.Duration(ticks) * tick
	}
	return p, true
}

// A sample is the state of a process tree at one moment.
type sample struct {
	cpu      time.Duration // since the start
	building bool          // the go command is running
}

func sampleOf(tree []process) (s sample) {
	for _, p := range tree {
		s.cpu += p.cpu
		s.building = s.building || p.name == "go"
	}
	return s
}

// A meter adds up CPU time outside of builds. Sampling is needed because dst hunt builds and runs
// a test in one command. It misses the first seeds that run while other packages are being built.
type meter struct {
	used time.Duration
	last sample
}

func (m *meter) add(s sample) {
	// Reading /proc is not atomic, so a sample can miss a process that is being waited for.
	s.cpu = max(s.cpu, m.last.cpu)
	if !s.building && !m.last.building {
		m.used += s.cpu - m.last.cpu
	}
	m.last = s
}
