package simnet

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"syscall"
	"testing"
	"time"
)

// drain reads for a virtual hour, or until the stream ends.
func (l *lan) drain(t *TCP) (all string, errno syscall.Errno) {
	for end := l.w.Now() + int64(time.Hour); ; {
		got, errno := recv(t)
		if all += got; errno != again || l.w.Now() > end || !l.w.Step() {
			return all, errno
		}
	}
}

func TestTruncate(t *testing.T) {
	l := newLAN(t, 1, "a", "b")
	var log []string
	l.Told = func(format string, args ...any) { log = append(log, fmt.Sprintf(format, args...)) }
	x, y := l.conn()
	c := l.Connections("a", "b")[0]
	l.sends(y, "hello\n")
	c.Truncate(false, 7)
	if want := "a connection from a to b:80 was closed after 7 bytes of a message"; c.Open() || len(log) != 1 || log[0] != want {
		t.Fatalf("open: %v, log: %q; want false and %q", c.Open(), log, want)
	}
	l.sends(y, "balance 1000\n")
	l.gets(x, "hello\nbalance", 0)
	l.gets(y, "", 0)
	for _, end := range []*TCP{x, y} {
		l.sends(end, "more")
		_, errno := end.Send([]byte("more"), false)
		l.is("second write after EOF", errno, syscall.EPIPE)
		l.gets(end, "", 0)
	}
}

func TestTruncateOnBadLinks(t *testing.T) {
	for seed := range uint64(1000) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { truncateAtRandom(t, seed) })
	}
}

func truncateAtRandom(t *testing.T, seed uint64) {
	r := rand.New(rand.NewPCG(seed, 3))
	l := newLAN(t, seed, "a", "b")
	if r.IntN(4) == 0 {
		l.NAT("home", NAT{}, "a")
	}
	sender, receiver := l.conn()
	c, fromClient := sender.conn, r.IntN(2) == 0
	if !fromClient {
		sender, receiver = receiver, sender
	}
	if r.IntN(4) > 0 {
		l.SetDefault(Link{Latency: Uniform(0, 30*time.Millisecond), Loss: 0.2 * r.Float64(), Duplicate: 0.1, Reorder: 0.1})
	}
	sizes := []int{1, 100, 1460, 2920, 30000}
	before, message := strings.Repeat("b", sizes[r.IntN(5)]-1), strings.Repeat("m", sizes[r.IntN(5)])
	keep := []int{0, len(message) / 2, len(message) - 1}[r.IntN(3)]
	l.sends(sender, before)
	busy, closes := r.IntN(3) == 0, r.IntN(3) == 0
	if busy {
		l.sends(receiver, "pipelined")
	}
	if r.IntN(4) == 0 {
		l.ok("shutdown", receiver.Shutdown(false, true))
	}
	c.Truncate(fromClient, keep)
	l.sends(sender, message)
	if closes {
		sender.Close()
	}

	want := before + message[:keep]
	got, errno := l.drain(receiver)
	aborted := busy && closes // closing with unread data discards what was not sent
	if errno != 0 || got != want && (!aborted || !strings.HasPrefix(want, got)) {
		t.Fatalf("the receiver got %d bytes, then %v; want %d, then EOF", len(got), errno, len(want))
	}
	if !closes {
		_, errno := l.drain(sender)
		l.ok("the sender's last read", errno)
	}
	sender.Close()
	receiver.Close()
	l.wait(time.Hour)
	l.conserved()
	if l.w.Step() || sender.s.sockets.first != nil || receiver.s.sockets.first != nil {
		t.Fatalf("a timer or socket is left: the sender is in %v, the receiver in %v", sender.state, receiver.state)
	}
}
