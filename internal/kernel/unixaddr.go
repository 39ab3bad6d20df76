//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// A unixAddr is a struct sockaddr_un as the program gave it. Its length
// matters: a name may end with the structure instead of a zero byte.
type unixAddr struct {
	raw [maxSockaddr]byte
	n   int
}

// get copies the address from the program's memory.
func (a *unixAddr) get(ptr unsafe.Pointer, length uintptr) syscall.Errno {
	if length = uintptr(uint32(length)); length > maxSockaddr {
		return syscall.EINVAL
	}
	if a.n = int(length); length == 0 {
		return 0
	}
	if badAddress(ptr) {
		return syscall.EFAULT
	}
	sched.CopyIn(a.raw[:length], ptr)
	return 0
}

// family is the first field, in the byte order of the machine.
func (a *unixAddr) family() int { return int(a.raw[0]) | int(a.raw[1])<<8 }

// valid reports whether the address has a name.
func (a *unixAddr) valid() bool {
	return a.n > unixPathOff && a.n <= maxUnixAddr && a.family() == syscall.AF_UNIX
}

// name returns the address as getsockname reports it. An abstract name is all
// bytes up to the given length, zero bytes too; a path ends with its first zero
// byte ("Address format" in unix(7)).
func (a *unixAddr) name() string {
	b := a.raw[unixPathOff:a.n]
	if b[0] == 0 {
		return string(b)
	}
	return string(zeroEnded(b)) + "\x00"
}

// encodeUnix returns a name as a sockaddr_un.
func encodeUnix(raw *[maxSockaddr]byte, name string) []byte {
	raw[0] = syscall.AF_UNIX
	return raw[:unixPathOff+copy(raw[unixPathOff:], name)]
}

// sockname is getsockname and, with peer, getpeername.
func (u *unixSock) sockname(c *Call, peer bool) syscall.Errno {
	who := u
	if peer {
		if who = u.peer; who == nil {
			return syscall.ENOTCONN
		}
	}
	var raw [maxSockaddr]byte
	return putSockaddr(c.Ptr[1], c.Ptr[2], encodeUnix(&raw, who.addr))
}

// findUnix returns the socket that a name belongs to. A path whose server has
// gone is still there, and refuses connections.
func (p *Process) findUnix(kind int, name string) (*unixSock, syscall.Errno) {
	if name[0] == 0 {
		if u := p.abstract[abstractName{kind, name}]; u != nil {
			return u, 0
		}
		return nil, syscall.ECONNREFUSED
	}
	n, errno := p.fs.Lookup(p.cwd, displayName(name), true)
	if errno != 0 {
		return nil, errno
	}
	u, _ := n.Attached.(*unixSock)
	switch {
	case n.Kind() != simfs.Socket || u == nil:
		return nil, syscall.ECONNREFUSED
	case u.kind != kind:
		return nil, syscall.EPROTOTYPE
	}
	return u, 0
}

// bindUnix is bind(2): to a path, an abstract name, or with the family alone to
// a name that the kernel chooses.
func (p *Process) bindUnix(u *unixSock, ptr unsafe.Pointer, length uintptr) syscall.Errno {
	var a unixAddr
	if errno := a.get(ptr, length); errno != 0 {
		return errno
	}
	if a.n == unixPathOff && a.family() == syscall.AF_UNIX {
		u.autobind()
		return 0
	}
	if !a.valid() {
		return syscall.EINVAL
	}
	name := a.name()
	if name[0] == 0 {
		switch {
		case u.addr != "":
			return syscall.EINVAL
		case p.abstract[abstractName{u.kind, name}] != nil:
			return syscall.EADDRINUSE
		}
		u.bindAbstract(name)
		return 0
	}
	if u.addr != "" {
		// Linux makes the file before it looks whether the socket has a name,
		// so the error is about the file if there is one.
		if n, _ := p.fs.Lookup(p.cwd, displayName(name), false); n != nil {
			return syscall.EADDRINUSE
		}
		return syscall.EINVAL
	}
	// The name is made by bind, with the permissions that the umask leaves.
	n, errno := p.fs.Mknod(p.cwd, displayName(name), simfs.Socket, 0o777&^p.umask)
	if errno == syscall.EEXIST {
		errno = syscall.EADDRINUSE
	}
	if errno != 0 {
		return errno
	}
	n.Attached = u
	u.addr, u.node = name, n
	u.f.forgetLabel()
	return 0
}

// bindAbstract gives the socket a name outside of the file system.
func (u *unixSock) bindAbstract(name string) {
	if u.p.abstract == nil {
		u.p.abstract = map[abstractName]*unixSock{}
	}
	u.p.abstract[abstractName{u.kind, name}] = u
	u.addr = name
	u.f.forgetLabel()
}

// autobind gives a socket that has no name an abstract one: five hexadecimal
// digits (unix(7), "Autobind feature"). Linux begins at a random number.
func (u *unixSock) autobind() {
	for u.addr == "" {
		u.p.autobind++
		hex := hexa((u.p.m.quirk(sched.RandomAutobind) + uint64(u.p.autobind)) & 0xfffff)
		name := "\x00" + "00000"[len(hex):] + hex
		if u.p.abstract[abstractName{u.kind, name}] == nil {
			u.bindAbstract(name)
		}
	}
}
