package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// writeTrial writes what was expected and found, and then the statements that led there.
func writeTrial(b *strings.Builder, t *report.Trial) {
	fmt.Fprintf(b, "<p class=line>%s</p>\n", escape(t.Summary))
	if t.Expected != nil || t.Found != nil {
		expected := cmp.Or(strings.Join(t.Expected, "\n"), "nothing more")
		found := cmp.Or(strings.Join(t.Found, "\n"), "none of that")
		fmt.Fprintf(b, "<table class=trial><tr><th>expected<th>found<tr><td><pre>%s</pre><td><pre>%s</pre></table>\n", escape(expected), escape(found))
	}
	if t.Remedy != "" {
		fmt.Fprintf(b, "<p class=line>Remedy: %s.</p>\n", escape(t.Remedy))
	}
	if t.Rule != "" {
		fmt.Fprintf(b, "<p class=line>Excused: %s.</p>\n", escape(t.Excuse()))
	}
	relevant := slices.DeleteFunc(slices.Clone(t.Steps), func(s report.TrialStep) bool { return !s.Matters })
	writeSteps(b, t.Requests, relevant)
	if len(relevant) < len(t.Steps) {
		fmt.Fprintf(b, "<details><summary>all %d statements</summary>\n", len(t.Steps))
		writeSteps(b, t.Requests, t.Steps)
		b.WriteString("</details>\n")
	}
	if t.Output != nil {
		fmt.Fprintf(b, "<details><summary>output of the service</summary><pre>%s</pre></details>\n", escape(strings.Join(t.Output, "\n")))
	}
	for _, variant := range t.Variants {
		fmt.Fprintf(b, "<p class=line>Also: %s</p>\n", escape(variant))
	}
}

// writeSteps writes the requests side by side. Each statement opens to show its whole text and its stack.
func writeSteps(b *strings.Builder, requests []report.TrialRequest, steps []report.TrialStep) {
	const longest = 120 // bytes of a statement that is shown in place of its label
	b.WriteString("<table class=trial><tr>")
	for _, r := range requests {
		fmt.Fprintf(b, "<th>%s <small>line %d</small>", escape(r.String()), r.Line)
	}
	for _, s := range steps {
		class := "plain"
		if s.Note != "" {
			class = "hit"
		}
		shown := cmp.Or(s.SQL, s.Label)
		folded := ""
		if len(s.SQL) > longest {
			shown = s.Label + " …"
			folded = s.SQL + "\n\n"
		}
		fmt.Fprintf(b, "\n<tr>%s<td class=%s><details><summary><small>%s</small> <code>%s</code> <b>%s</b></summary><pre>%s", strings.Repeat("<td>", s.Request),
			class, escape(event.Innermost(s.Stack).String()), escape(shown), escape(s.Note), escape(folded))
		for _, f := range s.Stack {
			fmt.Fprintf(b, "%s  %s\n", escape(f.Func()), escape(f.String()))
		}
		b.WriteString("</pre></details>" + strings.Repeat("<td>", len(requests)-1-s.Request))
	}
	b.WriteString("</table>\n")
}
