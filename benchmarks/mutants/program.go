package main

import (
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

const (
	defaultSeeds = 30
	seedBudget   = 4 * time.Second // of CPU time, on average
)

// A program is a public module, with an example that tests it under AllChecks.
type program struct {
	name, module, version string
	example, test         string
	omit                  []string // files of the example that would only slow the build
}

var programs = []program{
	{
		name: "bbolt", module: "go.etcd.io/bbolt", version: "v1.4.3",
		example: "examples/stores", test: "TestBolt", omit: []string{"pebble_test.go", "leveldb_test.go"},
	},
	{
		name: "goleveldb", module: "github.com/syndtr/goleveldb", version: "v1.0.1-0.20220721030215-126854af5e6d",
		example: "examples/stores", test: "TestLevelDB", omit: []string{"pebble_test.go", "bbolt_test.go"},
	},
	{
		name: "websocket", module: "github.com/coder/websocket", version: "v1.8.13",
		example: "examples/websocket", test: "TestEcho",
	},
	{
		name: "memberlist", module: "github.com/hashicorp/memberlist", version: "v0.5.3",
		example: "examples/memberlist", test: "TestTen",
	},
	{
		name: "grpc", module: "google.golang.org/grpc", version: "v1.81.1",
		example: "examples/grpc", test: "TestCalls",
	},
}

// A build is a program's test, compiled with all of its mutants.
type build struct {
	test    *lab.Copy
	binary  []byte
	sites   []site
	reached []site // by the unmutated test
}

// build compiles the test, and checks that it passes without a mutation.
func (p program) build(ctx context.Context, w *lab.Workspace) (*build, error) {
	test, err := w.Copy(lab.Subject{Dir: p.example, Package: ".", Test: p.test}, "mutants-"+p.name)
	if err != nil {
		return nil, err
	}
	for _, file := range p.omit {
		if err := os.Remove(filepath.Join(test.Root, file)); err != nil {
			return nil, err
		}
	}
	fork, err := test.Fork(ctx, p.module, p.version)
	if err != nil {
		return nil, err
	}
	in := instrumenter{program: p}
	if err := in.tree(fork); err != nil {
		return nil, err
	}
	profile := filepath.Join(test.Output, "cover.out")
	test.BuildFlags = []string{"-covermode=count", "-coverpkg=" + path.Join(p.module, switchPackage)}
	test.RunFlags = []string{"-test.failfast", "-test.coverprofile=" + profile}
	// A patched binary keeps its build ID, so the go command would take it to be up to date.
	if err := os.RemoveAll(test.Binary()); err != nil {
		return nil, err
	}
	if err := test.Build(ctx, false); err != nil {
		return nil, err
	}
	b := &build{test: test, sites: in.sites}
	if b.binary, err = os.ReadFile(test.Binary()); err != nil {
		return nil, err
	}
	if r, err := b.sweep(ctx, p.name+" unmutated", unmutated); err != nil {
		return nil, err
	} else if r.Caught {
		return nil, fmt.Errorf("expected the unmutated test to pass; see %s", test.Output)
	}
	b.reached, err = reachedSites(profile, b.sites)
	return b, err
}

// sweep runs the test without the site that has this index, and prints the result.
func (b *build) sweep(ctx context.Context, name string, index int) (result, error) {
	if err := writeMutant(b.test.Binary(), b.binary, index); err != nil {
		return result{}, err
	}
	seeds := *seedsFlag
	budget := time.Duration(seeds) * seedBudget
	runs, cpu, err := b.test.Sweep(ctx, budget, 1, uint64(seeds))
	if err != nil {
		return result{}, err
	}
	r, err := judge(runs, seeds)
	if err != nil {
		return r, fmt.Errorf("%w; run it alone, and see %s", err, b.test.Output)
	}
	fmt.Printf("%s: %s (%.1f CPU s) %s\n", name, r, cpu.Seconds(), r.Failure)
	return r, nil
}

// A result is the outcome of a mutant's sweep. Seed, Kind and Failure describe the first failure.
type result struct {
	Caught  bool              `json:"caught"`
	Seed    uint64            `json:"seed,omitempty"`
	Kind    event.FailureKind `json:"kind,omitempty"`
	Failure string            `json:"failure,omitempty"`
}

func (r result) String() string {
	if !r.Caught {
		return "survived"
	}
	return fmt.Sprintf("%s, seed %d", r.Kind, r.Seed)
}

// judge returns an error unless the program failed a seed or passed all.
func judge(runs []report.Seed, seeds int) (result, error) {
	for _, run := range runs {
		if run.Verdict == report.Passed {
			continue
		}
		if run.Verdict != report.Failed || len(run.Failures) == 0 {
			return result{}, fmt.Errorf("expected a pass or a failure, found seed %d %s", run.Seed, run.Verdict)
		}
		f := run.Failures[0]
		if f.Kind == event.ToolError || f.Kind == event.Divergence {
			return result{}, fmt.Errorf("dst could not judge seed %d: %s", run.Seed, f.Headline())
		}
		return result{Caught: true, Seed: run.Seed, Kind: f.Kind, Failure: f.Headline()}, nil
	}
	if len(runs) != seeds {
		return result{}, fmt.Errorf("expected %d seeds within the CPU budget, found %d", seeds, len(runs))
	}
	return result{}, nil
}
