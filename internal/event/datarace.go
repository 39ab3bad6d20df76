package event

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A DataRace is a report of the race detector.
type DataRace struct {
	Text     string
	Accesses []string // at most two stacks, for [ParseDump]
}

// ParseRaces returns the reports in the output of a program.
func ParseRaces(output string) (races []DataRace) {
	// Without its indentation, a report has the format of a traceback.
	unindent := strings.NewReplacer("\n      ", "\n\t", "\n  ", "\n")
	for _, report := range strings.Split(output, "WARNING: DATA RACE\n")[1:] {
		report, _, _ = strings.Cut(report, "==================")
		stacks := strings.Split(unindent.Replace(report), "\n\n")
		races = append(races, DataRace{Text: report, Accesses: stacks[:min(2, len(stacks))]})
	}
	return races
}

// Failure returns a failure that is the same for all races between two functions of the program,
// whichever came first.
func (r DataRace) Failure() Failure {
	var places []Frame
	for _, access := range r.Accesses {
		calls := ParseDump(access)
		if len(calls) > 0 {
			i := slices.IndexFunc(calls, DumpedCall.InProgram)
			places = append(places, calls[max(i, 0)].Frame)
		}
	}
	slices.SortFunc(places, func(a, b Frame) int { return cmp.Or(cmp.Compare(a.Function, b.Function), a.Line-b.Line) })
	var functions, lines []string
	for _, p := range places {
		functions = append(functions, p.Declaration())
		lines = append(lines, fmt.Sprintf("%s (%v)", p.Func(), p))
	}
	return Failure{Kind: Race, Name: "data race: " + strings.Join(functions, " and "), Message: "data race: " + strings.Join(lines, " and "), Detail: r.Text}
}
