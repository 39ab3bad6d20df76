package main

import (
	"fmt"
	"slices"
	"strings"
)

const (
	shortCall = "testing." + "Short()" // in two parts, since this package does not call it

	// shortPrinter is in every simulation, and asks for -short only to print it in rerun commands.
	shortPrinter = "./internal/sweep/testbin"
)

// printRest prints the packages that have to run without -short in simulation, or in the plain build.
func printRest(inSim bool) error {
	sim, err := load(".", simTags)
	if err != nil {
		return err
	}
	plain, err := load(".", "")
	if err != nil {
		return err
	}
	simRest, plainRest := rest(sim, plain)
	if !inSim {
		simRest = plainRest
	}
	fmt.Println(strings.Join(simRest, "\n"))
	return nil
}

// rest returns the packages whose tests are not complete after a run with -short in simulation. A
// package runs in the plain build if some of its files are only there. A package that -short affects
// runs again in simulation, unless all its tests are in the plain build too.
func rest(sim, plain graph) (inSim, inPlain []string) {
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
		linked := sim.distances(s)
		if !contains(s.Dir, s.testFiles(), shortCall) && !slices.ContainsFunc(callers, func(name string) bool { _, ok := linked[name]; return ok }) {
			continue
		}
		if p := plain.find(s.ImportPath); p == nil || !subset(s.testFiles(), p.testFiles()) {
			inSim = append(inSim, s.ImportPath)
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
	return inSim, slices.Compact(inPlain)
}

func subset(a, b []string) bool {
	return !slices.ContainsFunc(a, func(s string) bool { return !slices.Contains(b, s) })
}
