//go:build linux

// Speed measures the CPU time and memory of sweeps. Run it from the repository root:
//
//	go run ./benchmarks/speed [-against REVISION] [-run REGEXP] [-rounds N] [-workers N]
//
// docs/measurements.md describes the method and holds the results.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"syscall"
)

var (
	againstFlag = flag.String("against", "HEAD", "compare the working tree with this git `revision`")
	runFlag     = flag.String("run", "", "take the measurements whose names match this `regexp`")
	roundsFlag  = flag.Int("rounds", 7, "`number` of rounds in each comparison")
	workersFlag = flag.Uint("workers", 0, "run seeds in this `number` of worker processes")
)

var (
	httpCrash = workload{dir: "internal/compare", test: "TestHTTPCrash", seeds: 4000}
	sleeps    = workload{dir: "internal/compare", test: "TestSleeps", seeds: 1000}
	naiveCalm = workload{dir: "examples/udpservice", test: "TestNaiveCalm", seeds: 5000}
	etcd      = workload{dir: "examples/etcd", test: "TestStore", seeds: 20, service: true, checks: "etcd_test.go"}
	nats      = workload{dir: "examples/nats", test: "TestOrders", seeds: 20, service: true, checks: "nats_test.go"}
	raft      = workload{dir: "examples/raft", test: "TestLinearizable", seeds: 20, service: true, checks: "sim_test.go"}
	serf      = workload{dir: "examples/serf", test: "TestTags", seeds: 20, service: true, checks: "serf_test.go"}
	turn      = workload{dir: "benchmarks/speed/testdata/turn", test: "TestTURN", seeds: 100, service: true, portable: true}
	olric     = workload{dir: "benchmarks/causes/testdata/olric", test: "TestFaults", seeds: 40, service: true}
	chaos     = workload{dir: "examples/databases/cost", test: "TestChaos", seeds: 20, unit: "boots", portable: true}
	queries   = workload{dir: "examples/databases/cost", test: "TestQueries", seeds: 3, unit: "queries", portable: true}
	idle      = workload{dir: "examples/databases/cost", test: "TestIdle", seeds: 10, unit: "idle minutes", portable: true}
	boots     = workload{dir: "testdata/speed", test: "TestBoots", seeds: 300}
	restarts  = workload{dir: "testdata/speed", test: "TestRestarts"}

	// Now and then a seed exceeds the memory limit, which ends its sweep. The first rounds of these have none.
	stan = workload{dir: "benchmarks/causes/testdata/stan", test: "TestStan", seeds: 20, skipped: 1000, service: true}
)

// A measurement is one line of the output.
type measurement struct {
	name     string
	take     func(*lab, workload) (string, error)
	workload workload
}

var measurements = []measurement{
	{"speed/HTTPCrash", (*lab).speedup, httpCrash},
	{"speed/NaiveCalm", (*lab).speedup, naiveCalm},
	{"speed/Sleeps", (*lab).speedup, sleeps},
	{"cluster/etcd", (*lab).speedup, etcd},
	{"cluster/NATS", (*lab).speedup, nats},
	{"cluster/raft", (*lab).speedup, raft},
	{"cluster/Serf", (*lab).speedup, serf},
	{"cluster/TURN", (*lab).speedup, turn},
	{"cluster/stan", (*lab).speedup, stan},
	{"cluster/olric", (*lab).speedup, olric},
	{"checks/etcd", (*lab).checkingCost, etcd},
	{"checks/NATS", (*lab).checkingCost, nats},
	{"checks/raft", (*lab).checkingCost, raft},
	{"checks/Serf", (*lab).checkingCost, serf},
	{"postgres/Chaos", (*lab).speedup, chaos},
	{"postgres/Queries", (*lab).speedup, queries},
	{"postgres/Idle", (*lab).speedup, idle},
	{"linking/Boots", (*lab).linkingCost, boots},
	{"memory/HTTPCrash", (*lab).memory, httpCrash},
	{"memory/NaiveCalm", (*lab).memory, naiveCalm},
	{"memory/Main", (*lab).memory, restarts},
	{"memory/raft", (*lab).memory, raft},
}

func main() {
	flag.Parse()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "speed:", err)
		os.Exit(1)
	}
}

func run() error {
	pattern, err := regexp.Compile(*runFlag)
	switch {
	case err != nil:
		return fmt.Errorf("-run: %w", err)
	case flag.NArg() > 0:
		return fmt.Errorf("expected only flags, found %q; name a revision with -against", flag.Arg(0))
	case *roundsFlag < 1:
		return fmt.Errorf("expected at least 1 for -rounds, found %d", *roundsFlag)
	}
	selected := slices.DeleteFunc(slices.Clone(measurements), func(m measurement) bool { return !pattern.MatchString(m.name) })
	if len(selected) == 0 {
		return fmt.Errorf("-run %q matches no measurement; try speed, cluster, checks, postgres, linking or memory", pattern)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	l, err := newLab(ctx, *againstFlag)
	if err != nil {
		return err
	}
	defer l.close()
	for _, m := range selected {
		result, err := m.take(l, m.workload)
		if err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
		fmt.Printf("%-17s %s\n", m.name, result)
	}
	return nil
}
