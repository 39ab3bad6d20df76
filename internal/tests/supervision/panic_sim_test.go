//go:build dstsim

package supervision

import (
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// Only a server that cannot start without its database may use panic as its way to exit.
func TestPanicForLackOfADependency(t *testing.T) {
	mustDial := func() {
		c, err := net.Dial("tcp", "db:5432") //nolint:noctx // a simulated host
		if err != nil {
			panic(err)
		}
		_ = c.Close()
	}
	watch := func() error {
		for ; ; time.Sleep(time.Second) {
			mustDial()
		}
	}
	for name, c := range map[string]struct {
		main func() error
		want string
	}{
		"a server that is starting": {func() error { mustDial(); return database(0)() }, ""},
		"a server that has listened": {func() error {
			go func() { _ = database(0)() }()
			time.Sleep(time.Millisecond)
			return watch()
		}, "host api panicked: dial tcp"},
		"a worker":                   {watch, "host api panicked: dial tcp"},
		"a runtime error":            {func() error { reaches("db"); dereference(); return nil }, "nil pointer"},
		"a server that never starts": {func() error { reaches("db"); panic("bad index") }, "bad index"},
		"no dependency":              {func() error { panic("bad index") }, "bad index"},
	} {
		opts := []dst.Option{dst.Seeds(1)}
		if c.want != "" {
			opts = append(opts, dst.ExpectFailure(c.want))
		}
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				db := w.Host("db", database(0)).WaitTCP(5432)
				db.Crash()
				w.Host("api", c.main)
				time.Sleep(5 * time.Second)
				db.Restart()
			}, opts...)
		})
	}
}

// Without Chaos, the test decides when a function runs again after a panic that it allows.
func TestAllowedPanicLeavesAFunctionDown(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("db", database(0)).WaitTCP(5432).Crash()
		api := w.Host("api", func() error { reaches("db"); panic("no database") })
		var downs atomic.Int32
		api.OnDown(func() { downs.Add(1) })
		time.Sleep(5 * time.Second)
		if n := downs.Load(); n != 1 {
			w.Failf("the host has ended %d times, want once", n)
		}
	}, dst.Seeds(1), dst.AllowPanics())
}
