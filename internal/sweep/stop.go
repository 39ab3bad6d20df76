package sweep

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/rerun"
)

// stopTimes returns the virtual times at which a debugger is to stop.
func stopTimes() ([]time.Duration, error) {
	text, source := stopping.value()
	if text == "" {
		return nil, nil
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return nil, fmt.Errorf("%s: expected a duration since the world began, such as 3.239ms", source)
	}
	return []time.Duration{d}, nil
}

// debug returns the command that runs the test under Delve, in a shell of dstrewrite env.
func (r *runner) debug(seeds string) string {
	run := strings.Join(slices.Concat([]string{"-test.run=" + rerun.Word(runPattern(r.t.Name()))}, r.modes("-test."), r.runFlags()), " ")
	if testFlag("paniconexit0") != "true" { // see command
		return fmt.Sprintf("dlv exec %s -- %s %s", rerun.Word(os.Args[0]), run, seeds)
	}
	return fmt.Sprintf("dlv test %s -- %s %s", rerun.Word(PackagePath()), run, seeds)
}
