package main

import (
	"maps"
	"slices"
	"strings"
)

const (
	shortCall = "testing." + "Short()" // in two parts, since this package does not call it

	// shortPrinter is in every simulation, and asks for -short only to print it in rerun commands.
	shortPrinter = "./internal/sweep/testbin"
)

// A remainder is what a run with -short in simulation leaves open.
type remainder struct {
	inSim   map[string][]string // tests by package
	inPlain []string            // packages
}

func loadRest() (remainder, error) {
	sim, err := load(".", simTags)
	if err != nil {
		return remainder{}, err
	}
	plain, err := load(".", "")
	if err != nil {
		return remainder{}, err
	}
	return rest(sim, plain), nil
}

// simArguments returns the arguments of go test that select the remainder in simulation.
func (r remainder) simArguments() []string {
	packages := slices.Sorted(maps.Keys(r.inSim))
	var tests []string
	for _, dir := range packages {
		tests = append(tests, r.inSim[dir]...)
	}
	return append(packages, "-run=^("+strings.Join(tests, "|")+")$")
}

// skipRules allows the tests of the remainder to skip, since a later run judges them.
func (r remainder) skipRules() (rules []skipRule) {
	for _, dir := range slices.Sorted(maps.Keys(r.inSim)) {
		for _, test := range r.inSim[dir] {
			rules = append(rules, skipRule{dir, test})
		}
	}
	for _, dir := range r.inPlain {
		rules = append(rules, skipRule{dir, "*"})
	}
	return rules
}

// rest returns the remainder. A package runs in the plain build if some of its files are only there.
// A test that -short affects runs again in simulation, unless all tests of its package are in the
// plain build too.
func rest(sim, plain graph) remainder {
	inSim := map[string][]string{}
	var inPlain []string
	var callers []string // of testing.Short, such as testscript and rapid
	for _, p := range sim {
		if p.ImportPath != shortPrinter && contains(p.Dir, p.GoFiles, shortCall) {
			callers = append(callers, p.ImportPath)
		}
	}
	for _, s := range sim {
		if !s.hasTests() {
			continue
		}
		tests := sim.shortened(s, callers)
		if len(tests) == 0 {
			continue
		}
		if p := plain.find(s.ImportPath); p == nil || !subset(s.testFiles(), p.testFiles()) {
			inSim[s.ImportPath] = tests
		} else {
			inPlain = append(inPlain, s.ImportPath)
		}
	}
	for _, p := range plain {
		if s := sim.find(p.ImportPath); p.hasTests() && (s == nil || !subset(p.files(), s.files())) {
			inPlain = append(inPlain, p.ImportPath)
		}
	}
	slices.Sort(inPlain)
	return remainder{inSim, slices.Compact(inPlain)}
}

func subset(a, b []string) bool {
	return !slices.ContainsFunc(a, func(s string) bool { return !slices.Contains(b, s) })
}
