package requests

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/requests/wire"
)

// A Confirmation says what became of a finding in new worlds.
type Confirmation int

// The results.
const (
	Confirmed   Confirmation = iota // or not checked, after an interruption
	Unreliable                      // it did not recur, and even clean runs differ in a shared world
	Unexplained                     // it did not recur, for no known reason
)

// confirm repeats each finding in new worlds. It moves those that do not recur to h.Unconfirmed.
func (h *Hunt) confirm(ctx context.Context) error {
	suspected := h.Findings
	errs := make([]error, len(suspected))
	coverages := make([]Coverage, len(suspected))
	parallel(len(suspected), func(i int) {
		var first *Sighting
		first, errs[i] = h.confirmOne(ctx, suspected[i], &coverages[i])
		suspected[i] = slices.Insert(suspected[i], 0, first)
	})
	h.Findings = nil
	for i, f := range suspected {
		r := h.Requests[f[0].State-1]
		r.Trials += coverages[i].Trials
		r.Worlds += coverages[i].Worlds
		if f[0].Confirmation == Confirmed {
			h.Findings = append(h.Findings, f)
		} else {
			h.Unconfirmed = append(h.Unconfirmed, f)
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	return errors.Join(errs...)
}

// confirmOne returns the sighting that a report of the finding should show.
func (h *Hunt) confirmOne(ctx context.Context, f Finding, coverage *Coverage) (*Sighting, error) {
	labFor := func(s *Sighting) *lab {
		return &lab{ctx: ctx, hunt: h, state: h.Requests[s.State-1], coverage: coverage}
	}
	var failure error
	candidates := f.candidates()
	for _, s := range candidates {
		l := labFor(s)
		again, err := s.repeat(l)
		l.close()
		switch {
		case err == nil && again.confirms(s):
			again.Kin = s.Kin
			again.Priority = h.priority(again)
			return again, nil
		case ctx.Err() != nil:
			return s, nil
		case err != nil:
			failure = fmt.Errorf("cannot confirm trial %v: %w", s.Trial, err)
		}
	}
	first := candidates[0]
	first.Confirmation = Unexplained
	l := labFor(first)
	defer l.close()
	if l.drifts(first) {
		first.Confirmation = Unreliable
	}
	return first, failure
}

// confirms reports whether the repetition of a trial has found the same, or else an error.
func (s *Sighting) confirms(suspected *Sighting) bool {
	return s.Kind == suspected.Kind || s.Kind != "" && !s.Kind.Describe().Warning
}

// drifts reports whether clean runs of a sighting's requests come to differ in a shared world. That
// happens if the service's memory disagrees with the restored rows, or if a value varies only rarely.
func (l *lab) drifts(s *Sighting) bool {
	const fewestRounds = 8
	rivals := l.hunt.rivals(l.state)
	for round := range max(fewestRounds, len(rivals)) {
		if round < len(rivals) {
			_, _ = l.start(rivals[round]) // it may not work in this state
		}
		for _, p := range s.profiles {
			o, err := l.run(wire.Trial{Request: p.req}, false)
			if err != nil {
				return false
			}
			if !p.mask.Repeats(p.clean, o) || p.mask.Fault(p.clean, o, nil).Kind == s.Kind {
				return true
			}
		}
	}
	return false
}
