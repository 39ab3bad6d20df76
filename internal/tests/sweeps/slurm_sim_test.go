//go:build dst

package sweeps

import (
	"strings"
	"testing"
)

func TestSeedsOfSlurmTask(t *testing.T) {
	const task = "DST_PART= SLURM_ARRAY_TASK_ID=2 SLURM_ARRAY_TASK_MIN=1 SLURM_ARRAY_TASK_MAX=4 SLURM_ARRAY_TASK_COUNT=4 "
	for words, want := range map[string]string{
		"-dst.seeds=101-108":          `{"lo":101,"hi":108}`,
		"-dst.seeds=8 -dst.from=101":  `{"lo":101,"hi":108}`,
		"-dst.seeds=8 -dst.time=1h":   `{"lo":1,"hi":8}`,
		"-dst.seeds=8 DST_PARTS=4":    `{"lo":3,"hi":4}`,
		"-dst.seeds=8 -dst.budget=1h": `{"lo":3,"hi":4}`,
		"-dst.time=1ns":               `{"lo":250000000001,"hi":500000000000}`,
	} {
		p := newProject(t, "quick")
		p.run(strings.Fields(task + words + " -dst.workers=0 -dst.json=results")...).Passes(t)
		if plan := firstLines(p.read("results"), 1); !strings.Contains(plan, `"seeds":[`+want+`]`) {
			t.Errorf("%s: got %swant the seeds %s", words, plan, want)
		}
	}
}
