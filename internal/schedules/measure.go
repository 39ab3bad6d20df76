//go:build linux && (amd64 || arm64)

package schedules

import (
	"fmt"
	"io"

	"github.com/dstkit/dst/sched"
)

// mix stands for the strategies that seeds draw.
const mix = "default"

// Hunt stands for the drawn strategies with stalls, as dst hunt uses them.
const Hunt = "hunt"

// Missed returns the names of the programs that pass under all of the first seeds.
func Missed(programs []Program, strategy string, seeds uint64) (names []string) {
	for _, p := range programs {
		var problem error
		for seed := uint64(1); seed <= seeds && problem == nil; seed++ {
			problem, _ = Try(p, strategy, seed)
		}
		if problem == nil {
			names = append(names, p.Name)
		}
	}
	return names
}

// Measure tries each program under each strategy, and under the one that its seed draws, with so many seeds, and writes a line for
// each of these: strategy, how often the program failed, of how many runs, steps made, name
// of the program. One that goes on for long has fewer runs.
func Measure(out io.Writer, programs []Program, seeds uint64) {
	for _, strategy := range append(sched.Strategies(), mix) {
		for _, p := range programs {
			failed, runs, steps := 0, uint64(0), uint64(0)
			for runs < seeds && (runs < 10 || steps < 200*seeds) {
				runs++
				err, n := Try(p, strategy, runs)
				if err != nil {
					failed++
				}
				steps += n
			}
			fmt.Fprintf(out, "measured %s %d %d %d %s\n", strategy, failed, runs, steps, p.Name)
		}
	}
}
