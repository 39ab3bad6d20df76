//go:build dst

package antithesis

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/dstkit/dst"
)

func TestFalseAssertionsFail(t *testing.T) {
	violate := func() { assert.Always(false, "planted", map[string]any{"state": strings.Repeat("x", 100_000)}) }
	for name, body := range map[string]func(*dst.World){
		"large details": func(w *dst.World) { w.Host("a").Do(violate) },
		"body":          func(*dst.World) { violate() },
		"body again":    func(*dst.World) { violate() },
		"unfinished line": func(w *dst.World) {
			w.Host("a").Do(func() {
				fmt.Fprint(os.Stderr, "loading... ")
				assert.Unreachable("planted", nil)
			})
		},
		"child process": func(w *dst.World) {
			w.Program("child", func() int { violate(); return 0 })
			w.Host("a").Do(func() {
				cmd := exec.Command("child")
				cmd.Env = []string{}
				if err := cmd.Run(); err != nil {
					w.Failf("%v", err)
				}
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, body, dst.Antithesis(), dst.Twice(), dst.ExpectFailure(`does not hold: "planted"`))
		})
	}
}

func TestUnreachedAssertionsFail(t *testing.T) {
	if os.Getenv("UNREACHED") != "" {
		dst.Run(t, func(w *dst.World) {
			if w.Seed() == 0 {
				assert.Reachable("line", nil)
				assert.AlwaysLessThan(1, 2, "bound", nil)
				assert.AlwaysOrUnreachable(true, "optional", nil)
			}
		}, dst.Antithesis())
		return
	}
	cmd := exec.Command(os.Args[0], "-test.run=^TestUnreachedAssertionsFail$", "-dst.seeds=100")
	cmd.Env = append(os.Environ(), "UNREACHED=1", "DST_RECORD=")
	out, err := cmd.CombinedOutput()
	for name, want := range map[string]bool{"line": true, "bound": true, "optional": false, "planted": false} {
		if got := strings.Contains(string(out), `"`+name+`": never reached`); got != want || err == nil {
			t.Errorf("%q reported: %t, want %t; %v\n%s", name, got, want, err, out)
		}
	}
}
