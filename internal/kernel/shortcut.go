//go:build linux && (amd64 || arm64)

package kernel

import (
	"net/netip"
	"unsafe"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// netShortcuts replaces the system calls by which package net learns how its host is configured,
// about fifty in each process. A shortcut creates no inodes, descriptors or sockets, but it has the
// scheduling points of the calls that it replaces, so it takes as long and allows the same
// interleavings. It reports false if the calls could fail, be delayed or be noticed.
type netShortcuts interface {
	// ReadDefault returns the content of a configuration file that nobody has changed.
	ReadDefault(path string) (content string, ok bool)
	// StatDefault is like ReadDefault, at the cost of a single call.
	StatDefault(path string) (content string, ok bool)
	// SourceAddr returns the local address of a UDP socket that is connected to an address, or the
	// zero value if there is no route.
	SourceAddr(to netip.Addr) (from netip.Addr, ok bool)
	// DualStack reports that sockets can be bound to the loopback addresses of IPv4 and IPv6.
	DualStack() bool
}

type shortcuts struct{}

func init() { rtSetShortcuts(shortcuts{}) }

// readCalls is the number of system calls that read a small file: open, fcntl four times, read
// three times, and close.
const readCalls = 9

// A defaultFile is a generated file that package net reads.
type defaultFile struct {
	content func(n *simnet.Network, host string) []byte // never modified afterwards
	calls   int
}

var defaultFiles = map[string]defaultFile{
	"/etc/hosts":                   {(*simnet.Network).EtcHosts, readCalls},
	"/etc/nsswitch.conf":           {(*simnet.Network).EtcNsswitchConf, readCalls + 1}, // and fstat
	"/etc/resolv.conf":             {(*simnet.Network).EtcResolvConf, readCalls + 1},
	"/proc/sys/net/core/somaxconn": {readSomaxconn, readCalls - 1}, // only the first line
}

func readSomaxconn(*simnet.Network, string) []byte { return []byte(somaxconnFile) }

func (s shortcuts) ReadDefault(path string) (content string, ok bool) {
	if content, ok = s.StatDefault(path); ok {
		passCalls(defaultFiles[path].calls - 1)
	}
	return content, ok
}

func (shortcuts) StatDefault(path string) (content string, ok bool) {
	file, ok := defaultFiles[path]
	if !ok || !withProcess(func(p *Process) bool { return p.canOpen(1) && !p.fs.Slow() && p.fs.Pristine(path) }) {
		return "", false
	}
	passCalls(1)
	ok = withProcess(func(p *Process) bool {
		b := file.content(p.k.net, p.m.Name())
		content = unsafe.String(unsafe.SliceData(b), len(b))
		return true
	})
	return content, ok
}

func (shortcuts) SourceAddr(to netip.Addr) (from netip.Addr, ok bool) {
	if !to.IsGlobalUnicast() && !to.IsLoopback() || !withProcess(func(p *Process) bool { return p.canOpen(1) }) {
		return from, false
	}
	if to.Is6() {
		passCalls(1) // IPV6_V6ONLY
	}
	passCalls(3) // socket, SO_BROADCAST, connect
	if withProcess(func(p *Process) bool {
		from = p.stack.ProbeRoute(to)
		return from.IsValid()
	}) {
		passCalls(2) // getsockname, getpeername
	}
	passCalls(1) // close
	return from, true
}

func (shortcuts) DualStack() bool {
	ok := withProcess(func(p *Process) bool {
		return p.canOpen(2) && p.stack.ProbeRoute(netip.IPv6Loopback()).IsValid() &&
			p.stack.ProbeRoute(netip.AddrFrom4([4]byte{127, 0, 0, 1})).IsValid()
	})
	if ok {
		passCalls(10) // socket and close three times, IPV6_V6ONLY and bind twice
	}
	return ok
}

// canOpen reports whether the process may open n more descriptors.
func (p *Process) canOpen(n int) bool { return uint64(p.opened+n) <= p.nofile.cur }

// withProcess calls f in kernel context. It returns false if the calling process has been killed.
func withProcess(f func(p *Process) bool) bool {
	sched.EnterCall()
	p := current()
	ok := p != nil && f(p)
	sched.LeaveCall()
	return ok
}

// passCalls passes the scheduling points of n system calls.
func passCalls(n int) {
	for range n {
		sched.BeginCall(true)
	}
}
