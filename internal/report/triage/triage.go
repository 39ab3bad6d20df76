// Package triage divides the failures of a sweep by their causes.
// It serves a running sweep, and the merged results of its shards.
package triage

import (
	"github.com/dstkit/dst/internal/report"
)

// A Sorter holds the failures of one call of dst.Run.
type Sorter struct {
	Reports []*report.Report // one for each cause, after Summarize
	Failed  []uint64         // seeds

	FailedByProfile map[string]uint64 // the number of those seeds

	count    *report.Sweep
	groups   []*group
	findings []*report.Finding
}

// New returns a sorter without failures. The caller keeps count up to date.
func New(count *report.Sweep) *Sorter {
	return &Sorter{count: count, FailedByProfile: map[string]uint64{}}
}

// Findings returns the results of the diagnoses.
func (s *Sorter) Findings() []*report.Finding { return s.findings }
