package report

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/fault/point"
)

// An Error is an error that appeared in passing seeds.
type Error struct {
	errlog.Error
	Seeds uint64 `json:"seeds"` // if it is folded, a seed may count once for each pattern
	Seed  uint64 `json:"seed"`  // the lowest, which has the example
}

// ErrorsOf returns the errors of one run.
func ErrorsOf(seed uint64, found []errlog.Error) (list []Error) {
	for _, e := range found {
		list = append(list, Error{Error: e, Seed: seed})
	}
	list = foldErrors(list)
	for i := range list {
		list[i].Seeds = 1
	}
	return list
}

// foldErrors returns a sorted list in which patterns are folded and equal ones are added. It modifies list.
func foldErrors(list []Error) (folded []Error) {
	// A pattern folds as the name of a point does. Its first word takes the place of the host, which
	// may have the most values. Its "*" is hidden, since it says nothing about the words of other errors.
	names := make([]Point, len(list))
	byKind := map[errlog.Kind][]branch{}
	for i, e := range list {
		first, rest, _ := strings.Cut(strings.ReplaceAll(e.Pattern, "*", "\x00"), " ")
		names[i].Name = point.Name{Host: first, Subject: rest}
		byKind[e.Kind] = append(byKind[e.Kind], split(&names[i]))
	}
	for _, branches := range byKind {
		foldLevel(branches, hostLevel, maxNames)
	}
	for i, n := range names {
		list[i].Pattern = strings.ReplaceAll(strings.TrimSuffix(n.Host+" "+n.Subject, " "), "\x00", "*")
	}
	slices.SortFunc(list, func(a, b Error) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Pattern, b.Pattern), cmp.Compare(a.Seed, b.Seed), cmp.Compare(a.Example, b.Example))
	})
	for _, e := range list {
		if last := len(folded) - 1; last >= 0 && folded[last].Kind == e.Kind && folded[last].Pattern == e.Pattern {
			folded[last].Seeds += e.Seeds
			folded[last].AddSources(e.Server, e.Sources...)
		} else {
			folded = append(folded, e)
		}
	}
	return folded
}

// Rarest returns the errors of one kind, the rarest first.
func (p *Points) Rarest(kind errlog.Kind) []Error {
	list := slices.DeleteFunc(slices.Clone(p.Errors), func(e Error) bool { return e.Kind != kind })
	slices.SortStableFunc(list, func(a, b Error) int { return cmp.Compare(a.Seeds, b.Seeds) })
	return list
}

// SeedsWith returns the number of passing seeds that had an error, such as "83 seeds" or "≤ 100 seeds".
func (p *Points) SeedsWith(e Error) string {
	if strings.Contains(e.Pattern, AnyWord) {
		return "≤ " + text.Count(min(e.Seeds, p.Passed), "seed")
	}
	return text.Count(e.Seeds, "seed")
}

// faultErrors end the errors that faults cause directly.
var faultErrors = []string{
	"broken pipe", "connection refused", "connection reset by peer", "connection timed out", "context canceled",
	"context deadline exceeded", "eof", "i/o timeout", "input/output error", "network is unreachable", "no route to host",
	"no space left on device", "no such host", "read-only file system", "server misbehaving", "too many open files",
	"use of closed network connection", " is down", " is stopping", " went down during the call",
}

// passesOnFault reports whether the error is that of a fault, with some context.
func (e Error) passesOnFault() bool {
	pattern := strings.TrimRight(strings.ToLower(e.Pattern), `)]"'.`)
	return slices.ContainsFunc(faultErrors, func(s string) bool { return strings.HasSuffix(pattern, s) })
}

// mentionsLoss reports whether the error says that data is gone.
func (e Error) mentionsLoss() bool {
	pattern := strings.ToLower(e.Pattern)
	return slices.ContainsFunc([]string{"corrupt", "data loss", "discard", "dropp", "truncated"}, func(s string) bool { return strings.Contains(pattern, s) })
}

// foldNames merges the errors that differ in one word after the first, if there are three or more.
// That word is probably a name, whose values would each look rare. Errors that mention a loss stay.
func foldNames(list []Error) (folded []Error) {
	const least = 3
	forms, counts := make([][]string, len(list)), map[string]int{}
	for i, e := range list {
		if e.mentionsLoss() {
			continue
		}
		for _, at := range plainWord.FindAllStringIndex(e.Pattern, -1) {
			if at[0] > 0 {
				form := e.Pattern[:at[0]] + AnyWord + e.Pattern[at[1]:]
				forms[i] = append(forms[i], form)
				counts[form]++
			}
		}
	}
	positions := map[string]int{} // in folded
	for i, e := range list {
		if k := slices.IndexFunc(forms[i], func(form string) bool { return counts[form] >= least }); k >= 0 {
			e.Pattern = forms[i][k]
		}
		if at, ok := positions[e.Pattern]; ok {
			folded[at].Seeds += e.Seeds
			folded[at].AddSources(e.Server, e.Sources...)
		} else {
			positions[e.Pattern], folded = len(folded), append(folded, e)
		}
	}
	return folded
}

var plainWord = regexp.MustCompile(`\{any\}|[\pL_-]+`)

// errorLines returns lines about the rarest errors of one kind. Installed servers and faults have
// many rare errors of their own, so others are preferred. The first that mention a loss are added.
func (p *Points) errorLines(kind errlog.Kind, subject string) []string {
	const rarest, losses = 3, 2
	distinct := p.Rarest(kind)
	if len(distinct) == 0 {
		return nil
	}
	all := foldNames(distinct)
	slices.SortStableFunc(all, func(a, b Error) int {
		return cmp.Or(falseFirst(a.Server, b.Server), falseFirst(a.passesOnFault(), b.passesOnFault()), cmp.Compare(a.Seeds, b.Seeds))
	})
	var list []Error
	for i, e := range all {
		if i < rarest || len(list) < rarest+losses && e.mentionsLoss() {
			list = append(list, e)
		}
	}
	slices.SortStableFunc(list, func(a, b Error) int { return cmp.Compare(a.Seeds, b.Seeds) })
	lines := []string{fmt.Sprintf("%s %s %s in %s:", subject, kind, text.Count(len(distinct), "distinct error"), text.Count(p.Passed, "passing seed"))}
	for _, e := range list {
		message := text.OneLine(text.Shorten(strings.Join(e.Sources, ", ")+": "+e.Pattern, 160))
		lines = append(lines, fmt.Sprintf("    %s (-dst.seed=%d) %s", p.SeedsWith(e), e.Seed, message))
	}
	return lines
}
