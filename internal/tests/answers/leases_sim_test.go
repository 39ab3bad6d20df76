//go:build dst

package answers

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/selfspec"
)

// leases grants leases over UDP, and keeps them in memory. It refuses a write while another one is in progress.
type leases struct {
	variant string
	writing sync.Mutex
	byName  map[string]*lease // never changes
}

type lease struct {
	mu      sync.Mutex
	owner   string
	expires time.Time
}

func (l *lease) read() (owner string, left time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.owner, max(0, time.Until(l.expires))
}

func (l *lease) grant(owner string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.owner, l.expires = owner, time.Now().Add(10*time.Minute)
}

func (s *leases) handle(verb, name, argument string) string {
	l := s.byName[name]
	if verb == "show" {
		owner, left := l.read()
		return fmt.Sprintf("owner %q for %.0f seconds", owner, left.Seconds())
	}
	if s.variant == "" {
		if !s.writing.TryLock() {
			return "busy"
		}
		defer s.writing.Unlock()
	}
	if verb == "swap" {
		s.swap(name, argument)
		return "ok"
	}
	if owner, _ := l.read(); owner != "" {
		return "taken"
	}
	l.grant(argument)
	return "ok"
}

func (s *leases) swap(first, second string) {
	if s.variant != "lock order" {
		first, second = min(first, second), max(first, second)
	}
	a, b := s.byName[first], s.byName[second]
	a.mu.Lock()
	defer a.mu.Unlock()
	b.mu.Lock()
	defer b.mu.Unlock()
	a.owner, b.owner = b.owner, a.owner
}

func serveLeases(variant string) error {
	s := &leases{variant: variant, byName: map[string]*lease{"x": {}, "y": {}}}
	conn, err := net.ListenPacket("udp", ":7000")
	for err == nil {
		request := make([]byte, 100)
		var n int
		var from net.Addr
		n, from, err = conn.ReadFrom(request)
		go func() {
			words := append(strings.Fields(string(request[:n])), "")
			_, _ = conn.WriteTo([]byte(s.handle(words[0], words[1], words[2])), from)
		}()
	}
	return err
}

// ask returns a call that ignores its context.
func ask(request string) func(*selfspec.Call) (any, error) {
	return func(*selfspec.Call) (any, error) {
		conn, err := net.Dial("udp", "server:7000")
		if err != nil {
			return nil, err
		}
		defer conn.Close() //nolint:errcheck // it is simulated
		_, _ = fmt.Fprint(conn, request)
		response := make([]byte, 100)
		n, err := conn.Read(response)
		if text := string(response[:n]); text == "busy" || text == "taken" {
			return nil, errors.New(text)
		}
		return response[:n], err
	}
}

func leasesCalls(w *dst.World, variant string) *selfspec.Service {
	s := &selfspec.Service{Host: w.Host("server", func() error { return serveLeases(variant) })}
	for _, request := range []string{"swap x y", "swap y x"} {
		s.Write(request, ask(request))
	}
	if variant != "lock order" {
		for _, request := range []string{"take x ann", "take x bob", "take y ann"} {
			s.Write(request, ask(request))
		}
	}
	s.Read("show x", ask("show x"))
	s.Read("show y", ask("show y"))
	return s
}
