package requests

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A Priority says how likely a finding is to be worth fixing. It implements [flag.Value].
type Priority int

// The priorities. By default, a hunt fails from the zero value up.
const (
	Warning Priority = iota - 1
	Low
	Medium
	High
)

var priorityNames = []string{"warning", "low", "medium", "high"}

func (p Priority) String() string { return priorityNames[p-Warning] }

// Set parses the result of String.
func (p *Priority) Set(name string) error {
	i := slices.Index(priorityNames, name)
	if i < 0 {
		return fmt.Errorf("expected high, medium, low or warning, found %q", name)
	}
	*p = Warning + Priority(i)
	return nil
}

// priority classifies a sighting.
func (h *Hunt) priority(s *Sighting) Priority {
	switch {
	case s.Kind.Describe().Warning && slices.Contains(h.policy.Strict, string(s.Kind)):
		return Low
	case s.Kind.Describe().Warning:
		return Warning
	case s.Kind == judge.Race && !h.racesWithDelete(s) && !s.Renumbers():
		return High
	case s.isOutage() && (s.Action == wire.Clean || s.Action == wire.Hold):
		return High
	case s.isOutage(), s.LacksAll && !s.Outcome.Safe, h.isVisible(s):
		return Medium
	}
	return Low
}

// racesWithDelete reports whether one request of a race only deletes, and the other either inserts or
// leaves the deletion intact. What is wrong then mostly belongs to an object that is gone.
func (h *Hunt) racesWithDelete(s *Sighting) bool {
	if s.Request == s.Rival {
		return false
	}
	has := func(o *wire.Outcome, op wire.Op) bool {
		return slices.ContainsFunc(s.mask.Facts(o.Changes), func(f judge.Fact) bool { return f.Op == op })
	}
	for i, number := range []int{s.Request, s.Rival} {
		own := s.serial[i].First
		deletes := h.Requests[number-1].Method == http.MethodDelete || has(own, wire.Delete) && !has(own, wire.Insert)
		isIntact := !s.mask.Compare(own.Changes, s.Outcome.Changes).Omits()
		if deletes && (isIntact || has(s.serial[1-i].First, wire.Insert)) {
			return true
		}
	}
	return false
}

// isVisible reports whether what is wrong is a response, a call, or a table that the list reads.
func (h *Hunt) isVisible(s *Sighting) bool {
	hasCall := slices.ContainsFunc(s.All(), func(f judge.Fact) bool { return f.Op == wire.Call })
	return s.Kind == judge.LostData || hasCall || slices.ContainsFunc(slices.Sorted(maps.Keys(s.wrongTables)), h.isRead)
}

// outages lists the kinds that take down the service, a route or a connection.
var outages = []judge.Kind{judge.Exit, judge.Hang, judge.OpenTransaction, judge.ConnectionLeak}

func (s *Sighting) isOutage() bool {
	return slices.Contains(outages, s.Kind) || s.Kind == judge.Panic && s.lastOutcome().Down
}

// Rank sorts the findings, the likeliest first.
func (h *Hunt) Rank() {
	slices.SortStableFunc(h.Findings, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(b[0].Priority, a[0].Priority), cmp.Compare(h.harm(b[0]), h.harm(a[0])))
	})
}

// harm orders the sightings of one priority.
func (h *Hunt) harm(s *Sighting) int {
	undoesRival := s.Priority == High && s.Request != s.Rival && s.Lacking != nil
	switch {
	case s.isOutage():
		return 5
	case s.LacksAll:
		return 4
	case !h.isVisible(s):
		return 0
	case undoesRival:
		return 3
	case s.Kind == judge.LostData:
		return 2
	}
	return 1
}

// isRead reports whether a request of the list that changes nothing reads a table.
func (h *Hunt) isRead(table string) bool {
	return slices.ContainsFunc(h.Requests, func(r *Request) bool {
		onlyReads := r.OK() && (r.Clean.Safe || len(r.changes) == 0)
		return onlyReads && r.reads[wire.BareName(table)]
	})
}

// Unread returns the changed tables that no reading request reads.
func (h *Hunt) Unread() (tables []string) {
	for _, r := range h.Requests {
		for _, table := range r.changedTables() {
			if !h.isRead(table) && !slices.Contains(tables, table) {
				tables = append(tables, table)
			}
		}
	}
	return tables
}
