//go:build linux && (amd64 || arm64)

package kernel

import "github.com/dstkit/dst/simfs"

// guestFiles make the files that installed programs expect. A machine has them unless its disk has
// a file of that name.
var guestFiles = [...]struct {
	dir, name string
	create    func(dir *simfs.Inode) *simfs.Inode
	private   bool // only guests see it
}{
	{"/", "sys", makeSys, false},
	{"/var", "run", linkToRun("run"), false},
	{"/var", "lock", linkToRun("lock"), false},
	{"/run", "lock", linkToRun("lock"), false},
	{"/etc", "localtime", makeLocaltime, true}, // it would rename the time zone of Go code
}

// Fallback returns a file of the system that is made when a lookup needs it, or nil. Such files do
// not change the inode numbers of the others, on which saved failures depend.
func (m *Machine) Fallback(dir *simfs.Inode, name string) *simfs.Inode {
	switch {
	case name == "self" && dir.Where() == "/proc":
		return m.procSelf(dir)
	case name == "shm" && dir.Where() == "/dev":
		m.mountShm()
		return dir.Entry(name)
	}
	return m.guestFile(dir, name)
}

func (m *Machine) mountShm() {
	m.hasShm = true
	m.fs.MountMemory()
}

// guestFile returns one of guestFiles, or nil.
func (m *Machine) guestFile(dir *simfs.Inode, name string) *simfs.Inode {
	for i, f := range &guestFiles {
		if f.name != name || f.dir != dir.Where() || f.private && !m.calledByGuest() {
			continue
		}
		if m.guestFiles[i] == nil {
			m.guestFiles[i] = f.create(dir)
		}
		return m.guestFiles[i]
	}
	return nil
}

func (m *Machine) calledByGuest() bool {
	p := m.caller()
	return p != nil && p.guest != nil
}

// serviceUsers are named in the packaged configurations of servers. For guests, each is another name
// of nobody, so that a server can switch to it.
var serviceUsers = [...]string{
	"nogroup", "daemon", "www-data", "nginx", "haproxy", "postgres", "pgbouncer", "mysql", "redis", "valkey",
	"memcache", "memcached", "mosquitto", "mongodb", "etcd",
}

// accounts returns the content of /etc/passwd or /etc/group, given what follows root's and nobody's names.
func (m *Machine) accounts(root, nobody string) []byte {
	text := "root" + root + "\nnobody" + nobody + "\n"
	if m.calledByGuest() {
		for _, name := range &serviceUsers {
			text += name + nobody + "\n"
		}
	}
	return []byte(text)
}

// linkToRun returns a function that makes a link to /run, which is on the disk and so can hold files.
func linkToRun(name string) func(dir *simfs.Inode) *simfs.Inode {
	return func(dir *simfs.Inode) *simfs.Inode {
		links := dir.Hidden("links")
		links.PresetSymlink(name, func() string { return "/run" })
		return links.Entry(name)
	}
}

// makeSys makes the part of /sys from which programs count the cores.
func makeSys(root *simfs.Inode) *simfs.Inode {
	sys := root.Hidden("sys")
	cpus := sys.PresetDir("devices", 0o555).PresetDir("system", 0o555).PresetDir("cpu", 0o555)
	all := "0-" + itoa(processors-1) + "\n"
	for _, name := range [...]string{"online", "possible", "present"} {
		fixed(cpus, name, all)
	}
	for i := range processors {
		topology := cpus.PresetDir("cpu"+itoa(i), 0o555).PresetDir("topology", 0o555)
		fixed(topology, "physical_package_id", "0\n")
		fixed(topology, "core_id", itoa(i)+"\n")
		fixed(topology, "core_siblings_list", all)
		fixed(topology, "thread_siblings_list", itoa(i)+"\n")
	}
	return sys
}

// makeLocaltime makes a link, from whose target programs take the zone's name. Its content is the
// simulator's own, so that runs do not depend on the machine's time zone files.
func makeLocaltime(etc *simfs.Inode) *simfs.Inode {
	dir := etc.Hidden("zoneinfo")
	fixed(dir, "UTC", UTCFile())
	return etc.MagicLink("localtime", "/usr/share/zoneinfo/UTC", dir.Entry("UTC"))
}

// UTCFile returns the content of a time zone file for UTC.
func UTCFile() string {
	// Version 2 of tzfile(5) has two blocks. Each has one time type, and 4 bytes of names.
	block := string(append([]byte("TZif2"), []byte{34: 1, 38: 4, 45: 'U', 'T', 'C', 0}...))
	return block + block + "\nUTC0\n"
}
