package triage

import (
	"slices"

	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
)

// messagesOf returns the messages of a row's seeds and saved failures, with what its reruns add about their values.
func (s *Sorter) messagesOf(r *row) *cause.Messages {
	m := new(cause.Messages)
	if r.split {
		for _, x := range r.members {
			m.Add(x.Example())
		}
	} else {
		for _, g := range r.groups {
			m.AddAll(g.messages.Examples)
		}
	}
	for _, rep := range r.reports {
		if rep.Saved != "" || !r.hasSeeds() {
			m.Add(cause.Example{Symptom: rep.Symptom(), Message: cause.Summary(rep.Failures[0].Message)})
		}
		if minimized := rep.DescribedSymptom(); minimized != rep.Symptom() { // its saved failure will have those words
			m.Add(cause.Example{Symptom: minimized})
		}
	}
	for _, f := range s.findings {
		if slices.ContainsFunc(r.reports, f.IsAbout) || slices.Contains(r.findings, f) {
			for _, rerun := range f.Reruns {
				m.Add(cause.Example{Symptom: rerun})
			}
		}
	}
	return m
}

func (r *row) consequences() *cause.Messages {
	m := new(cause.Messages)
	for _, g := range r.groups {
		m.AddAll(g.consequences.Examples)
	}
	return m
}

// KnownPattern returns a value of -dst.known that sets the row of one of s.Reports aside, and no other row. It
// returns "" if there is none, as when only their faults tell two rows apart.
func (s *Sorter) KnownPattern(rep *report.Report) string {
	var own, consequences, others []cause.Example
	for _, r := range s.rows() {
		switch {
		case slices.Contains(r.reports, rep):
			own, consequences = s.messagesOf(r).Examples, r.consequences().Examples
		case len(r.groups) == 0 || !r.groups[0].Known:
			others = append(others, s.messagesOf(r).Examples...)
		}
	}
	hasOwnRow := func(c cause.Example) bool {
		return slices.ContainsFunc(others, func(x cause.Example) bool { return x.Same(c.Symptom) })
	}
	return cause.Pattern(slices.Concat(own, slices.DeleteFunc(consequences, hasOwnRow)), others)
}
