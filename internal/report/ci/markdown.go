package ci

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
)

// Markdown writes an overview as the summary of a CI job. Users' text is always in code.
func Markdown(w io.Writer, o *report.Overview) error {
	var b strings.Builder
	fmt.Fprintf(&b, "## dst: %s\n", o.Headline())
	if causes := o.AllRows(); len(causes) > 0 {
		b.WriteString("\n| failure | seeds | faults | state | rerun |\n|---|---|---|---|---|\n")
		for _, r := range causes {
			rerun := ""
			if len(r.Reports) > 0 {
				rerun = code(r.Reports[0].Rerun)
			}
			fmt.Fprintf(&b, "| %s: %s | %s | %s | %s | %s |\n", code(cmp.Or(r.Test, r.Label())), code(r.Message), r.Rate(), code(r.Needs), r.State(), rerun)
		}
	}
	b.WriteString("\n")
	for _, t := range o.Listed() {
		fmt.Fprintf(&b, "- %s: %s\n", code(t.Label()), code(t.Summary()))
	}
	for _, s := range o.Sections() {
		fmt.Fprintf(&b, "\n### %s\n", s.Heading)
		for _, r := range s.Remarks {
			b.WriteString("\n")
			for line := range strings.SplitSeq(text.Printable(r.String()), "\n") {
				fmt.Fprintf(&b, "    %s\n", line)
			}
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// code returns text as code, for a line or the cell of a table.
func code(s string) string {
	const longest = 500
	s = text.OneLine(text.Shorten(s, longest))
	if strings.TrimSpace(s) == "" {
		return ""
	}
	if !strings.ContainsAny(s, "`|") {
		return "`" + s + "`"
	}
	// Renderers disagree on how to escape these in a code span within a table.
	var b strings.Builder
	for _, c := range s {
		if strings.ContainsRune("\\`|*_~[]<>&$@:.#", c) {
			fmt.Fprintf(&b, "&#%d;", c)
		} else {
			b.WriteRune(c)
		}
	}
	return "<code>" + b.String() + "</code>"
}
