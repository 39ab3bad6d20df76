//go:build dst

package antithesis

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/dstkit/dst"
)

// sweep lets a host draw that many numbers under each seed.
func sweep(t *testing.T, n int) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("lottery", func() error {
			draw(n)
			return nil
		})
		for h.Running() {
			h.Do(func() {})
		}
		if out := h.Output(); len(out) > 0 {
			w.Failf("the host wrote %q", out[0].Text)
		}
	}, dst.Seeds(100), dst.Antithesis(), dst.AllowMissed())
}

// Twenty numbers are drawn quickly.
func TestFew(t *testing.T) { sweep(t, 20) }

// For 90 numbers it takes more draws than the program thinks, under some seeds. They fail, and
// the table has all assertions, also those that were not reached.
func TestMany(t *testing.T) {
	if os.Getenv("MANY") != "" {
		sweep(t, 90)
		return
	}
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(exe, "-test.run=^TestMany$", "-dst.seeds=1-100")
	cmd.Env = append(os.Environ(), "MANY=1", "DST_SHRINK=0", "DST_RECORD=")
	out, err := cmd.CombinedOutput()
	if err == nil {
		t.Errorf("no seed failed")
	}
	for _, want := range []string{
		`of virtual time: host lottery: assert.Always does not hold: "there are few draws" at lottery.go:19`,
		`{"numbers":`,
		"100       100  Sometimes   a number comes twice\n",
		"  Reached     a draw is long\n",
		"  0         0  Unreachable there are not so many numbers\n",
	} {
		if !strings.Contains(string(out), want) {
			t.Errorf("the output does not have %q", want)
		}
	}
	if t.Failed() {
		t.Logf("%s", out)
	}
}
