//go:build dst

package network

import (
	"fmt"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
)

// On a watched disk, package net reads its configuration with system calls. The kernel's shortcuts
// must give the same results, steps, virtual time and inode numbers.
func TestShortcutsKeepTheSchedule(t *testing.T) {
	type result struct {
		seen        string
		fingerprint uint64
	}
	results := map[uint64][]result{}
	for _, watched := range []bool{false, true} {
		dst.Run(t, func(w *dst.World) {
			a := w.Host("a")
			if watched {
				a.Disk().Watch(func(simfs.Class, time.Duration) {})
			}
			a.Do(func() {
				looks(w, "a", "10.0.0.1 fd00::1")
				time.Sleep(time.Minute) // the resolver checks its files again
				l, err := net.Listen("tcp", "a:0")
				var stat syscall.Stat_t
				if err != nil || os.Mkdir("/data", 0o777) != nil || syscall.Stat("/data", &stat) != nil {
					w.Fatalf("cannot listen or create a directory: %v", err)
				}
				seen := fmt.Sprint(l.Addr(), stat.Ino, w.Steps(), w.Elapsed())
				results[w.Seed()] = append(results[w.Seed()], result{seen, w.Fingerprint()})
			})
		})
	}
	for seed, r := range results {
		if short, long := r[0], r[len(r)-1]; short.seen != long.seen {
			t.Errorf("seed %d: %s with shortcuts, %s without", seed, short.seen, long.seen)
		} else if short.fingerprint == long.fingerprint {
			t.Errorf("seed %d: both runs made the same system calls", seed)
		}
	}
}

func TestResolverSeesChangedFiles(t *testing.T) {
	write := func(path, content string) func() error {
		return func() error { return os.WriteFile(path, []byte(content), 0o644) }
	}
	for _, c := range []struct {
		name   string
		change func() error
		want   string
		viaDNS bool
	}{
		{"unchanged", write("/etc/other", ""), "10.0.0.2 fd00::2", false},
		{"written", write("/etc/hosts", "10.9.9.9 b\n"), "10.9.9.9", false},
		{"removed", func() error { return os.Remove("/etc/hosts") }, "10.0.0.2 fd00::2", true},
		{"replaced", func() error { return os.Rename("/etc/hostname", "/etc/hosts") }, "10.0.0.2 fd00::2", true},
		{"order", write("/etc/nsswitch.conf", "hosts: dns\n"), "10.0.0.2 fd00::2", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				a, dns := w.Host("a"), w.Net().DNS()
				a.Do(func() {
					looks(w, "a", "10.0.0.1 fd00::1")
					if err := c.change(); err != nil {
						w.Fatalf("%v", err)
					}
				})
				w.Host("b").Do(func() { looks(w, "b", "10.0.0.2 fd00::2") })
				time.Sleep(time.Minute)
				a.Do(func() { looks(w, "b", c.want) })
				if n := dns.Counters().Queries; (n > 0) != c.viaDNS {
					w.Failf("%d DNS queries, want some: %v", n, c.viaDNS)
				}
			})
		})
	}
}

func TestServicesBelongToOneHost(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		if err := w.Host("a").Disk().WriteFile("/etc/services", []byte("http 8080/tcp\n")); err != nil {
			w.Fatalf("%v", err)
		}
		for host, want := range map[string]int{"a": 8080, "b": 80} {
			w.Host(host).Do(func() {
				if port, err := net.LookupPort("tcp", "http"); port != want {
					w.Failf("%s: port %d, %v; want %d", host, port, err, want)
				}
			})
		}
	})
}
