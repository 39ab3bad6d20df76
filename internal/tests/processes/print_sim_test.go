//go:build dst

package processes

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/dstkit/dst"
)

func TestPrintlnWritesToTheHost(t *testing.T) {
	long := strings.Repeat("x", 10_000)
	dst.Run(t, func(w *dst.World) {
		w.Program("tool", func() int {
			print(long, 1, long)
			println(true)
			return 0
		})
		h := w.Host("a")
		h.Do(func() {
			println("port", 8080)
			if out, err := exec.Command("tool").CombinedOutput(); string(out) != long+"1"+long+"true\n" {
				w.Failf("the child printed %d bytes, %v; want %d", len(out), err, 2*len(long)+6)
			}
		})
		if out := h.Output(); len(out) != 1 || out[0].Text != "port 8080" || out[0].FD != 2 {
			w.Failf("the host printed %v, want \"port 8080\" on descriptor 2", out)
		}
	}, dst.Twice())
}
