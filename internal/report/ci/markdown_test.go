package ci

import (
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"
	rawhtml "github.com/yuin/goldmark/renderer/html"

	"github.com/dstkit/dst/internal/report"
)

// renderSummary returns the HTML for a summary in which each of the user's texts is s.
func renderSummary(t *testing.T, s string) string {
	t.Helper()
	id := report.TestID{Package: s, Test: s, Settings: s}
	row := &report.Row{TestID: id, Group: report.Group{Message: s, Seeds: 1}, Ran: 1, Needs: s, Reports: []*report.Report{{Rerun: s}}}
	o := &report.Overview{
		Tests:      []*report.Outcome{{TestID: id, Code: report.Code{Digest: s}, Rows: []*report.Row{row}}},
		Incomplete: []report.Remark{{TestID: id, Message: s, Commands: []string{s}}},
	}
	var source, out strings.Builder
	if err := Markdown(&source, o); err != nil {
		t.Fatal(err)
	}
	renderer := goldmark.New(goldmark.WithExtensions(extension.GFM), goldmark.WithRendererOptions(rawhtml.WithUnsafe()))
	if err := renderer.Convert([]byte(source.String()), &out); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestMarkdownKeepsText(t *testing.T) {
	tag := regexp.MustCompile(`<[^>]*>`)
	plain := tag.FindAllString(renderSummary(t, "x"), -1)
	const markup = "<img src=x> [a](b) *c* __d__ ~~e~~ &amp; https://example.com www.example.com a@example.com \\"
	for _, s := range []string{markup, "`" + markup, markup + "| </code>", "a\n\n# b\r<b>\n```"} {
		page := renderSummary(t, s)
		if got := tag.FindAllString(page, -1); !slices.Equal(got, plain) {
			t.Errorf("%q adds markup:\n%s", s, page)
		}
		if !strings.Contains(s, "\n") && !strings.Contains(html.UnescapeString(page), "<code>"+s+"</code>") {
			t.Errorf("%q has changed:\n%s", s, page)
		}
	}
}
