//go:build linux && (amd64 || arm64)

package kernel

import (
	"weak"

	"github.com/dstkit/dst/internal/kernel/descriptor"
	"github.com/dstkit/dst/sched"
)

var _ descriptor.Table = (*Process)(nil)

// WatchOpens implements [descriptor.Table].
func (p *Process) WatchOpens(origin func() []sched.Inspected) { p.atOpen = origin }

// LiftDescriptorLimit raises the limit on open descriptors as far as the table allows.
func (p *Process) LiftDescriptorLimit() { p.nofile = rlimit{fdRange, fdRange} }

// Wrapped is called with the field in which a new os.File or net.Conn holds its descriptor. A file
// that has had several such objects has no single owner, so it never counts as collected.
func (seamPoller) Wrapped(fd *int) {
	number := uintptr(*fd) //nolint:gosec // a negative number finds no file
	sched.EnterCall()
	defer sched.LeaveCall()
	p := current()
	if p == nil || p.atOpen == nil {
		return
	}
	if f := p.lookup(number); f != nil && f.origin != nil {
		if f.wrapper != (weak.Pointer[int]{}) {
			fd = &f.refs // lives as long as the file
		}
		f.wrapper = weak.Make(fd)
	}
}

func (f *file) listed() bool {
	return f.kind == kindDisk || f.kind == kindStream || f.kind == kindUDP || f.kind == kindUnix
}

// noteOpen records the origin of a file that gets its first descriptor.
func (p *Process) noteOpen(f *file) {
	if p.atOpen != nil && f.refs == 0 && f.listed() {
		f.origin = p.atOpen()
	}
}

// Descriptors lists the open files and sockets of the process. It is called in kernel context.
func (p *Process) Descriptors() (list []descriptor.Open) {
	for _, s := range p.high {
		if s.f == nil || !s.f.listed() {
			continue
		}
		d := descriptor.Open{Origin: s.f.origin}
		d.Collected = s.f.refs == 1 && s.f.wrapper != weak.Pointer[int]{} && s.f.wrapper.Value() == nil
		if s.f.kind == kindDisk {
			d.Path = s.f.path
		} else if s.f.kind == kindStream && s.f.sock.tcp != nil {
			d.Connection, d.Client, _, _ = s.f.sock.tcp.End()
			d.Broken = s.f.sock.tcp.Broken()
		} else if s.f.kind == kindUnix {
			d.Connection, d.Client = s.f.unix.conn, s.f.unix.client
		}
		for _, pd := range s.f.polls {
			for i := range pd.half {
				if w := &pd.half[i].waiter; w.Waiting() {
					d.Waiters = append(d.Waiters, w.Goroutine())
				}
			}
		}
		list = append(list, d)
	}
	return list
}
