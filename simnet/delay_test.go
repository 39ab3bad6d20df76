package simnet

import (
	"testing"
	"time"
)

func TestDelay(t *testing.T) {
	const latency = 5 * time.Millisecond
	for _, d := range []time.Duration{50 * time.Millisecond, 7 * time.Second, time.Hour} {
		l := newLAN(t, 1, "a", "b")
		l.SetDefault(Link{Latency: Constant(latency)})
		x, y := l.conn()
		y.SetNoDelay(true)
		l.sends(y, "early")
		x.conn.Delay(false, d)
		l.sends(y, "one ")
		l.sends(x, "ping")
		l.wait(latency)
		l.gets(x, "early", again)
		l.gets(y, "ping", again)
		l.sends(y, "two")
		l.ok("shutdown", y.Shutdown(false, true))
		l.wait(d - 1)
		l.gets(x, "", again)
		l.wait(1)
		l.gets(x, "one two", 0)
		if !x.conn.Open() || x.total+y.total > 0 {
			t.Errorf("after %v: open: %v, %d retransmissions; want true and 0", d, x.conn.Open(), x.total+y.total)
		}
	}
}

func TestDelayResendsEarlierData(t *testing.T) {
	l := newLAN(t, 1, "a", "b")
	x, y := l.conn()
	l.Cut("a", "b")
	l.sends(x, "lost")
	l.Mend("a", "b")
	x.conn.Delay(true, time.Minute)
	l.sends(x, "late")
	l.wait(time.Second)
	l.gets(y, "lost", again)
}

func TestHealEndsDelay(t *testing.T) {
	l := newLAN(t, 1, "a", "b")
	x, y := l.conn()
	x.conn.Delay(true, time.Minute)
	x.conn.Delay(true, time.Second) // does not shorten it
	l.sends(x, "late")
	l.wait(2 * time.Second)
	l.gets(y, "", again)
	if !l.Faulty() {
		t.Error("the network is not faulty during a delay")
	}
	l.Heal()
	l.gets(y, "late", again)
	if l.Faulty() {
		t.Error("the network is faulty after Heal")
	}
}
