//go:build dst

package surroundings

import (
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

func TestDomainNames(t *testing.T) {
	long := strings.Repeat("subdomain.", 20) + "example.com"
	dst.Run(t, func(w *dst.World) {
		names := []string{"db.example.com", "example.com", "0.db.svc.cluster.local", long}
		for _, name := range names {
			w.Host(name).Do(func() {
				if got := must(os.Hostname()); got != name {
					t.Errorf("os.Hostname() = %q, want %q", got, name)
				}
			})
		}
		check(w.Host("by-dns").Disk().WriteFile("/etc/hosts", nil))
		for _, client := range []string{"by-file", "by-dns"} {
			for _, name := range names {
				w.Host(client).Do(func() { checkResolves(t, w.Host(name)) })
			}
		}
	})
}

func checkResolves(t *testing.T, h *dst.Host) {
	name, addr := h.Name(), h.Addr().String()
	for _, spelling := range []string{name, name + ".", strings.ToUpper(name)} {
		if got := must(net.LookupHost(spelling)); !slices.Contains(got, addr) {
			t.Errorf("%s resolves to %v, want %s", spelling, got, addr)
		}
	}
	if got := must(net.LookupAddr(addr)); !slices.Equal(got, []string{name + "."}) {
		t.Errorf("%s resolves to %v, want %s.", addr, got, name)
	}
}

func TestDomainNameInRule(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("db.example.com", slowServer).WaitTCP(80)
		w.Net().Rule("firewall", "drop to db.example.com port 80")
		w.Host("client").Do(func() {
			if _, err := net.DialTimeout("tcp", "db.example.com:80", time.Second); !os.IsTimeout(err) {
				t.Errorf("got %v, want a timeout", err)
			}
		})
	})
}

func TestInvalidNames(t *testing.T) {
	for _, c := range []struct{ name, want string }{
		{"example.com.", `such as "example.com"`},
		{"Example.com", `such as "example.com"`},
		{"../x", "empty label"},
		{".", "empty label"},
		{"a.-b", "has '-' at 0"},
		{"example.com:443", "has ':'"},
		{"10.0.0.1", "looks like an address"},
		{"dns.sim.internal", "name server"},
		{strings.Repeat("a.", 127) + "a", "longer than 253"},
	} {
		failsWith(t, c.want, c.want, func(w *dst.World) { w.Host(c.name) })
	}
}

// The flag would otherwise be ignored.
func TestArgumentsNeedTheProgramsName(t *testing.T) {
	failsWith(t, "flag", "expected the program's name first", func(w *dst.World) { w.Host("a").Args("-fast") })
}
