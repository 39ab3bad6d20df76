//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/kernel/filecall"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// A payload is a copy of the start of a message. It implements [point.Payload].
type payload struct{ data []byte }

func (b *payload) Peek(limit int) []byte { return b.data[:min(limit, len(b.data))] }

// copyPayload adds b, which may be the program's memory, to the message of k.call.
func (k *Kernel) copyPayload(b []byte) {
	have := len(k.payload.data)
	k.payload.data = k.buffers.message[:min(have+len(b), len(k.buffers.message))]
	sched.CopyIn(k.payload.data[have:], unsafe.Pointer(unsafe.SliceData(b)))
	k.call.Size += len(b)
}

// newCall resets k.call.
func (k *Kernel) newCall(op point.Op) *point.Call {
	k.call, k.payload.data = point.Call{Op: op, Payload: &k.payload}, nil
	return &k.call
}

// pointOf decodes c for [Kernel.AtPoint], without side effects. It returns nil if c is no fault point.
func (p *Process) pointOf(c *Call) *point.Call {
	trap := c.Trap & trapMask
	spec := specOf(trap)
	receives := trap == syscall.SYS_RECVFROM || trap == syscall.SYS_RECVMSG || trap == syscall.SYS_RECVMMSG
	if spec.op == 0 && !receives && trap != syscall.SYS_CONNECT && !spec.has(sendsBytes|sendsMessages) || p.answered != nil || p.dead {
		return nil
	}
	op := fileOps[spec.op]
	if spec.args[0] != aFD || spec.args[1] == aPath || spec.args[1] == aName || spec.op == filecall.Link {
		return p.pathPoint(c, spec, op)
	}
	fd := c.Arg[0]
	if trap == sysCOPYFILERANGE {
		fd = c.Arg[2]
	}
	switch f := p.lookup(fd); {
	case f == nil:
	case f.kind == kindDisk && op != 0:
		if n := f.node; (n.Kind() == simfs.Regular || n.IsDir() && op == point.Sync) && n.External() == nil && !n.InMemory() {
			call := p.k.newCall(op)
			call.File = n
			call.Straddles = p.firstNewBlock(f, c) != 0
			call.Fits = !p.needsSpace(f, c, op)
			call.FillsPage = op == point.Sync && n.FillsPage()
			return call
		}
	case f.kind != kindStream && f.kind != kindUDP && (f.kind != kindUnix || f.unix.conn == nil):
	case trap == syscall.SYS_CONNECT:
		if f.kind == kindStream {
			return p.k.newCall(point.Connect)
		}
	case spec.has(sendsBytes | sendsMessages):
		return p.sendPoint(c, spec, f)
	case receives || op == point.Read:
		return p.socketPoint(point.Receive, f)
	}
	return nil
}

// fileOps maps the operations on files to those of points. An open depends on its flags.
var fileOps = [filecall.Lock + 1]point.Op{
	filecall.Create: point.Create, filecall.Mkdir: point.Create, filecall.Link: point.Create,
	filecall.Truncate: point.Truncate, filecall.Read: point.Read, filecall.Write: point.Write,
	filecall.Sync: point.Sync, filecall.Rename: point.Rename, filecall.Remove: point.Remove,
}

// pathPoint is pointOf for the calls that do not use a file's descriptor.
func (p *Process) pathPoint(c *Call, spec *callSpec, op point.Op) *point.Call {
	if spec.op == filecall.Open {
		for i, kind := range spec.args {
			if kind == aOpenFlags && c.Arg[i]&(syscall.O_CREAT|syscall.O_TRUNC) == 0 {
				return nil
			}
		}
	} else if op&point.Changes == 0 {
		return nil
	}
	var a access
	if op != point.Sync {
		a = p.decodeFiles(c, spec.op, spec.args)
		a.decodeDetails(c, spec.args)
		p.locate(&a)
	} else if synced := p.accesses(c); len(synced) > 0 { // sync and msync
		a = synced[0]
	}
	switch {
	case a.To != "":
		a.Path = a.To
	case spec.op != filecall.Open:
		if exists := a.node != nil; exists == (op == point.Create) { // it fails, as a repeated mkdir does
			return nil
		}
	case a.node == nil && a.flags&syscall.O_CREAT != 0:
		op = point.Create
	case a.node != nil && a.node.Kind() == simfs.Regular && a.flags&syscall.O_TRUNC != 0:
		op = point.Truncate
	}
	if op == 0 || !onDisk(a.Path) {
		return nil
	}
	call := p.k.newCall(op)
	call.Path = a.Path
	call.Fits = op != point.Sync && !p.addsEntry(&a, op)
	return call
}

// socketPoint returns a call on a socket, or nil if a stream leads to no other host yet.
func (p *Process) socketPoint(op point.Op, f *file) *point.Call {
	call, s := p.k.newCall(op), f.sock
	if f.kind == kindUnix {
		f.unix.unixPoint(call)
		return call
	} else if s.tcp == nil {
		if op == point.Send { // otherwise see noteDatagram
			call.Local, call.Remote = s.udp.LocalAddr(), s.udp.RemoteAddr()
		}
		return call
	}
	var read int64
	if call.Connection, call.Client, call.Position, read = s.tcp.End(); call.Position == 0 {
		return nil
	}
	if op == point.Receive {
		call.Position = read
	}
	return call
}

// sendPoint is pointOf for the calls that send. Of several messages, it describes the first.
// Bad arguments are for the call itself to report.
func (p *Process) sendPoint(c *Call, spec *callSpec, f *file) *point.Call {
	call := p.socketPoint(point.Send, f)
	if call == nil {
		return nil
	}
	var m syscall.Msghdr
	switch trap := c.Trap & trapMask; {
	case trap == syscall.SYS_SENDFILE:
		call.Size = int(min(c.Arg[3], maxRW))
	case spec.args[1] == aBuf:
		b, _ := buffer(c.Ptr[1], c.Arg[2])
		p.k.copyPayload(b)
		if trap == syscall.SYS_SENDTO && c.Ptr[4] != nil {
			m.Name, m.Namelen = (*byte)(c.Ptr[4]), uint32(c.Arg[5])
		}
	case spec.args[1] == aIovec:
		m.Iov, m.Iovlen = (*syscall.Iovec)(c.Ptr[1]), uint64(c.Arg[2])
	case trap == syscall.SYS_SENDMSG || trap == sysSENDMMSG:
		_ = get(&m, c.Ptr[1])
	}
	for i := 0; i < int(min(m.Iovlen, maxIovecs)) && !badAddress(unsafe.Pointer(m.Iov)); i++ {
		b, _ := iovec(unsafe.Pointer(m.Iov), i)
		p.k.copyPayload(b)
	}
	if m.Name != nil && f.kind == kindUDP {
		a, _ := getSockaddr(unsafe.Pointer(m.Name), uintptr(m.Namelen))
		call.Remote = a.addr
	}
	if call.Size == 0 {
		return nil
	}
	return call
}

// noteDatagram completes the point of a call that has received d on u.
func (k *Kernel) noteDatagram(u *simnet.UDP, d *simnet.Datagram) {
	if k.call.Op == point.Receive && k.call.Size == 0 {
		k.call.Local, k.call.Remote = u.LocalAddr(), d.From
		k.copyPayload(d.Payload)
	}
}

// noteSent passes bytes that a stream has accepted to [Kernel.Sent].
func (p *Process) noteSent(f *file, b []byte) {
	call := p.socketPoint(point.Send, f)
	if f.sock.forgotten = call == nil; call != nil {
		p.k.copyPayload(b)
		f.sock.forgotten = !p.k.Sent(call)
	}
}

// completed adds its result to a call, and reports whether to report the call again.
func (p *Process) completed(c *Call, call *point.Call, result uintptr, errno syscall.Errno) bool {
	call.After = true
	switch trap := c.Trap & trapMask; {
	case call.Op == point.Connect && (errno == 0 || errno == syscall.EINPROGRESS):
		call.Connection, call.Client, _, _ = p.lookup(c.Arg[0]).sock.tcp.End()
		return call.Connection != nil
	case errno != 0:
		call.Err = errno
		return errno == syscall.EIO || errno == syscall.ENOSPC
	case call.Op == point.Read:
		return false
	case call.Op == point.Receive && call.Connection == nil:
		return call.Size > 0
	case trap == syscall.SYS_RECVFROM && c.Arg[3]&syscall.MSG_PEEK != 0, trap == syscall.SYS_RECVMSG && c.Arg[2]&syscall.MSG_PEEK != 0:
		return false
	case call.Op == point.Receive:
		call.Size = int(result)
		return result > 0
	}
	return true
}

// overrule returns the result of a call that a verdict keeps from being served.
func (p *Process) overrule(c *Call, call *point.Call, v *point.Verdict) (uintptr, syscall.Errno) {
	switch {
	case v.Send != nil:
		var errno syscall.Errno
		if f := p.lookup(c.Arg[0]); f.kind == kindUnix {
			_, errno = p.sendUnix(c, f.unix, v.Send, syscall.MSG_DONTWAIT, nil, 0)
		} else {
			_, errno = f.sock.tcp.Send(v.Send, false)
		}
		if errno != 0 {
			return ^uintptr(0), errno
		}
		return uintptr(call.Size), 0
	case v.Drop && c.Trap == sysSENDMMSG:
		return 1, 0
	case v.Drop:
		return uintptr(call.Size), 0
	case call.Op == point.Sync && call.File != nil:
		call.File.FailSync()
		p.lookup(c.Arg[0]).errSeq = call.File.ErrSeq()
	}
	return ^uintptr(0), v.Err
}

// A suspension is the state of a call that waits for a [point.Hold].
type suspension struct {
	point.Verdict // its Hold is nil if the call waits for anything else
	served        bool
	result        uintptr
	errno         syscall.Errno
}

// suspend makes a call wait until a hold is released.
func (p *Process) suspend(c *Call, s suspension) *WaitPoint {
	_ = p.waitFor(c, nil, 0)
	wp := p.block
	p.block, wp.disk, wp.suspension = nil, true, s
	wp.reason += " at a fault point"
	s.Hold.Wake = func() {
		if wp.Hold == s.Hold && !p.dead {
			wake(&wp.waiter)
		}
	}
	return wp
}

// proceed ends the suspension of a call that is made again. It returns that suspension, or nil.
func (p *Process) proceed(c *Call) (s *suspension) {
	if i := int(c.Trap>>16) - 1; i >= 0 && i < len(p.points) && p.points[i].Hold != nil && p.points[i].trap == c.Trap&trapMask {
		s, c.Trap = new(p.points[i].suspension), c.Trap&trapMask
		p.points[i].leave()
	}
	return s
}
