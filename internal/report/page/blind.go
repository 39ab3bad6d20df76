package page

import (
	"fmt"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/report"
)

// writeBlindSpots writes the tables of the code that no seed reached, and of the errors of passing seeds.
func writeBlindSpots(b *strings.Builder, p *report.Points) {
	for _, line := range p.ClientLines() {
		fmt.Fprintf(b, "<p>%s</p>\n", escape(line))
	}
	if note := p.CodeNote(); note != "" {
		fmt.Fprintf(b, "<p class=note>%s</p>\n", escape(note))
	}
	functions, total := p.Unreached(report.Function, report.Handler)
	writeSites(b, "Exported functions and handlers", "function", functions, total)
	branches, total := p.Unreached(report.ErrorBranch)
	writeSites(b, "Error branches of functions that ran", "failing call or condition", branches, total)
	writeErrors(b, p, "Errors that hosts logged", errlog.Logged)
	writeErrors(b, p, "Errors that operations returned", errlog.Returned)
	writeErrors(b, p, "Other lines that may be errors", errlog.Other)
}

// beginTable starts a table, which is collapsed if it would push the others out of sight.
func beginTable(b *strings.Builder, title, counts string, open bool, columns ...string) {
	attribute := ""
	if open {
		attribute = " open"
	}
	fmt.Fprintf(b, "<details%s><summary><b>%s</b> %s</summary>\n<table><thead><tr><th>%s<tbody>\n", attribute, title, counts, strings.Join(columns, "<th>"))
}

const maxOpenRows = 25

func writeSites(b *strings.Builder, title, column string, sites []report.Site, total int) {
	if len(sites) == 0 {
		return
	}
	beginTable(b, title, fmt.Sprintf("%d of %d never reached", len(sites), total), len(sites) <= maxOpenRows, column, "source", "statements")
	for _, s := range sites {
		note := ""
		if s.Kind == report.ErrorBranch && !s.Tested {
			note = " <span class=note>no seed got to the condition</span>"
		}
		fmt.Fprintf(b, "<tr><th scope=row>%s%s<td><code>%s:%d</code><td>%d<small> statements</small>\n", escape(s.String()), note, escape(s.File), s.Line, s.Statements)
	}
	b.WriteString("</table></details>\n")
}

func writeErrors(b *strings.Builder, p *report.Points, title string, kind errlog.Kind) {
	list := p.Rarest(kind)
	if len(list) == 0 {
		return
	}
	counts := fmt.Sprintf("%d in %s, rarest first", len(list), text.Count(p.Passed, "passing seed"))
	beginTable(b, title, counts, len(list) <= maxOpenRows && kind != errlog.Other, "message", "example", "in", "rerun with")
	for _, e := range list {
		fmt.Fprintf(b, "<tr><th scope=row><span class=note>%s:</span> %s<td><code>%s</code><td>%s<td><code>-dst.seed=%d</code>\n",
			escape(strings.Join(e.Sources, ", ")), escape(e.Pattern), escape(e.Example), p.SeedsWith(e), e.Seed)
	}
	b.WriteString("</table></details>\n")
}
