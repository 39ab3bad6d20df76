//go:build dst

package sweeps

import (
	"bytes"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
)

// collect has a server that keeps the first byte of each datagram, and returns what it has.
func collect(w *dst.World) (got func() []byte) {
	var mu sync.Mutex
	var all []byte
	w.Host("server", func() error {
		c, err := net.ListenPacket("udp", ":7")
		if err != nil {
			return err
		}
		for b := make([]byte, 10); ; {
			if _, _, err := c.ReadFrom(b); err != nil {
				return err
			}
			mu.Lock()
			all = append(all, b[0])
			mu.Unlock()
		}
	})
	return func() []byte {
		mu.Lock()
		defer mu.Unlock()
		return bytes.Clone(all)
	}
}

func init() {
	// Clients send numbers over links that lose some. It matters for one client's.
	child.Tests["lossy"] = func(t *testing.T) {
		version := os.Getenv("VERSION") // of what they say
		loss := 0.02
		if os.Getenv("SURE") != "" {
			loss = 0
		}
		dst.Run(t, func(w *dst.World) {
			w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 50*time.Millisecond), Loss: loss, Duplicate: 0.1})
			got := collect(w)
			var sent atomic.Int64
			for n := range 3 {
				w.Host(string(rune('a' + n))).Go(func() {
					c, err := net.Dial("udp", "server:7")
					if err != nil {
						w.Fatalf("%v", err)
					}
					w.Repeat(50, func(i int) {
						time.Sleep(time.Duration(1+w.Rand().IntN(10)) * time.Millisecond)
						c.Write(append([]byte{byte(50*n + i)}, version...))
						if n == 0 {
							sent.Add(1)
						}
					})
				})
			}
			time.Sleep(time.Second)
			arrived, all := 0, got()
			for i := range byte(50) {
				arrived += min(bytes.Count(all, []byte{i}), 1)
			}
			if int64(arrived) < sent.Load() {
				w.Failf("a number of client a is lost")
			}
		}, dst.Seeds(20))
	}
	// A host writes a file and loses power. Who looks, notices a disk that lies.
	child.Tests["disk"] = func(t *testing.T) {
		looks := os.Getenv("LOOKS") != ""
		dst.Run(t, func(w *dst.World) {
			boots := 0
			h := w.Host("a", func() error {
				if boots++; boots > 1 {
					return nil
				}
				f, err := os.Create("/root/x")
				if err == nil {
					_, err = f.WriteString("kept")
				}
				return errors.Join(err, f.Sync())
			})
			time.Sleep(time.Second)
			h.PowerLoss()
			h.Restart()
			time.Sleep(time.Second)
			if text, err := h.Disk().ReadFile("/root/x"); looks && string(text) != "kept" {
				w.Failf("the file has %q, %v", text, err)
			}
		})
	}
	// The process remembers what a simulation cannot.
	worlds := 0
	child.Tests["forgetful"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			worlds++
			if worlds == 3 {
				w.Failf("the third time")
			}
		})
	}
}

// A failure is made smaller, fails in another process in the same way, and is kept until it is
// mended.
func TestSmaller(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	dir := t.TempDir()
	run := func(env string, args ...string) child.Result {
		return child.RunIn(t, dir, "lossy", []string{env}, args...)
	}
	first := run("", "-dst.shrink=1m")
	first.Has(t, "It fails because ", " from a to server ", "was dropped", "a's operation ", " is lost", "required: ", "-dst.seeds=kept")
	kept, _ := filepath.Glob(filepath.Join(dir, "testdata/dst/TestChild/*"))
	if len(kept) != 1 {
		t.Fatalf("want one failure that is kept, found %q; output:\n%s", kept, first.Out)
	}
	path, seed := kept[0], filepath.Base(kept[0])
	if text := child.ReadFile(t, path); strings.Count(text, "\nkeep ") != 2 {
		t.Errorf("want a failure that needs one operation and one loss, found:\n%s", text)
	}
	run("", "-dst.seeds=kept").Has(t, "TestChild/kept="+seed, "a number of client a is lost").HasNot(t, "TestChild/seed=")
	run("", "-dst.seed="+seed).HasNot(t, "TestChild/kept=")
	run("VERSION=2", "-dst.seeds=kept", "-test.v").Has(t, "is out of date", "A search found its failure again")
	run("", "-dst.verify", "-dst.shrink=0").Has(t, "TestChild/kept="+seed)
	if r := run("SURE=1", "-dst.verify").Says(t, "no saved failure recurred and "); r.Failed {
		t.Errorf("nothing is lost any more, and yet:\n%s", r.Out)
	}
	if err := os.WriteFile(path, []byte("keep gravity"), 0o644); err != nil {
		t.Fatal(err)
	}
	run("", "-dst.seeds=kept").Has(t, path[len(dir)+1:], "remove the file, or get it back from version control")
}

// A test that does not look at what it is about is told so.
func TestMutations(t *testing.T) {
	const lies, forgets = "fsync of files does nothing: ", "restarted hosts lose their files: "
	child.RunEnv(t, "disk", []string{"LOOKS=1"}, "-dst.mutate", "-dst.seeds=20").Passes(t).Says(t, lies+"noticed under seed ", forgets+"noticed under seed 1: ", "each datagram arrives twice: made no difference")
	child.Run(t, "disk", "-dst.mutate", "-dst.seeds=20").Passes(t).Says(t, lies+"NOT NOTICED", forgets+"NOT NOTICED")
}

func TestNotSmaller(t *testing.T) {
	child.Run(t, "forgetful", "-dst.shrink=1m").Has(t, "the third time", "depends on something outside the simulation").HasNot(t, "It fails", "minimized")
	child.Run(t, "forgetful", "-dst.shrink=soon").Has(t, "-dst.shrink=soon: expected a duration such as 30s, or 0")
}
