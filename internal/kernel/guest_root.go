//go:build linux && (amd64 || arm64)

package kernel

import "github.com/dstkit/dst/simfs"

// guestFiles make the files that C libraries expect, and Go's does not need. Only guests see them,
// and only where the disk has no file of that name.
var guestFiles = [...]struct {
	dir, name string
	create    func(dir *simfs.Inode) *simfs.Inode
}{
	{"/", "sys", makeSys},
	{"/etc", "localtime", makeLocaltime},
}

// guestFile returns one of guestFiles, or nil.
func (m *Machine) guestFile(dir *simfs.Inode, name string) *simfs.Inode {
	if p := m.caller(); p == nil || p.guest == nil {
		return nil
	}
	for i, f := range &guestFiles {
		if f.name != name || f.dir != dir.Where() {
			continue
		}
		if m.guestFiles[i] == nil {
			m.guestFiles[i] = f.create(dir)
		}
		return m.guestFiles[i]
	}
	return nil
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
	// Version 2 of tzfile(5) has two blocks. Each has one time type, and 4 bytes of names.
	block := string(append([]byte("TZif2"), []byte{34: 1, 38: 4, 45: 'U', 'T', 'C', 0}...))
	dir := etc.Hidden("zoneinfo")
	fixed(dir, "UTC", block+block+"\nUTC0\n")
	return etc.MagicLink("localtime", "/usr/share/zoneinfo/UTC", dir.Entry("UTC"))
}
