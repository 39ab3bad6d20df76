package point

import (
	"net/netip"
	"syscall"

	"github.com/dstkit/dst/simnet"
)

// A SocketCall is the result of a system call on a TCP or UDP socket, for reports.
type SocketCall struct {
	Op      Op   // Send, Receive or Connect; 0 if Listens is set
	Listens bool // it makes the socket listen, or binds a UDP socket
	UDP     bool

	Local, Remote netip.AddrPort
	Connection    *simnet.Connection // or nil
	Client        bool               // the socket has dialed Connection

	Blocks bool // it cannot finish yet
	Err    syscall.Errno
}
