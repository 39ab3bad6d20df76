package main

import (
	"bytes"
	"crypto/sha256"
	"slices"
)

const sampleSize = 70

// A label says whether a mutant does harm under its test's workload.
type label string

const (
	harmful  label = "harmful"
	harmless label = "harmless"
)

// A mutant is a program without the call at one site.
type mutant struct {
	site
	Label  label  `json:"label"`
	Reason string `json:"reason"`
}

// sample returns up to n unlabelled mutants, in the order of the sites. Each pair of a program and
// a kind gives one site in turn, in the order of their names' hashes.
func sample(sites []site, n int) (mutants []mutant) {
	order := slices.SortedFunc(slices.Values(sites), func(a, b site) int {
		x, y := sha256.Sum256([]byte(a.name())), sha256.Sum256([]byte(b.name()))
		return bytes.Compare(x[:], y[:])
	})
	type stratum struct {
		program string
		kind    kind
	}
	turn, taken := map[site]int{}, map[stratum]int{}
	for _, s := range order {
		from := stratum{s.Program, s.Kind}
		turn[s] = taken[from]
		taken[from]++
	}
	slices.SortStableFunc(order, func(a, b site) int { return turn[a] - turn[b] })
	for _, s := range sites {
		if slices.Index(order, s) < n {
			mutants = append(mutants, mutant{site: s})
		}
	}
	return mutants
}
