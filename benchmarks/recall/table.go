package main

import (
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
)

const (
	tableBegin = "<!-- table: go run ./benchmarks/recall -table -->\n"
	tableEnd   = "<!-- end of table -->\n"
)

// writeTable updates the pages from the recorded results.
func writeTable() error {
	bugs, err := loadBugs(casesDir)
	if err != nil {
		return err
	}
	totals, details := tables(bugs)
	return errors.Join(replaceTable(totalsPage, totals), replaceTable(detailsPage, details))
}

func replaceTable(file, table string) error {
	page, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	head, rest, _ := strings.Cut(string(page), tableBegin)
	_, tail, ok := strings.Cut(rest, tableEnd)
	if !ok {
		return fmt.Errorf("expected the lines %q and %q in %s", tableBegin, tableEnd, file)
	}
	return os.WriteFile(file, []byte(head+tableBegin+table+tableEnd+tail), 0o666)
}

// tables renders the totals, and a table for each set of cases.
func tables(bugs []*bug) (totals, details string) {
	var flaky, faults, heldOut []*bug
	for _, b := range bugs {
		switch {
		case b.heldOut():
			heldOut = append(heldOut, b)
		case b.Kind == hunt:
			flaky = append(flaky, b)
		default:
			faults = append(faults, b)
		}
	}
	totals = header("cases", "found", "found, and gone in the fixed version")
	addSet := func(title string, set []*bug) {
		if len(set) == 0 {
			return
		}
		columns := []string{"case", "buggy → fixed", "cause", "buggy version", "fixed version", "baseline"}
		if !slices.ContainsFunc(set, func(b *bug) bool { return b.results[before] != nil }) {
			columns = columns[:len(columns)-1]
		}
		details += "\n### " + title + "\n\n" + header(columns...)
		var found, confirmed score
		for _, b := range set {
			now, fix := b.results[after][buggy], b.results[after][fixed]
			found.add(now != nil, now.found())
			confirmed.add(now != nil && (fix != nil || !now.found()), now.found() && fix.absent())
			cells := []string{
				fmt.Sprintf("[%s](%s)", path.Base(b.name), b.Link),
				shortVersion(b.Buggy) + " → " + shortVersion(b.Fixed), escapeMarkdown.Replace(b.Cause),
				now.summary(buggy), fix.summary(fixed), b.results[before][buggy].summary(buggy),
			}
			details += row(cells[:len(columns)]...)
		}
		totals += row(title, found.String(), confirmed.String())
	}
	addSet("Flaky tests", flaky)
	addSet("Network and crash bugs", faults)
	addSet("Held-out cases", heldOut)
	return totals, details
}

// A score counts the cases of a set. Cases without a result stay in the total.
type score struct{ hits, unmeasured, total int }

func (s *score) add(measured, hit bool) {
	s.total++
	if !measured {
		s.unmeasured++
	} else if hit {
		s.hits++
	}
}

func (s *score) String() string {
	switch s.unmeasured {
	case 0:
		return fmt.Sprintf("%d of %d", s.hits, s.total)
	case s.total:
		return "not run"
	}
	return fmt.Sprintf("%d of %d (%d not run)", s.hits, s.total, s.unmeasured)
}

var escapeMarkdown = strings.NewReplacer("|", `\|`, "*", `\*`, "<", "&lt;", "\n", " ")

// shortVersion abbreviates a pseudo-version to its commit.
func shortVersion(v string) string {
	if parts := strings.Split(v, "-"); len(parts) == 3 {
		return fmt.Sprintf("%.7s", parts[2])
	}
	return v
}

func row(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |\n" }

func header(cells ...string) string {
	return row(cells...) + strings.Repeat("|---", len(cells)) + "|\n"
}
