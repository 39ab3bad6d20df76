package requests

import (
	"cmp"
	"fmt"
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
	case s.Kind == judge.Race:
		return High
	case slices.ContainsFunc(s.All(), func(f judge.Fact) bool { return h.isRead(f.Table) }):
		return Medium
	}
	return Low
}

// rank sorts findings, the likeliest first.
func rank(findings []Finding) {
	slices.SortStableFunc(findings, func(a, b Finding) int { return cmp.Compare(b[0].Priority, a[0].Priority) })
}

// isRead reports whether a request of the list that changes nothing reads a table.
func (h *Hunt) isRead(table string) bool {
	return slices.ContainsFunc(h.Requests, func(r *Request) bool {
		return r.OK() && (r.Clean.Safe || len(r.changes) == 0) && r.reads[wire.BareName(table)]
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
