package sweep

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
)

// A sweep can run in parts, on several machines. Engines for that start the same command on
// each of them, and tell it by variables which one it is.

// An engine is something that runs a command many times over.
type engine struct {
	name, index, total string // total is "" if it does not tell how many there are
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

// partsVar says how many parts there are, where the engine does not.
const partsVar = "DST_PARTS"

// A part is one of several, from 1.
type part struct {
	n, of uint64
	by    string // that says so
}

const partHelp = "expected a part such as 3/8, the third of eight"

// askedPart returns the part of all seeds that this machine is to run: 1 of 1 if there are
// no others. Doubt tells why that may be wrong.
func askedPart(env func(string) (string, bool)) (p part, doubt string, err error) {
	whole := part{1, 1, ""}
	if text, source := partition.value(); text != "" {
		a, b, _ := strings.Cut(text, "/")
		n, err1 := strconv.ParseUint(a, 10, 32)
		of, err2 := strconv.ParseUint(b, 10, 32)
		if err1 != nil || err2 != nil || n < 1 || n > of {
			return whole, "", fmt.Errorf("%s: %s", source, partHelp)
		}
		return part{n, of, source}, "", nil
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
		total, _ := env(cmp.Or(e.total, partsVar))
		of, err := strconv.ParseUint(total, 10, 32)
		if err != nil {
			return whole, fmt.Sprintf("this seems to be one of many machines that run the same seeds (%s: %s=%s): set %s to their number if they all run the same tests, or else %s=1/1",
				e.name, e.index, text, partsVar, partition.env), nil
		}
		if n := index - e.first + 1; n <= of {
			return part{n, of, e.name}, "", nil
		}
		return whole, "", fmt.Errorf("%s=%s is beyond %s=%s", e.index, text, cmp.Or(e.total, partsVar), total)
	}
	if total, ok := env(partsVar); ok && total != "" {
		return whole, "", fmt.Errorf("%s=%s says how many machines there are, but nothing says which one this is: set %s=3/%[2]s on the third of them", partsVar, total, partition.env)
	}
	return whole, "", nil
}

// pick returns the seeds of the part. Parts are of one size, give or take a seed.
func (p part) pick(seeds []span) []span {
	list := []span{} // and not nil: that nobody asked
	all := count(seeds)
	size, more := all/p.of, all%p.of // the first ones have one more
	from := (p.n-1)*size + min(p.n-1, more)
	to := from + size // is not of it
	if p.n <= more {
		to++
	}
	at := uint64(0)
	for _, s := range seeds {
		n := s.hi - s.lo + 1
		if lo, hi := max(from, at), min(to, at+n); lo < hi {
			list = append(list, span{s.lo + lo - at, s.lo + hi - at - 1})
		}
		at += n
	}
	return list
}

// divide returns the seeds that this machine runs, of those that somebody asked for.
func divide(seeds []span) ([]span, error) {
	if count(seeds) <= 1 {
		return seeds, nil // a failure that runs again
	}
	p, doubt, err := askedPart(os.LookupEnv) // through package os, so that they are in the key of go's test cache
	if err != nil {
		return nil, err
	}
	if path, ok := syscall.Getenv("TEST_SHARD_STATUS_FILE"); ok {
		_ = os.WriteFile(path, nil, 0o666) // Bazel fails a sharded test that does not create it
	}
	mine := p.pick(seeds)
	if doubt != "" {
		notice(doubt)
	}
	if p.of > 1 {
		notice(fmt.Sprintf("seeds %s, part %d of %d (%s): %s\nThe other seeds run only if the other shards run the same tests. If they do not, set %s=1/1.",
			spansText(seeds), p.n, p.of, p.by, cmp.Or(spansText(mine), "none"), partition.env))
	}
	return mine, nil
}
