package dialect

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// An engine is a CI system that runs one command on several machines, and numbers them in
// environment variables.
type engine struct {
	name, index, total string // total is "" if the engine has no such variable
	first              uint64 // index
}

var engines = []engine{
	{"Bazel's runs_per_test", "TEST_RUN_NUMBER", "", 1},
	// TEST_TOTAL_SHARDS is not used: rules_go runs each test on only one of those shards.
	{"Bazel's shards", "TEST_SHARD_INDEX", "", 0},
	{"Kubernetes", "JOB_COMPLETION_INDEX", "", 0},
	{"GitLab", "CI_NODE_INDEX", "CI_NODE_TOTAL", 1},
	{"CircleCI", "CIRCLE_NODE_INDEX", "CIRCLE_NODE_TOTAL", 0},
	{"Buildkite", "BUILDKITE_PARALLEL_JOB", "BUILDKITE_PARALLEL_JOB_COUNT", 0},
}

// ShardVariables returns the variables of other programs that [FindShard] reads.
func ShardVariables() (names []string) {
	for _, e := range engines {
		names = append(names, e.index, cmp.Or(e.total, PartsVariable))
	}
	return append(names, slurmVariables[:]...)
}

// PartsVariable holds the number of shards, if the engine does not provide it.
const PartsVariable = "DST_PARTS"

// A Shard is one of several shares of a sweep or hunt, counted from 1.
type Shard struct {
	N, Of  uint64
	Source string
}

// Divided reports whether there are other shards. The zero Shard has none.
func (p Shard) Divided() bool { return p.Of > 1 }

// Has reports whether a piece of work belongs to the shard, given a number that all shards agree on.
func (p Shard) Has(hash uint64) bool { return !p.Divided() || hash%p.Of == p.N-1 }

// FindShard returns this machine's shard, which is 1 of 1 if there are no others. Doubt says why
// that may be wrong.
func FindShard(part Value, env func(string) (string, bool)) (p Shard, doubt string, err error) {
	whole := Shard{1, 1, ""}
	if text, source := part.Text, part.Source; text != "" {
		a, b, _ := strings.Cut(text, "/")
		n, err1 := strconv.ParseUint(a, 10, 32)
		of, err2 := strconv.ParseUint(b, 10, 32)
		if err1 != nil || err2 != nil || n < 1 || n > of {
			return whole, "", fmt.Errorf("%s: expected a shard such as 3/8, the third of eight", source)
		}
		return Shard{n, of, source}, "", nil
	}
	for _, e := range engines {
		text, ok := env(e.index)
		if !ok {
			continue
		}
		index, err := strconv.ParseUint(text, 10, 32)
		if err != nil || index < e.first {
			continue // it means something else
		}
		total, _ := env(cmp.Or(e.total, PartsVariable))
		of, err := strconv.ParseUint(total, 10, 32)
		if err != nil {
			return whole, fmt.Sprintf("this seems to be one of many machines that run the same seeds (%s: %s=%s): set %s to their number if they all run the same tests, or else DST_PART=1/1",
				e.name, e.index, text, PartsVariable), nil
		}
		if n := index - e.first + 1; n <= of {
			return Shard{n, of, e.name}, "", nil
		}
		return whole, "", fmt.Errorf("%s=%s is beyond %s=%s", e.index, text, cmp.Or(e.total, PartsVariable), total)
	}
	if total, ok := env(PartsVariable); ok && total != "" {
		if id, _ := env(slurmVariables[0]); id != "" { // without that variable, the tasks may choose their own seeds
			p, err = SlurmShard(env)
			return p, "", err
		}
		return whole, "", fmt.Errorf("%s=%s says how many machines there are, but nothing says which one this is: set DST_PART=3/%[2]s on the third of them", PartsVariable, total)
	}
	task, _ := SlurmShard(env) // without DST_PARTS, nothing has to be there
	if task.Divided() {
		const format = "this task of a Slurm array runs all its seeds; set %s=%d if all tasks are given the same, or else DST_PART=1/1"
		return whole, fmt.Sprintf(format, PartsVariable, task.Of), nil
	}
	return whole, "", nil
}

// slurmVariables describe a task of a job array.
var slurmVariables = [...]string{
	"SLURM_ARRAY_TASK_ID", "SLURM_ARRAY_TASK_MIN", "SLURM_ARRAY_TASK_MAX", "SLURM_ARRAY_TASK_COUNT",
}

// SlurmShard returns the position of a task among those of its array.
func SlurmShard(env func(string) (string, bool)) (Shard, error) {
	const advice = "set DST_PART, such as 3/8 for the third of eight"
	var values [len(slurmVariables)]uint64
	for i, name := range slurmVariables {
		text, _ := env(name)
		n, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			return Shard{}, fmt.Errorf("%s: expected a number, found %q; %s", name, text, advice)
		}
		values[i] = n
	}
	id, first, last, count := values[0], values[1], values[2], values[3]
	step := uint64(1)
	if count > 1 {
		step = max((last-first)/(count-1), 1)
	}
	evenlySpaced := first+step*(count-1) == last && (id-first)%step == 0
	if !evenlySpaced || id < first || id > last {
		const format = "expected a Slurm array of evenly spaced indices, found task %d among %d from %d to %d; %s"
		return Shard{}, fmt.Errorf(format, id, count, first, last, advice)
	}
	return Shard{(id-first)/step + 1, count, "Slurm"}, nil
}

// Pick returns the seeds of the shard. The first shards get the remainder, one seed each.
func (p Shard) Pick(seeds Seeds) Seeds {
	size, rest := seeds.Len()/p.Of, seeds.Len()%p.Of
	return seeds.Slice((p.N-1)*size+min(p.N-1, rest), p.N*size+min(p.N, rest))
}
