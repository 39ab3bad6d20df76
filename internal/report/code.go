package report

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
)

// A SiteKind says what a [Site] is.
type SiteKind string

// The kinds of sites.
const (
	Function    SiteKind = "function" // an exported function or method
	Handler     SiteKind = "handler"
	ErrorBranch SiteKind = "branch" // it is listed once its function has run
)

// A Site is a piece of the code under test that seeds should reach.
type Site struct {
	Kind       SiteKind `json:"kind"`
	File       string   `json:"file"` // below its package's import path
	Line       int      `json:"line"`
	Column     int      `json:"column"`
	Function   string   `json:"function"`       // such as "kv.Store.Put"; for a closure, the one around it
	Text       string   `json:"text,omitempty"` // a handler's route, or the call or condition that leads to a branch
	Statements int      `json:"statements"`     // the number of statements in it
	Rank       int      `json:"rank"`           // lower ones deserve attention first

	Reached bool `json:"reached,omitempty"` // by at least one seed
	Tested  bool `json:"tested,omitempty"`  // a seed got to the branch's condition
}

// Place returns a text such as "store.go:17".
func (s Site) Place() string { return fmt.Sprintf("%s:%d", path.Base(s.File), s.Line) }

// String returns a text such as "kv.Store.Put" or "f.Sync in kv.Store.Put".
func (s Site) String() string { return strings.TrimPrefix(s.Text+" in "+s.Function, " in ") }

// AddCode adds sites, and what other seeds have reached of them.
func (p *Points) AddCode(sites []Site) {
	if len(sites) == 0 { // most seeds reach nothing new
		return
	}
	compare := func(a, b Site) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column), cmp.Compare(a.Kind, b.Kind))
	}
	var merged []Site
	all := slices.Concat(p.Code, sites)
	slices.SortFunc(all, compare)
	for i, s := range all {
		if i == 0 || compare(all[i-1], s) != 0 {
			merged = append(merged, s)
		}
		last := &merged[len(merged)-1]
		last.Reached, last.Tested = last.Reached || s.Reached, last.Tested || s.Tested
	}
	p.Code = merged
}

// Unreached returns the sites of some kinds that no seed reached, in the order in which they deserve
// attention, and the number of all such sites.
func (p *Points) Unreached(kinds ...SiteKind) (list []Site, total int) {
	owner := func(s Site) string { return strings.TrimSuffix(s.Function, path.Ext(s.Function)) }
	used := map[string]bool{} // the types whose methods the workload calls
	for _, s := range p.Code {
		if !slices.Contains(kinds, s.Kind) {
			continue
		}
		if total++; !s.Reached {
			list = append(list, s)
		} else if s.Kind == Function && strings.Count(s.Function, ".") == 2 {
			used[owner(s)] = true
		}
	}
	slices.SortStableFunc(list, func(a, b Site) int {
		return cmp.Or(falseFirst(!a.Tested, !b.Tested), cmp.Compare(a.Rank, b.Rank),
			falseFirst(!used[owner(a)], !used[owner(b)]), cmp.Compare(b.Statements, a.Statements))
	})
	return list, total
}

// CodeNote says which seeds the list of unreached code is about, unless it is about all.
func (p *Points) CodeNote() string {
	switch {
	case p.Covered == 0:
		return "code that no seed reached has no points; to list it, add -cover, or -coverpkg for other packages"
	case len(p.Code) == 0:
		return "no exported function, handler or error branch is covered; name the code under test with -coverpkg"
	case p.Covered < p.Ran():
		return fmt.Sprintf("only %d of the seeds ran with coverage; the others may have reached more code", p.Covered)
	}
	return ""
}

// codeLines returns lines about the first sites that no seed reached.
func (p *Points) codeLines() (lines []string) {
	add := func(noun string, listed int, kinds ...SiteKind) {
		list, total := p.Unreached(kinds...)
		if len(list) > 0 {
			lines = append(lines, fmt.Sprintf("never reached: %d of %d %s: %s", len(list), total, noun,
				listFirst(list, listed, func(s Site) string { return s.String() + " (" + s.Place() + ")" })))
		} else if total > 0 {
			lines = append(lines, fmt.Sprintf("reached: %d of %d %s", total, total, noun))
		}
	}
	add("exported functions and handlers", 5, Function, Handler)
	add("error branches of functions that ran", 3, ErrorBranch)
	if note := p.CodeNote(); note != "" {
		lines = append(lines, note)
	}
	return lines
}

// listFirst names the first n elements of a list, and counts the others.
func listFirst[T any](list []T, n int, name func(T) string) string {
	const maxName = 100
	var names []string
	for _, e := range list[:min(len(list), n)] {
		names = append(names, text.Shorten(text.OneLine(name(e)), maxName))
	}
	if len(list) > n {
		names = append(names, fmt.Sprintf("%d more", len(list)-n))
	}
	return text.List(names)
}
