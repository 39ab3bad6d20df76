//go:build dst

package sweeps

import (
	"bytes"
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
)

// It fails if the first and the third of four datagrams are lost, and no other.
func FuzzLosses(f *testing.F) {
	dst.Fuzz(f, func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(time.Millisecond), Loss: 0.1})
		got := collect(w)
		w.Host("client").Go(func() {
			c, err := net.Dial("udp", "server:7")
			if err != nil {
				w.Fatalf("%v", err)
			}
			for i := range byte(4) {
				c.Write([]byte{i})
				time.Sleep(10 * time.Millisecond)
			}
		})
		time.Sleep(time.Second)
		if bytes.Equal(got(), []byte{1, 3}) {
			w.Failf("two are lost")
		}
	})
}

// Go's engine finds that, and the test says why when it runs what the engine has kept.
func TestFuzz(t *testing.T) {
	dir := t.TempDir()
	run := func(args ...string) child.Result {
		return child.RunIn(t, dir, "lossy", []string{"DST_SHRINK=1m"}, args...)
	}
	run("-test.run=^$", "-test.fuzz=FuzzLosses", "-test.fuzzcachedir="+dir, "-test.parallel=2").Has(t, "two are lost", "Failing input written to testdata/fuzz/FuzzLosses/")
	if kept, _ := filepath.Glob(filepath.Join(dir, "testdata/fuzz/FuzzLosses/*")); len(kept) != 1 {
		t.Fatalf("want one input that fails, found %q", kept)
	}
	run("-test.run=FuzzLosses").Has(t, "UDP packet from client to server", "was dropped (2 times)", "-test.run='^FuzzLosses$/^").HasNot(t, "-dst.seed")
}
