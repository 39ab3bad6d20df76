//go:build linux && (amd64 || arm64)

package kernel

import (
	"github.com/dstkit/dst/internal/hook"
	"github.com/dstkit/dst/simnet"
)

// A Descriptor is an open file or socket.
type Descriptor struct {
	Origin     int                // the result of [Process.AtOpen], or 0 if that was not set
	Path       string             // of a file
	Connection *simnet.Connection // or nil
	Client     bool               // the process has dialed Connection
	Broken     bool               // Connection can carry no more data from the peer
}

func (f *file) listed() bool {
	return f.kind == kindDisk || f.kind == kindStream || f.kind == kindUDP || f.kind == kindUnix
}

// noteOpen calls [Process.AtOpen] for a file that gets its first descriptor.
func (p *Process) noteOpen(f *file) {
	if p.AtOpen != nil && f.refs == 0 && f.listed() {
		f.origin = p.AtOpen()
	}
}

// Descriptors lists the open files and sockets of the process. It is called in kernel context.
func (p *Process) Descriptors() (list []Descriptor) {
	for _, s := range p.high {
		if s.f == nil || !s.f.listed() {
			continue
		}
		d := Descriptor{Origin: s.f.origin}
		if s.f.kind == kindDisk {
			d.Path = s.f.path
		} else if s.f.kind == kindStream && s.f.sock.tcp != nil {
			d.Connection, d.Client, _, _ = hook.Of(p.k.net).Ends(s.f.sock.tcp)
			d.Broken = hook.Of(p.k.net).Broken(s.f.sock.tcp)
		}
		list = append(list, d)
	}
	return list
}
