//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net/netip"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// install puts the files that the system itself makes on the machine's disk.
// They are made when they are opened, and describe the process that runs then.
//
// Programs read them to find their limits, users and name servers, and the
// standard library's resolver does as well. So name resolution works here
// without any special case in it.
func (m *Machine) install() {
	fs := m.fs
	fs.Preset("etc", func(etc *simfs.Inode) { m.installEtc(etc) })
	fs.Preset("proc", func(proc *simfs.Inode) { m.installProc(proc) })
	fs.Preset("dev", func(dev *simfs.Inode) {
		dev.PresetSymlink("fd", func() string { return "/proc/self/fd" })
		for i, name := range []string{"stdin", "stdout", "stderr"} {
			dev.PresetSymlink(name, func() string { return "/proc/self/fd/" + itoa(i) })
		}
	})
	for _, prog := range m.k.programs {
		prog.install(fs)
	}
}

const somaxconnFile = "4096\n"

// fixed adds a file whose content never changes.
func fixed(dir *simfs.Inode, name, content string) {
	dir.PresetGenerated(name, func() []byte { return []byte(content) })
}

// installEtc makes /etc. Those that administrators edit on a real machine are
// defaults, which a test may replace; the others are what a small container
// has.
func (m *Machine) installEtc(etc *simfs.Inode) {
	k, net, host := m.k, m.k.net, m.Name()
	etc.PresetDefault("hosts", func() []byte { return net.EtcHosts(host) })
	etc.PresetDefault("hostname", func() []byte { return net.EtcHostname(host) })
	etc.PresetDefault("resolv.conf", func() []byte { return net.EtcResolvConf(host) })
	etc.PresetDefault("nsswitch.conf", func() []byte { return net.EtcNsswitchConf(host) })
	etc.PresetDefault("passwd", func() []byte { return m.accounts(":x:0:0:root:/root:/bin/sh", ":x:65534:65534:nobody:/:/bin/false") })
	etc.PresetDefault("group", func() []byte { return m.accounts(":x:0:", ":x:65534:") })
	fixed(etc, "os-release", "ID=linux\nNAME=Linux\nPRETTY_NAME=\"Linux\"\n")
	etc.PresetGenerated("machine-id", func() []byte { return []byte(machineID(k.w.Seed(), host) + "\n") })
}

// installProc makes /proc: proc(5), as far as Go programs and the libraries
// that they use are known to look. The numbers below /proc/sys are the limits
// that this kernel has, or else the defaults of Linux.
func (m *Machine) installProc(proc *simfs.Inode) {
	k, name := m.k, m.Name()
	top := func(dir *simfs.Inode, file string, gen func(p *Process) string) {
		dir.PresetGenerated(file, func() []byte { return about(m.first, gen) })
	}
	sys := proc.PresetDir("sys", 0o555)
	kernel := sys.PresetDir("kernel", 0o555)
	kernel.PresetGenerated("hostname", func() []byte {
		if p := m.first; p != nil {
			return []byte(p.Hostname() + "\n")
		}
		return []byte(name + "\n")
	})
	fixed(kernel, "osrelease", "6.1.0\n")
	fixed(kernel, "ostype", "Linux\n")
	fixed(kernel, "version", "#1 SMP\n")
	fixed(kernel, "pid_max", "4194304\n")
	fixed(kernel, "threads-max", "63704\n")
	rnd := kernel.PresetDir("random", 0o555)
	rnd.PresetGenerated("boot_id", func() []byte { return []byte(m.bootID() + "\n") })
	random := k.w.HostStream("rand", name)
	rnd.PresetGenerated("uuid", func() []byte { return []byte(uuid(random) + "\n") })
	files := sys.PresetDir("fs", 0o555)
	fixed(files, "nr_open", itoa(fdRange)+"\n")
	fixed(files, "file-max", "9223372036854775807\n")
	fixed(files, "pipe-max-size", "1048576\n")
	notify := files.PresetDir("inotify", 0o555)
	fixed(notify, "max_queued_events", itoa(maxInotifyEvents)+"\n")
	fixed(notify, "max_user_instances", itoa(maxInotifyInstances)+"\n")
	fixed(notify, "max_user_watches", itoa(maxInotifyWatches)+"\n")
	vm := sys.PresetDir("vm", 0o555)
	fixed(vm, "overcommit_memory", "0\n")
	fixed(vm, "max_map_count", "65530\n")
	fixed(vm, "swappiness", "60\n")
	net := sys.PresetDir("net", 0o555)
	core := net.PresetDir("core", 0o555)
	fixed(core, "somaxconn", somaxconnFile)
	for _, limit := range []string{"rmem_max", "wmem_max", "rmem_default", "wmem_default"} {
		fixed(core, limit, "212992\n")
	}
	fixed(net.PresetDir("ipv4", 0o555), "ip_local_port_range", "32768\t60999\n")

	installMachine(proc, top)
	procNet := proc.PresetDir("net", 0o555)
	top(procNet, "igmp", (*Process).igmp)
	top(procNet, "igmp6", (*Process).igmp6)
	k.installProcess(proc.PresetDir("thread-self", 0o555), m.self)
	proc.PresetSymlink("mounts", func() string { return "self/mounts" })
	// The directories of processes are made when they are looked up: see procNames.
	proc.PresetFind(func(name string) *simfs.Inode {
		pid, err := strconv.Atoi(name)
		if err != nil || m.first == nil || itoa(pid) != name {
			return nil
		}
		for _, p := range m.first.targets(pid) {
			if pid > 0 && p.procDir == nil {
				p.procDir = proc.Hidden(name)
				k.installProcess(p.procDir, func() *Process { return p })
			}
			return p.procDir
		}
		return nil
	})
}

// self returns the process that reads /proc. The test itself reads it, too,
// when it looks at a host's disk: it sees the first process.
func (m *Machine) self() *Process { return cmp.Or(m.caller(), m.first) }

// procSelf returns the link /proc/self. Following it leads to the directory that all processes share,
// so that it takes no inode numbers.
func (m *Machine) procSelf(proc *simfs.Inode) *simfs.Inode {
	pid := firstPID
	if p := m.self(); p != nil {
		pid = p.pid
	}
	return proc.MagicLink("self", itoa(pid), proc.Entry("thread-self"))
}

// procNames returns the names in /proc that are not among its entries.
func (m *Machine) procNames() []string {
	names := []string{"self", itoa(initPID)}
	for _, p := range m.processes() {
		names = append(names, itoa(p.pid))
	}
	return names
}

// about makes the content of a file that describes a process, or nothing while
// the machine is down.
func about(p *Process, gen func(p *Process) string) []byte {
	if p == nil {
		return nil
	}
	return []byte(gen(p))
}

// executable returns where /proc/self/exe leads. The path is made up from the name, and only
// a main package finds a file there: see [Machine.runs].
func (p *Process) executable() string {
	if p.opts.Executable != "" {
		return p.opts.Executable
	}
	return "/usr/local/bin/" + base(p.args[0])
}

// base returns the last element of a path.
func base(path string) string { return path[strings.LastIndexByte(path, '/')+1:] }

// sortedKeys returns the keys of a map in an order that does not differ from
// run to run.
func sortedKeys(m map[string]string) []string {
	keys := make([]string, 0, len(m))
	for key := range m {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	return keys
}

// machineID is the content of /etc/machine-id: 32 hexadecimal digits
// (machine-id(5)), which stay the same for a host in all boots.
func machineID(seed uint64, name string) string {
	var b [16]byte
	simfs.Fill(sched.NewStream(seed, "machine-id", name), b[:])
	return hex.EncodeToString(b[:])
}

// uuid is a random UUID, of version 4 (RFC 9562, 5.4).
func uuid(s *sched.Stream) string {
	var b [16]byte
	simfs.Fill(s, b[:])
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[0:4], b[4:6], b[6:8], b[8:10], b[10:])
}

// A membership is a multicast group joined on an interface.
type membership struct {
	group   netip.Addr
	ifindex int
}

// A groupCount is a group joined on an interface, and by how many sockets.
type groupCount struct {
	membership
	users int
}

// groups lists the groups that the process's sockets have joined, in the order
// of their addresses. Those that every host is a member of are not among them.
func (p *Process) groups(v4 bool) []groupCount {
	counts := map[membership]int{}
	for i := range p.high {
		f := p.high[i].f
		if f == nil || f.kind != kindUDP {
			continue
		}
		f.sock.udp.Groups(func(group netip.Addr, ifindex int) {
			if group.Is4() == v4 {
				counts[membership{group, ifindex}]++
			}
		})
	}
	var all []groupCount
	for m, n := range counts {
		all = append(all, groupCount{m, n})
	}
	slices.SortFunc(all, func(a, b groupCount) int {
		return cmp.Or(a.group.Compare(b.group), cmp.Compare(a.ifindex, b.ifindex))
	})
	return all
}

// igmp is /proc/net/igmp, which package net reads in
// [net.Interface.MulticastAddrs]. Addresses are in the byte order of the
// machine; every interface is in 224.0.0.1, the group of all hosts (RFC 1112).
func (p *Process) igmp() string {
	var b strings.Builder
	b.WriteString("Idx\tDevice    : Count Querier\tGroup    Users Timer\tReporter\n")
	all := p.groups(true)
	for _, ifi := range p.stack.Interfaces() {
		// The count of groups comes before the groups, so they are collected
		// first.
		var lines []string
		add := func(a [4]byte, users int) {
			lines = append(lines, fmt.Sprintf("\t\t\t\t%02X%02X%02X%02X %5d 0:00000000\t\t0\n", a[3], a[2], a[1], a[0], users))
		}
		for _, g := range all {
			if g.ifindex == ifi.Index {
				add(g.group.As4(), g.users)
			}
		}
		add([4]byte{224, 0, 0, 1}, 1)
		fmt.Fprintf(&b, "%d\t%-10s: %5d %7s\n", ifi.Index, ifi.Name, len(lines), "V3")
		for _, line := range lines {
			b.WriteString(line)
		}
	}
	return b.String()
}

// igmp6 is /proc/net/igmp6. Every interface is in the groups of all nodes,
// ff02::1 and ff01::1 (RFC 4291, 2.8).
func (p *Process) igmp6() string {
	var b strings.Builder
	all := p.groups(false)
	for _, ifi := range p.stack.Interfaces() {
		for _, g := range all {
			if g.ifindex == ifi.Index {
				fmt.Fprintf(&b, "%-4d %-15s %x %5d %08X %d\n", ifi.Index, ifi.Name, g.group.AsSlice(), g.users, 4, 0)
			}
		}
		for _, group := range []string{"ff020000000000000000000000000001", "ff010000000000000000000000000001"} {
			fmt.Fprintf(&b, "%-4d %-15s %s %5d %08X %d\n", ifi.Index, ifi.Name, group, 1, 12, 0)
		}
	}
	return b.String()
}
