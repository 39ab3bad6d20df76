//go:build linux

package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// A comparison holds what two binaries have used in each round.
type comparison [][2]usage

// compare gives both binaries the same new seeds in each round. They run at the same time on one
// core, where they take turns every few milliseconds, so a change of the machine's speed affects both
// alike.
func (l *lab) compare(binaries [2]string, w workload) (comparison, error) {
	for _, binary := range binaries { // fills the cache
		if _, err := l.sweep(binary, w, 1, 1); err != nil {
			return nil, err
		}
	}
	c := make(comparison, *roundsFlag)
	for round := range c {
		first := w.skipped + round*w.seeds + 1
		var (
			sides sync.WaitGroup
			errs  [2]error
		)
		for side, binary := range binaries {
			sides.Go(func() {
				if errs[side] = pin(); errs[side] == nil {
					c[round][side], errs[side] = l.sweep(binary, w, first, first+w.seeds-1)
				}
			})
		}
		sides.Wait()
		if err := errors.Join(errs[:]...); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// describe returns the first binary's CPU time for a unit of work divided by the second one's, in
// total and as a range over the rounds, and the speed of each.
func (c comparison) describe(unit, first, second string) string {
	var total [2]usage
	var ratios []float64
	for _, round := range c {
		for side, used := range round {
			total[side].cpu += used.cpu
			total[side].units += used.units
		}
		ratios = append(ratios, round[1].speed()/round[0].speed())
	}
	a, b := total[0].speed(), total[1].speed()
	return fmt.Sprintf("%.2f× (rounds %.2f–%.2f); %s per CPU second: %.1f %s, %.1f %s",
		b/a, slices.Min(ratios), slices.Max(ratios), unit, a, first, b, second)
}

// describeFingerprints says how many seeds have had the same run in both binaries.
func (c comparison) describeFingerprints() string {
	equal, all := 0, 0
	for _, round := range c {
		for seed, fingerprint := range round[0].fingerprints {
			all++
			if fingerprint == round[1].fingerprints[seed] {
				equal++
			}
		}
	}
	return fmt.Sprintf("%d of %d fingerprints are equal", equal, all)
}

// profiles returns the CPU profiles of one of the binaries.
func (c comparison) profiles(side int) (paths []string) {
	for _, round := range c {
		if path := round[side].profile; path != "" {
			paths = append(paths, path)
		}
	}
	return paths
}

// speedup compares the baseline with the working tree.
func (l *lab) speedup(w workload) (string, error) {
	baseline, err := l.baseline()
	if err != nil {
		return "", err
	}
	if w.portable {
		dir := filepath.Join(baseline, w.dir)
		if err := errors.Join(os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(w.dir))); err != nil {
			return "", err
		}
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
	speeds := c.describe(cmp.Or(w.unit, "seeds"), "at "+l.commit[:7], "now")
	if !w.service {
		return speeds, nil
	}
	lines := []string{speeds, c.describeFingerprints()}
	for side, name := range []string{"at " + l.commit[:7], "now"} {
		profiles := c.profiles(side)
		if len(profiles) == 0 {
			continue
		}
		s, err := l.sharesOf(binaries[side], profiles)
		if err != nil {
			return "", err
		}
		lines = append(lines, name+": "+s.String())
	}
	return strings.Join(lines, "\n\t"), nil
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
	return c.describe(cmp.Or(w.unit, "seeds"), "with nats-server linked", "without"), nil
}

// checkingCost compares a cluster's test with a copy that has no ready-made checks.
func (l *lab) checkingCost(w workload) (string, error) {
	file, err := filepath.Abs(filepath.Join(w.dir, w.checks))
	if err != nil {
		return "", err
	}
	source, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	edited := filepath.Join(l.temp, "unchecked.go")
	overlay := filepath.Join(l.temp, "overlay.json")
	err = errors.Join(
		os.WriteFile(edited, bytes.ReplaceAll(source, []byte("dst.AllChecks"), []byte("dst.Checks(0)")), 0o666),
		os.WriteFile(overlay, fmt.Appendf(nil, `{"Replace": {%q: %q}}`, file, edited), 0o666),
	)
	if err != nil {
		return "", err
	}
	checked, err := l.build(".", w)
	if err != nil {
		return "", err
	}
	unchecked, err := l.build(".", w, "-overlay="+overlay)
	if err != nil {
		return "", err
	}
	c, err := l.compare([2]string{checked, unchecked}, w)
	if err != nil {
		return "", err
	}
	return c.describe("seeds", "with the checks", "without"), nil
}

// memory reports the peak resident memory of sweeps of increasing length.
func (l *lab) memory(w workload) (string, error) {
	binary, err := l.build(".", w)
	if err != nil {
		return "", err
	}
	var peaks []string
	lengths := []int{1000, 10_000, 30_000}
	if w.service {
		lengths = []int{100, 1000}
	}
	for _, seeds := range lengths {
		used, err := l.sweep(binary, w, 1, seeds)
		if err != nil {
			return "", err
		}
		peaks = append(peaks, fmt.Sprintf("%d MiB for %d seeds", used.peakKiB>>10, seeds))
	}
	return strings.Join(peaks, ", "), nil
}
