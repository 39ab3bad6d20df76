package simfs

import "slices"

// given describes the files that the test has given a host, which outlast the loss of its disk.
type given struct {
	base  *Snapshot
	later []gift // since base
}

// A gift is a call by which the test has changed the disk.
type gift struct {
	method, path string
	repeat       func() error
}

// KeepGiven makes the present files the given ones.
func (d *Disk) KeepGiven() { d.given = &given{base: d.Snapshot()} }

// give notes a call of the test, in place of an earlier one that it overrides.
func (d *Disk) give(method, path string, repeat func() error) {
	g := d.given
	if g == nil {
		return
	}
	g.later = slices.DeleteFunc(g.later, func(old gift) bool { return old.path == path && old.method == method })
	g.later = append(g.later, gift{method, path, repeat})
}

// Replace leaves only the given files on a disk whose processes are gone.
func (d *Disk) Replace() {
	d.off = false
	g := d.given
	if g == nil { // nothing has run on the host
		return
	}
	d.given = nil
	d.Restore(g.base)
	for _, call := range g.later {
		_ = call.repeat() // it may concern a file of the program
	}
	d.given = g
}
