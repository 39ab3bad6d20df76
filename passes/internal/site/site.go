// Package site reports the places where functions reach an effect: one finding
// for each function, or for each function of another module that is to blame, unless
// [report.Every] is set.
package site

import (
	"fmt"
	"go/types"

	"golang.org/x/tools/go/analysis"

	"github.com/dstkit/dst/internal/vet/effect"
	"github.com/dstkit/dst/internal/vet/report"
)

// A Check is how one pass tells of one kind of effect.
type Check struct {
	Kind  effect.Kind
	Does  string // "reads the clock": of the function
	Holds string // "holds the clock": of a function or variable that uses a source as a value
	Level report.Level
	Skip  func(effect.Site) bool
	Quiet func(effect.Site) bool // like Skip, but a directive there is still of use
}

// Report tells the findings of c.
func (c Check) Report(pass *analysis.Pass, rep *report.Reporter, fx *effect.Info) {
	type far struct {
		d analysis.Diagnostic
		n int
	}
	var order []types.Object
	byObj := make(map[types.Object]*far)
	for _, f := range fx.Funcs {
		var first *effect.Site
		n := 0
		for i := range f.Sites {
			s := &f.Sites[i]
			if s.Reach.Kind != c.Kind || c.Skip != nil && c.Skip(*s) || rep.Ignored(s.Node.Pos()) {
				continue
			}
			if c.Quiet != nil && c.Quiet(*s) {
				continue
			}
			if report.Every {
				rep.Report(c.diagnostic(f, s), c.Level)
				continue
			}
			if s.Far {
				if o, ok := byObj[s.Obj]; ok {
					o.n++
					continue
				}
				if report.InTest(pass.Fset, s.Node) && !report.Tests {
					continue
				}
				byObj[s.Obj] = &far{d: c.diagnostic(f, s)}
				order = append(order, s.Obj)
				continue
			}
			if first == nil {
				first = s
			} else {
				n++
			}
		}
		if first != nil {
			d := c.diagnostic(f, first)
			d.Message += more(n, "function")
			rep.Report(d, c.Level)
		}
	}
	for _, obj := range order {
		d := byObj[obj].d
		d.Message += more(byObj[obj].n, "package")
		rep.Report(d, c.Level)
	}
}

func (c Check) diagnostic(f *effect.Func, s *effect.Site) analysis.Diagnostic {
	does := c.Does
	if s.Value && c.Holds != "" {
		does = c.Holds
	}
	return analysis.Diagnostic{
		Pos: s.Node.Pos(), End: s.Node.End(),
		Message: fmt.Sprintf("%s: %s", does, effect.Link(f.Name, s.Reach.Path)),
	}
}

func more(n int, of string) string {
	switch n {
	case 0:
		return ""
	case 1:
		return " (and 1 more place in this " + of + ")"
	}
	return fmt.Sprintf(" (and %d more places in this %s)", n, of)
}
