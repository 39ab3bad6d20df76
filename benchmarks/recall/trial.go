package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/report"
)

const releaseCPU = 10 * time.Minute // shared by the tests of a release

// A trial is one test on one release.
type trial struct {
	system  *system
	release release
	test    string
}

func (t trial) key() string { return path.Join(t.release.Version, t.test) }

func (t trial) name() string { return path.Join(clusterGroup, t.system.Name, t.key()) }

func (s *system) trials() []trial {
	var trials []trial
	for _, r := range s.Releases {
		for _, test := range r.Tests {
			trials = append(trials, trial{system: s, release: r, test: test})
		}
	}
	return trials
}

// rawRuns is what a trial leaves in the work directory, so that it can be counted again.
type rawRuns struct {
	CPU   time.Duration `json:"cpu"`
	Seeds []seedRun     `json:"seeds"`
}

type seedRun struct {
	report.Seed
	Events string `json:"events,omitempty"` // once a symptom has needed them
}

// messages returns those of all failures, since the first may be one that the example sets aside.
func (r seedRun) messages() string {
	var lines []string
	for _, f := range r.Failures {
		lines = append(lines, f.Message)
	}
	return strings.Join(lines, "\n")
}

func rawFile(c *lab.Copy) string { return filepath.Join(c.Output, "seeds.json") }

// measure sweeps the trial, unless -recount is set, and records its tally.
func (t trial) measure(ctx context.Context, w *lab.Workspace) error {
	subject := lab.Subject{Dir: t.system.Dir, Package: ".", Test: t.test, Module: t.system.Module, Buggy: t.release.Version}
	c, err := w.Copy(subject, t.name())
	if err != nil {
		return err
	}
	if !*recountFlag {
		if err := t.sweep(ctx, c); err != nil {
			return err
		}
	}
	raw, err := t.readRuns(ctx, c)
	if err != nil {
		return err
	}
	if err := t.system.loadResults(); err != nil { // another run may have saved some since
		return err
	}
	t.system.results[t.key()] = t.count(raw)
	return errors.Join(lab.WriteJSON(t.system.ResultsFile(), t.system.results), writeTable())
}

// sweep runs seeds from 1 on until the budget is spent, whatever their verdicts.
func (t trial) sweep(ctx context.Context, c *lab.Copy) error {
	if err := t.build(ctx, c); err != nil {
		return err
	}
	budget := releaseCPU / time.Duration(len(t.release.Tests))
	seeds, cpu, err := c.SweepFor(ctx, budget)
	if err != nil {
		return err
	}
	raw := rawRuns{CPU: cpu}
	for _, seed := range seeds {
		raw.Seeds = append(raw.Seeds, seedRun{Seed: seed})
	}
	return lab.WriteJSON(rawFile(c), raw)
}

// build compiles the copy of the example with the trial's release.
func (t trial) build(ctx context.Context, c *lab.Copy) error {
	// Build selects the version of a library. That of a program is in the argument of dst.Main.
	program := regexp.MustCompile(regexp.QuoteMeta(c.Module) + `@[^"]+`)
	unused := maps.Clone(t.release.Spellings)
	err := c.Rewrite(func(_, source string) (string, error) {
		for _, current := range slices.Sorted(maps.Keys(t.release.Spellings)) {
			if strings.Contains(source, current) {
				delete(unused, current)
			}
			source = strings.ReplaceAll(source, current, t.release.Spellings[current])
		}
		return program.ReplaceAllLiteralString(source, c.Module+"@"+c.Buggy), nil
	})
	if err != nil {
		return err
	}
	if len(unused) > 0 {
		return fmt.Errorf("expected %q in %s; update the spellings", slices.Sorted(maps.Keys(unused)), c.Dir)
	}
	return c.Build(ctx, false)
}

// readRuns returns the runs of the last sweep, with the events that the symptoms need. Recording
// events slows a run down, so those seeds are replayed outside of the budget.
func (t trial) readRuns(ctx context.Context, c *lab.Copy) (rawRuns, error) {
	var raw rawRuns
	if err := lab.ReadJSON(rawFile(c), &raw); err != nil {
		return raw, err
	}
	for i, r := range raw.Seeds {
		needed := slices.ContainsFunc(t.symptoms(), func(s symptom) bool { return s.needsEvents(r) })
		if !needed || r.Events != "" {
			continue
		}
		events, err := c.Events(ctx, releaseCPU, r.Seed)
		if err != nil {
			return raw, err
		}
		raw.Seeds[i].Events = events
	}
	return raw, lab.WriteJSON(rawFile(c), raw)
}
