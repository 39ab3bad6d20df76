//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/kernel/filecall"
)

// socketCall decodes c for [Kernel.ObserveSocket], before it is served. It returns nil for the calls
// that are not reported.
func (p *Process) socketCall(c *Call) *point.SocketCall {
	trap := c.Trap & trapMask
	spec := specOf(trap)
	if spec.args[0] != aFD || p.answered != nil || p.dead {
		return nil
	}
	f := p.lookup(c.Arg[0])
	if f == nil || f.kind != kindStream && f.kind != kindUDP {
		return nil
	}
	s := &point.SocketCall{UDP: f.kind == kindUDP}
	if s.Local, s.Remote = f.sock.addrs(); !s.UDP {
		s.Connection, s.Client, _, _ = f.sock.tcp.End()
	}
	address := func(i int) {
		if a, errno := getSockaddr(c.Ptr[i], c.Arg[i+1]); errno == 0 && a.addr.IsValid() {
			s.Remote = a.addr
		}
	}
	switch {
	case trap == syscall.SYS_CONNECT && !s.UDP:
		s.Op = point.Connect
		address(1)
		f.sock.dialed = s.Remote
	case trap == syscall.SYS_GETSOCKOPT && c.Arg[1] == syscall.SOL_SOCKET && c.Arg[2] == syscall.SO_ERROR && !s.UDP:
		s.Op, s.Remote = point.Connect, f.sock.dialed
	case trap == syscall.SYS_LISTEN, trap == syscall.SYS_BIND && s.UDP:
		s.Listens = true
	case spec.has(sendsBytes | sendsMessages):
		if s.Op = point.Send; trap == syscall.SYS_SENDTO && c.Ptr[4] != nil {
			address(4)
		}
	case spec.op == filecall.Read, trap == syscall.SYS_RECVFROM, trap == syscall.SYS_RECVMSG, trap == syscall.SYS_RECVMMSG:
		s.Op = point.Receive
	default:
		return nil
	}
	return s
}

// reportSocket adds the result to a call of socketCall, and reports it.
func (p *Process) reportSocket(c *Call, s *point.SocketCall, errno syscall.Errno, blocks bool) {
	var pending int32
	switch {
	case p.dead:
		return
	case blocks, errno == syscall.EAGAIN, errno == syscall.EINPROGRESS:
		s.Blocks = true
	case errno != 0:
		s.Err = errno
	case s.Listens:
		s.Local, _ = p.lookup(c.Arg[0]).sock.addrs()
	case c.Trap&trapMask == syscall.SYS_GETSOCKOPT && get(&pending, c.Ptr[3]) == 0:
		s.Err = syscall.Errno(pending) //nolint:gosec // the kernel has stored an errno there
	}
	p.k.ObserveSocket(p.m.sm, s)
}
