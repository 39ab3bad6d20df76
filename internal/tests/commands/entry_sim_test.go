//go:build dst && amd64

package commands_test

import (
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

func TestShortcutsAreInvisible(t *testing.T) {
	program := build(t, "cc", "testdata/entry.c", "-w", "-o")
	if os.Getenv("DST_LINUX") != "" {
		if out, err := exec.CommandContext(t.Context(), program).CombinedOutput(); err != nil {
			t.Errorf("on Linux: %v: %s", err, out)
		}
	}
	dst.Run(t, func(w *dst.World) {
		if out, err := run(w.Host("a"), program); err != nil {
			w.Failf("%v: %s", err, out)
		}
	}, dst.Seeds(3))
}

func TestReadAheadKeepsDiskFaults(t *testing.T) {
	program := build(t, "cc", "testdata/entry.c", "-w", "-o")
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		if err := h.Disk().WriteFile("/file", []byte("abc")); err != nil {
			w.Fatalf("%v", err)
		}
		h.Disk().SetFaults(simfs.Faults{ReadLatency: simnet.Constant(50 * time.Millisecond)}, "/file")
		if out, err := run(h, program, "/file"); err != nil || out != "50 50 50 50 \n" {
			w.Failf("%v: the reads took %q, want 50 ms each", err, out)
		}
		h.Disk().SetFaults(simfs.Faults{ReadError: 1}, "/file")
		if out, err := run(h, program, "/file"); err == nil {
			w.Failf("no read failed: %q", out)
		}
	}, dst.Seeds(2))
}
