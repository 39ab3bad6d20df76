package simnet

import (
	"net/netip"
	"syscall"
	"testing"
	"time"
)

// reschedule restarts a host with new addresses.
func (l *lan) reschedule(host string) {
	s := l.Lookup(host)
	s.Reset()
	s.Move()
	l.socks[host] = l.bind(host, inet4any, 7)
}

func TestMove(t *testing.T) {
	l := newLAN(t, 1, "a", "b")
	l.SetLink("a", "b", Link{Latency: Constant(time.Second / 4)})
	x, _ := l.conn()
	l.Lookup("b").PowerOff()
	l.Lookup("b").PowerOn()
	l.send("a", "b", "in flight")
	l.reschedule("b")
	l.send("a", "b", "new")
	if d := l.run(); d != time.Second/4 {
		t.Errorf("a datagram to the new address took %v, want the link's latency", d)
	}
	l.expect("after the move", l.socks["b"], "new")

	l.sends(x, "anyone?") // the old address would answer with RST
	l.run()
	l.gets(x, "", syscall.ETIMEDOUT)

	l.Cut("a", "b")
	l.reschedule("b")
	l.send("a", "b", "cut")
	l.run()
	l.expect("over a cut link", l.socks["b"])
	l.conserved()
}

func TestMoveBehindNAT(t *testing.T) {
	l, g := natLAN(t, NAT{})
	l.SetDefault(Link{Latency: Constant(time.Millisecond)})
	g.Forward("udp", 70, "in", 7)
	y := l.listen("out", "0.0.0.0:80", 1)
	l.dial("in", "10.0.0.3:80") // its SYN makes a mapping for the old address
	l.reschedule("in")
	_, errno := l.socks["out"].Send([]byte("forwarded"), netip.AddrPortFrom(g.Addr(), 70), nil)
	l.ok("send", errno)
	l.run()
	l.expect("the forwarded port", l.socks["in"], "forwarded")
	if y.Readable() {
		t.Error("a connection from the old address was established")
	}
	l.conserved()
}
