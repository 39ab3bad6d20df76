package main

import (
	"context"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/report/ci"
)

// An outcome is the result of one hunt.
type outcome struct {
	Seeds int           `json:"seeds"` // of all tests together
	CPU   time.Duration `json:"cpu"`   // without builds

	// These lists have only tests of the baseline.
	Misses []test `json:"misses,omitempty"` // passed under no seed
	Flaky  []test `json:"flaky,omitempty"`
	Timing []test `json:"timing,omitempty"` // timing-sensitive, and not flaky
}

// hunt runs each test under the given number of seeds, or with 0, within a hunt's default budget.
func (s *suite) hunt(ctx context.Context, dst, dir, output string, seeds int) (*outcome, error) {
	// The empty /run hides the sockets of the machine's own servers.
	args := []string{"sh", "-c", `mount -t tmpfs tmpfs /run && exec "$@"`, "sh",
		dst, "hunt", "-json", "-junit=" + output + ".xml", "-tags=" + s.Tags}
	if seeds > 0 {
		args = append(args, "-time=24h", fmt.Sprint("-seeds=", seeds))
	}
	for _, with := range s.with() {
		args = append(args, "-with="+with)
	}
	for _, v := range s.Env {
		args = append(args, "-env="+v)
	}
	j := lab.Job{Dir: dir, Args: slices.Concat(args, s.Flags, s.Packages), Budget: maxCPU, Output: output}
	report, cpu, err := j.Run(ctx)
	if err != nil {
		return nil, err
	}
	junit, err := os.ReadFile(output + ".xml")
	if err != nil {
		return nil, err
	}
	o, err := s.judge(report, junit)
	if err != nil {
		return nil, err
	}
	o.CPU = cpu
	return o, nil
}

// judge compares a hunt with the baseline. Only the JUnit report names the tests without findings.
func (s *suite) judge(report, junit []byte) (*outcome, error) {
	var h struct {
		Flaky, TimingSensitive, Undecided, Simulated []ci.Finding
		Totals                                       struct{ Seeds int }
	}
	if err := json.Unmarshal(report, &h); err != nil {
		return nil, fmt.Errorf("expected JSON from dst hunt: %w", err)
	}
	var x struct {
		Cases []struct {
			Package string    `xml:"classname,attr"`
			Name    string    `xml:"name,attr"`
			Error   *omission `xml:"error"`
			Skipped *struct{} `xml:"skipped"`
		} `xml:"testsuite>testcase"`
	}
	if err := xml.Unmarshal(junit, &x); err != nil {
		return nil, fmt.Errorf("expected JUnit XML from dst hunt: %w", err)
	}
	passed := map[test]bool{}
	for _, c := range x.Cases {
		passed[s.test(c.Package, c.Name)] = c.Skipped == nil && (c.Error == nil || c.Error.afterSeeds())
	}
	// A test with findings passes only if some seed has none of them, in any subtest.
	failed := map[test][]uint64{}
	for _, f := range slices.Concat(h.Flaky, h.TimingSensitive, h.Undecided, h.Simulated) {
		for _, c := range f.Tests {
			t := s.test(c.Package, c.Test)
			failed[t] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(failed[t], c.Seeds))))
			passed[t] = uint64(len(failed[t])) < c.Ran
		}
	}
	for _, t := range s.testsOf(h.Simulated) {
		passed[t] = false // even if it skips under other seeds
	}
	o := &outcome{Seeds: h.Totals.Seeds, Flaky: s.testsOf(h.Flaky)}
	o.Timing = slices.DeleteFunc(s.testsOf(h.TimingSensitive), func(t test) bool { return slices.Contains(o.Flaky, t) })
	o.Misses = slices.DeleteFunc(slices.Clone(s.results.Baseline), func(t test) bool { return passed[t] })
	return o, nil
}

// An omission is an error element of JUnit.
type omission struct {
	Reason  ci.Reason `xml:"type,attr"`
	Message string    `xml:"message,attr"`
}

// afterSeeds reports whether the test was cut short after it had finished a seed. Only the message
// has the number of a test's seeds.
func (o *omission) afterSeeds() bool {
	return o.Reason == ci.Unfinished && !strings.Contains(o.Message, "after 0 seeds")
}

// testsOf returns the tests of the baseline that have one of the findings.
func (s *suite) testsOf(findings []ci.Finding) []test {
	set := map[test]bool{}
	for _, f := range findings {
		for _, c := range f.Tests {
			if t := s.test(c.Package, c.Test); slices.Contains(s.results.Baseline, t) {
				set[t] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(set))
}
