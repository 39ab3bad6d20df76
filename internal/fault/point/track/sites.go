package track

import (
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// Limits on the names of one host. Beyond them, names become more general.
const (
	maxSites  = 400  // after these, a new name is just "*"
	maxCached = 4096 // names and files whose sites are remembered
)

// A host holds the sites of one machine.
type host struct {
	machine *sched.Machine
	name    string
	boot    int
	last    *Site // that the current boot has visited, or nil

	sites    map[point.Name]*Site
	siblings map[point.Name]int // the number of sites that each generalization covers
	cache    map[string]*Site   // by Tracker.key
	files    map[*simfs.Inode]*file
	lines    []hostLine // by their IDs
	file     *file      // the latest of those, or nil

	datagrams [32]struct { // by a hash of the label and the peer
		recent
		op   point.Op
		peer string
	}
}

// A file caches the sites of the calls on a descriptor.
type file struct {
	node  *simfs.Inode
	path  string
	sites [point.Sync + 1]*Site // by operation
}

func (t *Tracker) host(m *sched.Machine) *host {
	if id := int(m.ID()); id < len(t.hosts) && t.hosts[id] != nil && t.hosts[id].boot == m.Boots() {
		return t.hosts[id]
	}
	return t.booted(m)
}

// booted returns the host of a machine that makes the first call of a boot.
func (t *Tracker) booted(m *sched.Machine) *host {
	if n := int(m.ID()) + 1 - len(t.hosts); n > 0 {
		t.hosts = append(t.hosts, make([]*host, n)...)
	}
	h := t.hosts[m.ID()]
	if h == nil {
		h = &host{
			machine: m, name: m.Name(), sites: map[point.Name]*Site{}, siblings: map[point.Name]int{},
			cache: map[string]*Site{}, files: map[*simfs.Inode]*file{},
		}
		t.hosts[m.ID()] = h
	}
	h.boot, h.last = m.Boots(), nil
	h.forgetFiles() // a power loss may have changed their names
	return h
}

func (h *host) forgetFiles() {
	h.file = nil
	clear(h.files)
}

// file finds the visit of a call on a file.
func (t *Tracker) file(h *host, c *point.Call) {
	if c.File == nil {
		t.add(h, c, t.site(h, c.Op, protocol.Label{Text: c.Path}, ""), c.Path, "")
		return
	}
	f := h.file
	if f == nil || f.node != c.File {
		f = h.files[c.File]
	}
	if f == nil {
		if len(h.files) == maxCached {
			clear(h.files)
		}
		f = &file{node: c.File, path: c.File.Name()}
		h.files[c.File] = f
	}
	if h.file = f; f.sites[c.Op] == nil {
		f.sites[c.Op] = t.site(h, c.Op, protocol.Label{Text: f.path}, "")
	}
	t.add(h, c, f.sites[c.Op], f.path, "")
}

// site returns the site for an operation on the file or message with a label.
func (t *Tracker) site(h *host, op point.Op, l protocol.Label, peer string) *Site {
	key := append(append(t.key[:0], byte(op), byte(op>>8)), l.Role...)
	peerAt := len(key)
	if t.isS3(peer) { // the 3 is not the number of a replica
		key = append(key, peer...)
	} else {
		key = point.AppendMask(key, peer)
	}
	key = append(key, ' ')
	subjectAt := len(key)
	switch {
	case l.Fixed:
		key = append(key, l.Text...)
	case t.isS3(h.name) || t.isS3(peer):
		key = point.AppendKeyMask(key, l.Text)
	default:
		key = point.AppendMask(key, l.Text)
	}
	if l.Continued {
		key = append(key, point.Continued...)
	}
	t.key = key
	s := h.cache[string(key)]
	if s == nil {
		k := string(key)
		if s = t.admit(h, point.Name{Host: h.name, Op: op, Role: l.Role, Subject: k[subjectAt:], Peer: k[peerAt : subjectAt-1]}, l.Fixed); len(h.cache) < maxCached {
			h.cache[k] = s
		}
	}
	return s
}

// admit returns the site for a name, or for a more general one if the host has too many.
func (t *Tracker) admit(h *host, name point.Name, fixed bool) *Site {
	if s := h.sites[name]; s != nil {
		return s
	}
	var parents []point.Name
	for subject := range point.Generalizations(name.Subject) {
		parent := name
		if parent.Subject = subject; fixed {
			break
		} else if h.siblings[parent] == point.MaxSiblings {
			return t.admit(h, parent, false)
		}
		parents = append(parents, parent)
	}
	if len(h.sites) >= maxSites && (name.Subject != "*" || name.Peer != "") {
		name.Subject, name.Peer = "*", ""
		return t.admit(h, name, false)
	}
	for _, parent := range parents {
		h.siblings[parent]++
	}
	s := &Site{Tally: point.Tally{Name: name, Fixed: fixed}, index: len(t.sites)}
	h.sites[name], t.sites = s, append(t.sites, s)
	return s
}
