//go:build dst

package processes

import (
	"math"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// Linux keeps the low eight bits of an exit code.
func TestAnyExitCode(t *testing.T) {
	statuses := map[int]int{-1: 255, -13: 243, -256: 0, 256: 0, 257: 1, math.MinInt: 0, math.MaxInt: 255}
	exits := map[string]func(int){"os.Exit": os.Exit, "syscall.Exit": syscall.Exit, "return": func(int) {}}
	for name, exit := range exits {
		for code, want := range statuses {
			dst.Run(t, func(w *dst.World) {
				w.Program("/bin/tool", func() int {
					exit(code)
					return code
				})
				w.Host("parent").Do(func() {
					cmd := exec.Command("/bin/tool")
					_ = cmd.Run() // the status is in ProcessState
					if got := cmd.ProcessState.ExitCode(); got != want {
						w.Failf("%s of %d in a child: got %v, want status %d", name, code, cmd.ProcessState, want)
					}
				})
			}, dst.Seeds(1))
		}
	}
	for code, want := range statuses {
		dst.Run(t, func(w *dst.World) {
			h := w.Host("a", func() error {
				os.Exit(code)
				return nil
			})
			time.Sleep(time.Second)
			err := h.Err()
			if want == 0 && err != nil || want != 0 && (err == nil || err.Error() != "exit status "+strconv.Itoa(want)) {
				w.Failf("os.Exit(%d): got %v, want status %d", code, err, want)
			}
		}, dst.Seeds(1))
	}
}
