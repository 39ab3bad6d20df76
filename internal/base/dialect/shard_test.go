package dialect

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// Together, the parts are all seeds, each once and in order.
func TestPick(t *testing.T) {
	for _, text := range []string{"1", "7", "100000", "5-9,20,30-41", "0,18446744073709551615"} {
		seeds, err := ParseSeeds(text)
		if err != nil {
			t.Fatal(err)
		}
		for of := uint64(1); of <= 9; of++ {
			var all Seeds
			least, most := seeds.Len(), uint64(0)
			for n := uint64(1); n <= of; n++ {
				mine := Shard{n, of, ""}.Pick(seeds)
				if mine == nil {
					t.Errorf("seeds %s, part %d of %d: nil means that nobody asked for seeds", text, n, of)
				}
				least, most = min(least, mine.Len()), max(most, mine.Len())
				all = append(all, mine...)
			}
			if all.Len() != seeds.Len() || !slices.Equal(union(all), seeds) || most-least > 1 {
				t.Errorf("seeds %s in %d parts of %d to %d: %v", text, of, least, most, all)
			}
		}
	}
}

func slurm(id, first, last, count int) string {
	const format = "DST_PARTS=%[4]d SLURM_ARRAY_TASK_ID=%[1]d SLURM_ARRAY_TASK_MIN=%d SLURM_ARRAY_TASK_MAX=%d SLURM_ARRAY_TASK_COUNT=%d"
	return fmt.Sprintf(format, id, first, last, count)
}

func TestAskedPart(t *testing.T) {
	for _, tt := range []struct {
		env       string
		n, of     uint64
		doubt     string
		err       string
		partition string
	}{
		{env: "", n: 1, of: 1},
		{env: "TEST_SHARD_INDEX=2 TEST_TOTAL_SHARDS=8", n: 1, of: 1, doubt: "Bazel's shards"},
		{env: "TEST_SHARD_INDEX=2 TEST_TOTAL_SHARDS=8 DST_PARTS=8", n: 3, of: 8},
		{env: "CI_NODE_INDEX=3 CI_NODE_TOTAL=8", n: 3, of: 8},
		{env: "CIRCLE_NODE_INDEX=0 CIRCLE_NODE_TOTAL=1", n: 1, of: 1},
		{env: "BUILDKITE_PARALLEL_JOB=7 BUILDKITE_PARALLEL_JOB_COUNT=8", n: 8, of: 8},
		{env: "JOB_COMPLETION_INDEX=2 DST_PARTS=8", n: 3, of: 8},
		{env: "TEST_RUN_NUMBER=1 DST_PARTS=8", n: 1, of: 8},
		{env: slurm(0, 0, 7, 8), n: 1, of: 8},
		{env: slurm(103, 101, 108, 8), n: 3, of: 8},
		{env: slurm(12, 0, 12, 4), n: 4, of: 4},
		{env: slurm(5, 5, 5, 1), n: 1, of: 1},
		{env: slurm(5, 5, 5, 1), partition: "5/8", n: 5, of: 8},
		{env: slurm(2, 1, 8, 3), err: "evenly spaced indices, found task 2 among 3 from 1 to 8"},
		{env: slurm(2, 1, 7, 3), err: "evenly spaced"},
		{env: slurm(2, 1, 4, 4) + " DST_PARTS=", n: 1, of: 1, doubt: "set DST_PARTS=4"},
		{env: slurm(2, 1, 8, 3) + " DST_PARTS=", n: 1, of: 1},
		{env: slurm(2, 1, 4, 4) + " CI_NODE_INDEX=3 CI_NODE_TOTAL=8", n: 3, of: 8},
		{env: "SLURM_ARRAY_TASK_ID=2", n: 1, of: 1},
		{env: "SLURM_ARRAY_TASK_ID=2 DST_PARTS=4", err: `SLURM_ARRAY_TASK_MIN: expected a number, found ""`},
		{env: "JOB_COMPLETION_INDEX=2", n: 1, of: 1, doubt: "Kubernetes: JOB_COMPLETION_INDEX=2"},
		{env: "JOB_COMPLETION_INDEX=8 DST_PARTS=8", err: "JOB_COMPLETION_INDEX=8 is beyond DST_PARTS=8"},
		{env: "DST_PARTS=8", err: "nothing says which one this is"},
		{env: "CI_NODE_INDEX=1 CI_NODE_TOTAL=8", partition: "2/3", n: 2, of: 3},
		{partition: "0/3", err: "-dst.part=0/3: expected a shard such as 3/8"},
		{partition: "4/3", err: "-dst.part=4/3: expected"},
		{partition: "3", err: "-dst.part=3: expected"},
	} {
		env := map[string]string{}
		for _, v := range strings.Fields(tt.env) {
			name, value, _ := strings.Cut(v, "=")
			env[name] = value
		}
		p, doubt, err := FindShard(value("part", tt.partition, nil), func(name string) (string, bool) { v, ok := env[name]; return v, ok })
		switch {
		case tt.err != "":
			if err == nil || !strings.Contains(err.Error(), tt.err) {
				t.Errorf("%s %s: error %v, want %s", tt.env, tt.partition, err, tt.err)
			}
		case err != nil || p.N != tt.n || p.Of != tt.of || (doubt != "") != (tt.doubt != "") || !strings.Contains(doubt, tt.doubt):
			t.Errorf("%s %s: part %d of %d, %q, %v; want %d of %d, %q", tt.env, tt.partition, p.N, p.Of, doubt, err, tt.n, tt.of, tt.doubt)
		}
	}
}
