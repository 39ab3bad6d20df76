//go:build dst

package antithesis

import (
	"os"
	"os/exec"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst"
)

func runs(program func() error) func(*dst.World) {
	return func(w *dst.World) {
		w.Host("a").Do(func() {
			if err := program(); err != nil {
				w.Failf("%v", err)
			}
		})
	}
}

// The program's version of the SDK does nothing without a build tag, which dst adds.
func TestSDKThatIsOffByDefault(t *testing.T) {
	dst.Run(t, runs(dst.Main("./testdata/noop", "x")), dst.Antithesis(), dst.ExpectFailure(`does not hold: "no arguments"`))
	dst.Run(t, runs(dst.Main("./testdata/noop")), dst.Antithesis())
}

// Version 0.4.3 of the SDK can only be turned on with cgo. Without it, the test must say so.
func TestSDKThatNeedsCgo(t *testing.T) {
	if os.Getenv("OLD") != "" {
		dst.Run(t, runs(dst.Main("./testdata/old", "x")), dst.Antithesis(), dst.Seeds(1))
		return
	}
	want := "assertions of ./testdata/old, whose SDK is turned off: pass -tags=enable_antithesis_sdk"
	build, _ := debug.ReadBuildInfo()
	if slices.Contains(build.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: "1"}) {
		want = `does not hold: "no arguments"`
	}
	cmd := exec.Command(os.Args[0], "-test.run=^TestSDKThatNeedsCgo$", "-test.v", "-dst.shrink=0")
	cmd.Env = append(os.Environ(), "OLD=1", "DST_RECORD=")
	out, err := cmd.CombinedOutput()
	if !strings.Contains(string(out), want) {
		t.Errorf("the output lacks %q: %v\n%s", want, err, out)
	}
}
