package requests

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
)

// learnPolicy completes the survey, and tells the rules what the service does without faults.
func (h *Hunt) learnPolicy() error {
	h.surveyed.JobTables = h.service.setup.Background.Tables
	for _, r := range h.Requests {
		if r.OK() {
			h.helpers.trim(r.Clean)
			h.surveyed.Clean = append(h.surveyed.Clean, r.Clean)
			h.surveyed.Headers = append(h.surveyed.Headers, fmt.Sprint(r.sent.Header))
		}
	}
	err := h.repeatReads()
	h.policy = judge.Policy{Strict: h.file.Strict, Harmless: h.file.Harmless}
	h.policy.Learn(h.surveyed)
	return err
}

// repeatReads sends the list again, and repeats each GET: at once, and some minutes later, since many
// services note a visit only now and then. That may use up tokens, so it has a world of its own.
func (h *Hunt) repeatReads() error {
	const later = 6 * time.Minute
	isRead := func(r *Request) bool { return r.OK() && r.Method == http.MethodGet && r.Clean.Altered == "" }
	if !slices.ContainsFunc(h.Requests, isRead) {
		return nil
	}
	w, err := h.service.NewWorld()
	if err != nil {
		return err
	}
	defer w.Close()
	session := h.file.NewSession()
	for _, r := range h.Requests {
		req, err := session.Bind(r.Request)
		if err != nil {
			continue
		}
		trials := []wire.Trial{{Request: &req, Keep: true, Blind: true}}
		if isRead(r) {
			trials = append(trials, wire.Trial{Request: &req, Keep: true}, wire.Trial{Request: &req, Keep: true, Jump: later}, wire.Trial{Jump: -later, Blind: true})
		}
		for _, t := range trials {
			o, err := w.run(t)
			switch {
			case err != nil:
				return fmt.Errorf("%s: %w", h.locate(r), err)
			case judge.Health(o) != "": // its trials will report that
				return nil
			case t.Request == nil || !o.Replies[0].OK():
				continue
			case !t.Blind && !o.Disturbed:
				h.helpers.trim(o)
				h.surveyed.Repeated = append(h.surveyed.Repeated, o)
			}
			session.Capture(r.Request, req, o.Replies[0].Last)
		}
	}
	return nil
}

// An Excuse is a rule, with what it has set aside or lowered to a warning.
type Excuse struct {
	Rule     string   `json:"rule"`
	Reason   string   `json:"reason"`
	Subjects []string `json:"subjects"` // tables, columns and calls; or else requests
}

// Excuses returns the rules that have applied.
func (h *Hunt) Excuses() (list []Excuse) {
	add := func(rule *judge.Rule, subject string) {
		i := slices.IndexFunc(list, func(e Excuse) bool { return e.Rule == rule.Name })
		if i < 0 {
			i = len(list)
			list = append(list, Excuse{Rule: rule.Name, Reason: rule.Reason})
		}
		if !slices.Contains(list[i].Subjects, subject) {
			list[i].Subjects = append(list[i].Subjects, subject)
		}
	}
	h.policy.Uncounted(h.surveyed, add)
	for _, s := range slices.Concat(h.Findings...) {
		if s.Rule == nil {
			continue
		}
		subjects := s.Excused()
		if subjects == nil {
			subjects = []string{h.Requests[s.Blamed()-1].Title}
		}
		for _, subject := range subjects {
			add(s.Rule, subject)
		}
	}
	return list
}

// UnknownOverrides returns the words of the lines "# @strict" and "# @harmless" that match nothing.
func (h *Hunt) UnknownOverrides() []string { return h.policy.Unknown(h.surveyed) }
