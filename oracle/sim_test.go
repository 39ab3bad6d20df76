//go:build dst

package oracle_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simnet"
)

// serve answers each datagram "n" by the number that it had last, and keeps n.
func serve() error {
	c, err := net.ListenPacket("udp", ":1")
	if err != nil {
		return err
	}
	last, b := "0", make([]byte, 100)
	for {
		n, from, err := c.ReadFrom(b)
		if err != nil {
			return err
		}
		c.WriteTo([]byte(last), from)
		last = string(b[:n])
	}
}

// use has clients ask a server, and calls each for every request.
func use(w *dst.World, each func(client string, n int, ask func() (string, error))) {
	w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 20*time.Millisecond), Loss: 0.1})
	w.Host("server", serve)
	done := make(chan bool)
	for i := range 3 {
		name := fmt.Sprint("user", i)
		w.Host(name).Go(func() {
			defer func() { done <- true }()
			for j := range 10 {
				each(name, 10*i+j+1, func() (string, error) {
					var d net.Dialer
					c, err := d.DialContext(context.Background(), "udp", "server:1")
					if err != nil {
						return "", err
					}
					defer c.Close()
					c.SetDeadline(time.Now().Add(100 * time.Millisecond))
					fmt.Fprint(c, 10*i+j+1)
					b := make([]byte, 100)
					n, err := c.Read(b)
					return string(b[:n]), err
				})
			}
		})
	}
	for range 3 {
		<-done
	}
}

// A run is the same one, whether or not it is recorded.
func TestRecordingChangesNothing(t *testing.T) {
	var plain []uint64
	dst.Run(t, func(w *dst.World) {
		use(w, func(_ string, _ int, ask func() (string, error)) { ask() })
		plain = append(plain, w.Fingerprint())
	}, dst.Seeds(10))
	ok, open := 0, 0
	dst.Run(t, func(w *dst.World) {
		r := oracle.NewRegister("0")
		use(w, func(client string, n int, ask func() (string, error)) {
			r.Write(fmt.Sprint(n), func() error {
				_, err := ask()
				return err
			})
		})
		if w.Fingerprint() != plain[0] {
			w.Failf("the fingerprint is %#x, and was %#x without the record", w.Fingerprint(), plain[0])
		}
		plain = plain[1:]
		if err := r.Check(); err != nil {
			w.Failf("%v", err)
		}
		a, b := r.Count()
		ok, open = ok+a, open+b
	}, dst.Seeds(10), dst.AllowMissed())
	if ok == 0 || open == 0 {
		t.Errorf("%d requests were answered, and %d were not: want both", ok, open)
	}
}

// A violation names hosts and virtual times, at the moment at which it comes about.
func TestViolationInAWorld(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		r := oracle.NewSet[int]() // for a set, a search is needed
		a, b := w.Host("a"), w.Host("b")
		var found atomic.Pointer[oracle.Violation]
		w.Always("the set is one", func() error {
			var v *oracle.Violation
			if errors.As(r.Check(), &v) {
				found.CompareAndSwap(nil, v)
			}
			return nil
		})
		ok := func() error { return nil }
		time.Sleep(time.Second)
		for range 3 {
			a.Do(func() { r.Add(1, ok) })
			a.Do(func() { r.Remove(1, ok) })
			time.Sleep(time.Second)
		}
		if v := found.Load(); v != nil {
			w.Failf("too early: %v", v)
		}
		b.Do(func() { r.Has(1, func() (bool, error) { return true, nil }) })
		time.Sleep(time.Second)
		v := found.Load()
		if v == nil {
			w.Fatalf("nothing was found")
		}
		if last := v.Ops[len(v.Ops)-1]; !strings.HasPrefix(last, "   4.00") || !strings.HasSuffix(last, "  b  has 1: true") {
			w.Failf("the last operation is %q", last)
		}
	}, dst.Twice(), dst.ExpectFailure(ignored))
}

// A long history with deletes is decided within a world too.
func TestLongHistoryInAWorld(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		r := oracle.NewRegister(0)
		for i := range 15000 {
			value := i * min(i%10, 1)
			written := r.Write(value, ok)
			if _, err := r.Read(is(value, written)); err != nil {
				w.Fatalf("%v", err)
			}
		}
		if err := r.Check(); err != nil {
			w.Failf("%v", err)
		}
	}, dst.Seeds(1), dst.Twice())
}
