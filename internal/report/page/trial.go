package page

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// writeTrial writes the requests of a trial side by side. Each statement opens to show its stack.
func writeTrial(b *strings.Builder, t *report.Trial) {
	fmt.Fprintf(b, "<p class=line>%s</p>\n<table class=trial><tr>", escape(t.Summary))
	for _, r := range t.Requests {
		fmt.Fprintf(b, "<th>%s <small>line %d</small>", escape(r.String()), r.Line)
	}
	for _, s := range t.Steps {
		class := "plain"
		if s.Note != "" {
			class = "hit"
		}
		fmt.Fprintf(b, "\n<tr>%s<td class=%s><details><summary><small>%s</small> <code>%s</code> <b>%s</b></summary><pre>", strings.Repeat("<td>", s.Request),
			class, escape(event.Innermost(s.Stack).String()), escape(cmp.Or(s.SQL, s.Label)), escape(s.Note))
		for _, f := range s.Stack {
			fmt.Fprintf(b, "%s  %s\n", escape(f.Func()), escape(f.String()))
		}
		b.WriteString("</pre></details>" + strings.Repeat("<td>", len(t.Requests)-1-s.Request))
	}
	b.WriteString("</table>\n")
	if t.Expected != nil || t.Found != nil {
		rows := func(list []string) string { return escape(cmp.Or(strings.Join(list, "\n"), "none of that")) }
		fmt.Fprintf(b, "<table class=trial><tr><th>expected<th>found<tr><td><pre>%s</pre><td><pre>%s</pre></table>\n", rows(t.Expected), rows(t.Found))
	}
	if t.Output != nil {
		fmt.Fprintf(b, "<details><summary>output of the service</summary><pre>%s</pre></details>\n", escape(strings.Join(t.Output, "\n")))
	}
	fmt.Fprintf(b, "<p class=line>Remedy: %s.</p>\n", escape(t.Remedy))
}
