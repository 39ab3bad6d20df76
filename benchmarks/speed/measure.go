//go:build linux

package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// A comparison holds the CPU times of two binaries in each round.
type comparison [][2]time.Duration

// compare gives both binaries the same new seeds in each round. They take turns to go first, so a
// machine that speeds up or slows down favors neither.
func (l *lab) compare(binaries [2]string, w workload) (comparison, error) {
	c := make(comparison, *roundsFlag)
	for round := range c {
		for _, side := range []int{round % 2, 1 - round%2} {
			used, err := l.sweep(binaries[side], w, round*w.seeds+1, (round+1)*w.seeds)
			if err != nil {
				return nil, err
			}
			c[round][side] = used.cpu
		}
	}
	return c, nil
}

// describe returns the first binary's CPU time divided by the second one's, in total and as a range
// over the rounds, and the speed of each.
func (c comparison) describe(seeds int, first, second string) string {
	var a, b float64
	var ratios []float64
	for _, round := range c {
		a, b = a+round[0].Seconds(), b+round[1].Seconds()
		ratios = append(ratios, round[0].Seconds()/round[1].Seconds())
	}
	n := float64(seeds * len(c))
	return fmt.Sprintf("%.2f× (rounds %.2f–%.2f); seeds per CPU second: %.1f %s, %.1f %s",
		a/b, slices.Min(ratios), slices.Max(ratios), n/a, first, n/b, second)
}

// speedup compares the baseline with the working tree.
func (l *lab) speedup(w workload) (string, error) {
	baseline, err := l.baseline()
	if err != nil {
		return "", err
	}
	var binaries [2]string
	for i, tree := range []string{baseline, "."} {
		if binaries[i], err = l.build(tree, w); err != nil {
			return "", err
		}
	}
	c, err := l.compare(binaries, w)
	if err != nil {
		return "", err
	}
	return c.describe(w.seeds, "at "+l.commit[:7], "now"), nil
}

// linkingCost compares a binary that also contains a large program with one that does not.
func (l *lab) linkingCost(w workload) (string, error) {
	large, err := l.build(".", w, "-tags=large")
	if err != nil {
		return "", err
	}
	if _, err := l.sweep(large, workload{dir: w.dir, test: "TestLarge"}, 1, 1); err != nil {
		return "", err
	}
	small, err := l.build(".", w)
	if err != nil {
		return "", err
	}
	c, err := l.compare([2]string{large, small}, w)
	if err != nil {
		return "", err
	}
	return c.describe(w.seeds, "with nats-server linked", "without"), nil
}

// memory reports the peak resident memory of sweeps of increasing length.
func (l *lab) memory(w workload) (string, error) {
	binary, err := l.build(".", w)
	if err != nil {
		return "", err
	}
	var peaks []string
	for _, seeds := range []int{1000, 10_000, 30_000} {
		used, err := l.sweep(binary, w, 1, seeds)
		if err != nil {
			return "", err
		}
		peaks = append(peaks, fmt.Sprintf("%d MiB for %d seeds", used.peakKiB>>10, seeds))
	}
	return strings.Join(peaks, ", "), nil
}
