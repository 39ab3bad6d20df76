//go:build dst && amd64

package commands_test

import (
	"os"
	"os/exec"
	"testing"

	"github.com/dstkit/dst"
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
