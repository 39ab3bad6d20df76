//go:build dst

package network

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/transcript"
)

// dials are what a program asks for when it begins, or accepts.
var dials = []struct {
	name  string
	local bool
	do    func(a *attempt)
}{
	{"TCP: dial a closed port", true, func(a *attempt) { a.dial("tcp", a.unused()) }},
	{"TCP: dial an unknown host name", false, func(a *attempt) { a.dial("tcp", "nobody:80") }},
	{"TCP: dial an address that no host has", false, func(a *attempt) { a.dial("tcp", "10.0.200.1:80") }},
	{"TCP: dial an address beyond the network", false, func(a *attempt) { a.dial("tcp", "192.0.2.1:80") }},
	{"TCP: dial IPv6 with \"tcp4\"", true, func(a *attempt) { a.dial("tcp4", "[::1]:80") }},
	{"TCP: dial a listener whose backlog is full", false, func(a *attempt) {
		l := a.listen("tcp", "127.0.0.1:0")
		rc, _ := l.(*net.TCPListener).SyscallConn()
		rc.Control(func(fd uintptr) { a.must(syscall.Listen(int(fd), 0)) })
		a.must(a.quiet("tcp", l.Addr().String()))
		a.dial("tcp", l.Addr().String())
	}},
	{"TCP: the same, with a context of 2 s", false, func(a *attempt) {
		l := a.listen("tcp", "127.0.0.1:0")
		rc, _ := l.(*net.TCPListener).SyscallConn()
		rc.Control(func(fd uintptr) { a.must(syscall.Listen(int(fd), 0)) })
		a.must(a.quiet("tcp", l.Addr().String()))
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		var d net.Dialer
		_, err := d.DialContext(ctx, "tcp", l.Addr().String())
		a.result(err)
	}},
	{"TCP: listen on a port in use", true, func(a *attempt) {
		l := a.listen("tcp", "127.0.0.1:0")
		_, err := net.Listen("tcp", l.Addr().String())
		a.result(err)
	}},
	{"TCP: listen on an address of another host", true, func(a *attempt) { _, err := net.Listen("tcp", "203.0.113.7:0"); a.result(err) }},
	{"TCP: Accept, and the listener is closed", true, func(a *attempt) {
		l := a.listen("tcp", "127.0.0.1:0")
		time.AfterFunc(10*time.Millisecond, func() { l.Close() })
		_, err := l.Accept()
		a.result(err)
	}},
	{"TCP: Accept, and a deadline passes", true, func(a *attempt) {
		l := a.listen("tcp", "127.0.0.1:0")
		l.(*net.TCPListener).SetDeadline(time.Now().Add(10 * time.Millisecond))
		_, err := l.Accept()
		a.result(err)
	}},
	{"TCP: Accept without a descriptor left", false, func(a *attempt) {
		l := a.listen("tcp", "127.0.0.1:0")
		a.must(a.quiet("tcp", l.Addr().String()))
		a.must(syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 3, Max: 3}))
		_, err := l.Accept()
		a.result(err)
	}},
	{"TCP: dial without a descriptor left", false, func(a *attempt) {
		l := a.listen("tcp", "127.0.0.1:0")
		a.must(syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 3, Max: 3}))
		a.dial("tcp", l.Addr().String())
	}},
	{"UDP: listen on a port in use", true, func(a *attempt) {
		p, err := net.ListenPacket("udp", "127.0.0.1:0")
		a.must(err)
		defer p.Close()
		_, err = net.ListenPacket("udp", p.LocalAddr().String())
		a.result(err)
	}},
	{"UDP: write to a closed port, then read", true, func(a *attempt) {
		c, err := net.Dial("udp", a.unused())
		a.must(err)
		defer c.Close()
		_, err = c.Write([]byte("x"))
		a.must(err)
		_, err = c.Read(make([]byte, 1))
		a.result(err)
	}},
	{"UDP: write more than a datagram holds", true, func(a *attempt) {
		c, err := net.Dial("udp", a.unused())
		a.must(err)
		defer c.Close()
		_, err = c.Write(make([]byte, 65508))
		a.result(err)
	}},
	{"UDP: write to an address beyond the network", false, func(a *attempt) {
		p, err := net.ListenPacket("udp4", ":0")
		a.must(err)
		_, err = p.WriteTo([]byte("x"), &net.UDPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 9})
		a.result(err)
	}},
	{"Unix: dial a name that is not there", true, func(a *attempt) { a.dial("unix", a.path()) }},
	{"Unix: dial a closed socket", true, func(a *attempt) {
		l := a.listen("unix", a.path())
		l.(*net.UnixListener).SetUnlinkOnClose(false)
		l.Close()
		a.dial("unix", a.path())
	}},
	{"Unix: listen where a socket was left behind", true, func(a *attempt) {
		l := a.listen("unix", a.path())
		l.(*net.UnixListener).SetUnlinkOnClose(false)
		l.Close()
		_, err := net.Listen("unix", a.path())
		a.result(err)
	}},
	{"Unix: read, and the other end is closed", true, func(a *attempt) {
		c, s := a.pair()
		s.Close()
		_, err := c.Read(make([]byte, 1))
		a.result(err)
	}},
	{"Unix: read, and the other end is closed with bytes unread", true, func(a *attempt) {
		c, s := a.pair()
		c.Write([]byte("unread"))
		s.Close()
		_, err := c.Read(make([]byte, 1))
		a.result(err)
	}},
	{"Unix: write, and the other end is closed", true, func(a *attempt) {
		c, s := a.pair()
		s.Close()
		_, err := c.Write([]byte("x"))
		a.result(err)
	}},
	{"Unix: write, and the other end has done CloseRead", true, func(a *attempt) {
		c, s := a.pair()
		s.(*net.UnixConn).CloseRead()
		_, err := c.Write([]byte("x"))
		a.result(err)
	}},
	{"Unix: read, and the other end has done CloseWrite", true, func(a *attempt) {
		c, s := a.pair()
		s.(*net.UnixConn).CloseWrite()
		_, err := c.Read(make([]byte, 1))
		a.result(err)
	}},
	{"Unix: write without a reader, and a deadline passes", true, func(a *attempt) {
		c, _ := a.pair()
		c.SetWriteDeadline(time.Now().Add(10 * time.Millisecond))
		_, err := c.Write(make([]byte, 10<<20))
		a.result(err)
	}},
}

// An attempt is one of dials.
type attempt struct {
	dir   string
	text  string
	begun time.Time
	close []io.Closer
}

func (a *attempt) path() string { return a.dir + "/fault.sock" }

func (a *attempt) must(err error) {
	if err != nil {
		panic(err)
	}
}

func (a *attempt) result(err error) {
	if err == nil {
		a.text = "succeeds"
		return
	}
	a.text = short(err)
	if d := time.Since(a.begun); d > 500*time.Millisecond {
		a.text += " after " + d.Round(10*time.Millisecond).String()
	}
}

func (a *attempt) dial(network, addr string) {
	c, err := net.Dial(network, addr)
	if err == nil {
		a.close = append(a.close, c)
	}
	a.result(err)
}

func (a *attempt) quiet(network, addr string) error {
	c, err := net.Dial(network, addr)
	if err == nil {
		a.close = append(a.close, c)
	}
	return err
}

func (a *attempt) listen(network, addr string) net.Listener {
	l, err := net.Listen(network, addr)
	a.must(err)
	a.close = append(a.close, l)
	return l
}

// unused is an address where nobody listens.
func (a *attempt) unused() string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	a.must(err)
	defer l.Close()
	return l.Addr().String()
}

func (a *attempt) pair() (c, s net.Conn) {
	l := a.listen("unix", a.path())
	c, err := net.Dial("unix", a.path())
	a.must(err)
	s, err = l.Accept()
	a.must(err)
	a.close = append(a.close, c, s)
	return c, s
}

func dialTable(t *testing.T) string {
	var b strings.Builder
	b.WriteString("| call | result |\n|---|---|\n")
	for _, d := range dials {
		var text string
		t.Run(d.name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				w.Host("other")
				w.Host("host").Do(func() {
					a := &attempt{dir: "/tmp", begun: time.Now()}
					d.do(a)
					if text == "" {
						text = a.text
					}
					if a.text != text {
						w.Failf("%s, and with another seed: %s", a.text, text)
					}
				})
			}, dst.Seeds(2))
			if !d.local || !transcript.Live(t) {
				return
			}
			a := &attempt{dir: t.TempDir(), begun: time.Now()}
			d.do(a)
			for _, c := range a.close {
				c.Close()
			}
			if a.text != text {
				t.Errorf("on the machine %s, simulated %s", a.text, text)
			}
		})
		fmt.Fprintf(&b, "| %s | %s |\n", d.name, text)
	}
	return b.String()
}
