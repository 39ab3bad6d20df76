//go:build dst

package supervision

import (
	"net"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	child.Tests["asserts"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("db", func() error { select {} }).Crash()
			w.Host("api", func() error { panic("the index is out of order") }).RestartPolicy(dst.RestartAlways)
			time.Sleep(time.Second)
		}, dst.Seeds(1))
	}
	child.Tests["panics"] = func(t *testing.T) {
		healthy, unchecked := os.Getenv("HEALTHY") != "", os.Getenv("UNCHECKED") != ""
		dst.Run(t, func(w *dst.World) {
			db := w.Host("db", func() error { select {} })
			if !healthy {
				db.Crash()
			}
			w.Host("api", func() error {
				c, err := net.Dial("tcp", "db:5432")
				if !unchecked {
					panic(err)
				}
				return c.Close()
			}).RestartPolicy(dst.RestartAlways)
			time.Sleep(time.Second)
		}, dst.Seeds(1))
	}
}

// Only a deliberate panic for lack of a server, during a fault, may be a program's way to exit.
func TestPanicDuringFaultSuggestsAllowPanics(t *testing.T) {
	const hint = "dst.AllowPanics()"
	child.Run(t, "panics").Has(t, "host api panicked: dial tcp", hint).Reports(t, hint)
	child.RunEnv(t, "panics", []string{"HEALTHY=1"}).Has(t, "host api panicked: dial tcp").HasNot(t, hint)
	child.RunEnv(t, "panics", []string{"UNCHECKED=1"}).Has(t, "nil pointer").HasNot(t, hint)
	child.Run(t, "asserts").Has(t, "out of order").HasNot(t, hint)
}
