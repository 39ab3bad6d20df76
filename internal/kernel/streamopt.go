//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"time"

	"github.com/dstkit/dst/sched"
)

// These are the options of TCP that package syscall lacks: tcp(7) describes
// most of them.
const (
	tcpUserTimeout     = 18
	tcpFastOpen        = 23
	tcpTimestamp       = 24
	tcpNotSentLowat    = 25
	tcpFastOpenConnect = 30
	tcpULP             = 31

	tcpThinLinear       = 16
	tcpFastOpenNoCookie = 34
	tcpInq              = 36
	tcpTxDelay          = 37
)

// congestion is what TCP_CONGESTION returns: the default of Linux, and the only
// algorithm that this machine has.
const congestion = "cubic\x00"

// setTCP sets an option of level IPPROTO_TCP.
func (p *Process) setTCP(c *Call, f *file, name int, v *optval) syscall.Errno {
	t, o := f.sock.tcp, &f.sock.opts
	if name == syscall.TCP_CONGESTION {
		switch string(zeroEnded(v.b[:min(v.length, 15)])) {
		case "cubic":
			return 0
		case "":
			return syscall.EINVAL
		}
		return syscall.ENOENT // as for a module that is not there
	}
	if name == tcpULP {
		if v.length == 0 {
			return syscall.EINVAL
		}
		return syscall.ENOENT // as without the kernel's TLS module
	}
	if !v.full() {
		return syscall.EINVAL
	}
	on, seconds := v.n != 0, time.Duration(v.n)*time.Second
	switch name {
	case syscall.TCP_NODELAY:
		t.SetNoDelay(on)
	case syscall.TCP_MAXSEG:
		return t.SetMaxSeg(int(v.n))
	case syscall.TCP_KEEPIDLE:
		return t.SetKeepIdle(seconds)
	case syscall.TCP_KEEPINTVL:
		return t.SetKeepInterval(seconds)
	case syscall.TCP_KEEPCNT:
		return t.SetKeepCount(int(v.n))
	// How long sent data may stay unacknowledged before the connection is given
	// up (RFC 5482).
	case tcpUserTimeout:
		if v.n < 0 {
			return syscall.EINVAL
		}
		t.UserTimeout = time.Duration(v.n) * time.Millisecond
	// Linux leaves this mode by itself as the connection goes on, so what is
	// read back later is the state of the connection: see getTCP.
	case syscall.TCP_QUICKACK:
		t.SetQuickAck(on)
		o.keep(syscall.IPPROTO_TCP, name, b2i(on))
	// Accept then returns only connections on which data has come. The time is
	// kept as a number of retransmissions, so another time is read back.
	case syscall.TCP_DEFER_ACCEPT:
		t.DeferAccept = synAcks(seconds)
	case syscall.TCP_LINGER2:
		t.SetFin2(seconds)
	case syscall.TCP_WINDOW_CLAMP:
		if v.n != 0 {
			p.unsupported(c.Trap, uint64(name), "TCP_WINDOW_CLAMP is accepted but has no effect")
		}
		o.keep(syscall.IPPROTO_TCP, name, clampWindow(v.n))
	// A socket is writable only while less than this waits to be sent.
	case tcpNotSentLowat:
		t.UnsentLow = int(max(0, v.n))
		o.keep(syscall.IPPROTO_TCP, name, v.n)
	case syscall.TCP_SYNCNT:
		if v.n < 1 || v.n > 127 {
			return syscall.EINVAL
		}
		t.SynRetries = int(v.n)
	// Partial segments are held back while this is set, but no longer than 200
	// ms (tcp(7)).
	case syscall.TCP_CORK:
		t.SetCork(on)
	// Each recvmsg then says how many bytes are still unread: see
	// putStreamControl.
	case tcpInq:
		if v.n != 0 && v.n != 1 {
			return syscall.EINVAL
		}
		o.tcpInq = on
	case tcpFastOpen:
		if v.n < 0 {
			return syscall.EINVAL
		}
		o.keep(syscall.IPPROTO_TCP, name, min(v.n, maxBacklog))
	case tcpTimestamp:
		return syscall.EPERM // it is for sockets under repair
	default:
		return p.keepOption(c, f, syscall.IPPROTO_TCP, name, v)
	}
	return 0
}

// clampWindow returns what Linux makes of a value for TCP_WINDOW_CLAMP: at
// least half of the smallest receive buffer.
func clampWindow(n int32) int32 {
	const least = 2304 / 2
	if n == 0 {
		return 0
	}
	return max(n, least)
}

// synAcks returns after how many retransmissions of a SYN ACK a time has
// passed, which is how TCP keeps TCP_DEFER_ACCEPT; afterSynAcks returns the
// time that so many take. The first comes after a second, and each further one
// after twice the time, up to two minutes.
func synAcks(d time.Duration) int {
	n := 0
	for n < 255 && afterSynAcks(n) < d {
		n++
	}
	return n
}

func afterSynAcks(n int) time.Duration {
	var sum time.Duration
	for i := range n {
		sum += min(time.Second<<min(i, 10), 2*time.Minute)
	}
	return sum
}

// getTCP returns an option of level IPPROTO_TCP that is an int.
func (p *Process) getTCP(c *Call, f *file, name int) (v int32, errno syscall.Errno) {
	t, o := f.sock.tcp, &f.sock.opts
	switch name {
	case syscall.TCP_NODELAY:
		return b2i(t.NoDelay()), 0
	case syscall.TCP_MAXSEG:
		return int32(t.MaxSeg()), 0
	case syscall.TCP_KEEPIDLE:
		return int32(t.KeepIdle() / time.Second), 0
	case syscall.TCP_KEEPINTVL:
		return int32(t.KeepInterval() / time.Second), 0
	case syscall.TCP_KEEPCNT:
		return int32(t.KeepCount()), 0
	case tcpUserTimeout:
		return int32(t.UserTimeout / time.Millisecond), 0
	case syscall.TCP_QUICKACK:
		if t.Listening() || t.RemoteAddr().IsValid() {
			return b2i(t.QuickAck()), 0
		}
		return o.value(syscall.IPPROTO_TCP, name, 1), 0
	case syscall.TCP_DEFER_ACCEPT:
		return int32(afterSynAcks(t.DeferAccept) / time.Second), 0
	case syscall.TCP_LINGER2:
		return int32(t.Fin2() / time.Second), 0
	case syscall.TCP_SYNCNT:
		if t.SynRetries != 0 {
			return int32(t.SynRetries), 0
		}
		return 6, 0 // net.ipv4.tcp_syn_retries
	case syscall.TCP_CORK:
		return b2i(t.Cork()), 0
	case tcpInq:
		return b2i(o.tcpInq), 0
	case tcpTimestamp:
		return int32(p.k.w.Now() / int64(time.Millisecond)), 0
	case syscall.TCP_WINDOW_CLAMP, tcpNotSentLowat:
		return o.value(syscall.IPPROTO_TCP, name, 0), 0
	}
	return 0, p.noOption(c, f, syscall.IPPROTO_TCP, name)
}

// A tcpInfo is struct tcp_info up to tcpi_min_rtt. Programs read it for their
// metrics. What the model does not know is zero.
type tcpInfo struct {
	State, CAState, Retransmits, Probes, Backoff, Options, WScale, Flags uint8

	RTO, ATO, SndMSS, RcvMSS, Unacked, Sacked, Lost, Retrans, Fackets                uint32
	LastDataSent, LastAckSent, LastDataRecv, LastAckRecv, PMTU, RcvSsthresh          uint32
	RTT, RTTVar, SndSsthresh, SndCwnd, AdvMSS, Reordering, RcvRTT, RcvSpace, Retotal uint32

	PacingRate, MaxPacingRate, BytesAcked, BytesReceived uint64
	SegsOut, SegsIn, NotSent, MinRTT                     uint32
}

// readTCP is getsockopt of TCP_INFO and TCP_CONGESTION, which are no ints. A
// program built for an older Linux has room for less of the struct, and gets
// its beginning.
func (p *Process) readTCP(c *Call, f *file, name int, room int32) syscall.Errno {
	b := []byte(congestion)
	if name == syscall.TCP_INFO {
		i := f.sock.tcp.Info()
		us := func(d time.Duration) uint32 { return uint32(d / time.Microsecond) }
		info := tcpInfo{
			State: i.State, Retransmits: i.Retransmits, Probes: i.Probes, Backoff: i.Backoff,
			RTO: us(i.RTO), SndMSS: uint32(i.SndMSS), RcvMSS: uint32(i.RcvMSS),
			Unacked: uint32(i.Unacked), Sacked: uint32(i.Sacked), PMTU: uint32(i.PMTU),
			RTT: us(i.RTT), RTTVar: us(i.RTTVar), SndSsthresh: uint32(i.SndSsthresh), SndCwnd: uint32(i.SndCwnd),
			AdvMSS: uint32(i.AdvMSS), RcvSpace: uint32(i.RcvSpace), Retotal: uint32(i.TotalRetrans),
			BytesAcked: i.BytesAcked, BytesReceived: i.BytesReceived, NotSent: uint32(i.NotSentBytes),
		}
		b = bytesOf(&info)
	}
	b = b[:min(len(b), int(room))]
	if len(b) > 0 {
		if badAddress(c.Ptr[3]) {
			return syscall.EFAULT
		}
		sched.CopyOut(c.Ptr[3], b)
	}
	room = int32(len(b))
	return put(c.Ptr[4], &room)
}

// setLinger passes SO_LINGER on to a TCP socket. With a time, close waits until
// everything is acknowledged; with a time of zero it resets the connection and
// drops what was not sent (socket(7), tcp(7)).
func (s *socket) setLinger() {
	s.tcp.LingerOn = s.opts.linger[0] != 0
	s.tcp.LingerTime = time.Duration(uint32(s.opts.linger[1])) * time.Second
}
