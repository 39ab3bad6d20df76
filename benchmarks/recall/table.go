package main

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

const (
	tableCommand   = "go run ./benchmarks/recall -table"
	clusterCommand = "go run ./benchmarks/recall -run=^cluster/"
)

// writeTable updates the pages from the recorded results.
func writeTable() error {
	bugs, err := loadBugs(lab.RecallDir)
	if err != nil {
		return err
	}
	systems, err := loadSystems(lab.RecallDir)
	if err != nil {
		return err
	}
	totals, details := tables(bugs)
	return errors.Join(
		lab.ReplaceTable(totalsPage, tableCommand, totals),
		lab.ReplaceTable(detailsPage, tableCommand, details),
		lab.ReplaceTable(clusterPage, clusterCommand, clusterTables(systems)),
	)
}

// tables renders the totals, and a table for each set of cases.
func tables(bugs []*bug) (totals, details string) {
	var flaky, databases, faults, heldOut []*bug
	for _, b := range bugs {
		switch {
		case b.HeldOut():
			heldOut = append(heldOut, b)
		case len(b.Flags) > 0:
			databases = append(databases, b)
		case b.Kind == hunted:
			flaky = append(flaky, b)
		default:
			faults = append(faults, b)
		}
	}
	totals = lab.Header("cases", "found", "found, and gone in the fixed version")
	addSet := func(title string, set []*bug) {
		if len(set) == 0 {
			return
		}
		columns := []string{"case", "buggy → fixed", "cause", "buggy version", "fixed version", "baseline"}
		if !slices.ContainsFunc(set, func(b *bug) bool { return b.results[before] != nil }) {
			columns = columns[:len(columns)-1]
		}
		details += "\n### " + title + "\n\n" + lab.Header(columns...)
		var found, confirmed score
		for _, b := range set {
			now, fix := b.results[after][buggy], b.results[after][fixed]
			found.add(now != nil, now.found())
			if now.found() && now.Timing {
				found.timing++
			}
			confirmed.add(now != nil && (fix != nil || !now.found()), now.found() && fix.absent())
			cells := []string{
				fmt.Sprintf("[%s](%s)", path.Base(b.Name), b.Link),
				shortVersion(b.Buggy) + " → " + shortVersion(b.Fixed), escapeMarkdown.Replace(b.Cause),
				now.summary(buggy), fix.summary(fixed), b.results[before][buggy].summary(buggy),
			}
			details += lab.Row(cells[:len(columns)]...)
		}
		totals += lab.Row(title, found.String(), confirmed.String())
	}
	addSet("Flaky tests", flaky)
	addSet("Flaky tests that need a database", databases)
	addSet("Network and crash bugs", faults)
	addSet("Held-out cases", heldOut)
	return totals, details
}

// A score counts the cases of a set. Cases without a result stay in the total.
type score struct{ hits, timing, unmeasured, total int }

func (s *score) add(measured, hit bool) {
	s.total++
	if !measured {
		s.unmeasured++
	} else if hit {
		s.hits++
	}
}

func (s *score) String() string {
	if s.unmeasured == s.total {
		return "not run"
	}
	text := fmt.Sprintf("%d of %d", s.hits, s.total)
	if s.timing > 0 {
		text += fmt.Sprintf(" (%d as timing-sensitive)", s.timing)
	}
	if s.unmeasured > 0 {
		text += fmt.Sprintf(" (%d not run)", s.unmeasured)
	}
	return text
}

var escapeMarkdown = strings.NewReplacer("|", `\|`, "*", `\*`, "<", "&lt;", "\n", " ")

// shortVersion abbreviates a pseudo-version to its commit.
func shortVersion(v string) string {
	if parts := strings.Split(v, "-"); len(parts) == 3 {
		return fmt.Sprintf("%.7s", parts[2])
	}
	return v
}
