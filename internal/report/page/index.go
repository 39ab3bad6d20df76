package page

import (
	_ "embed"
	"fmt"
	"io"
	"strings"

	"github.com/dstkit/dst/internal/report"
)

//go:embed index.html
var indexLayout string

// An Index is the page of a whole hunt.
type Index struct {
	Command, Summary string
	Purpose, Next    string // the command to run next, if any
	Sections         []Section
}

// A Section is a list of items under a heading.
type Section struct {
	Heading string
	Items   []Item
	Folded  bool // it is closed at first
}

// An Item is a cause with its tests, or a remark.
type Item struct {
	Text  string
	Tests []Test
}

// A Test is the failure of a test.
type Test struct {
	Title string
	Lines []string
	Trial *report.Trial // or nil
	Rerun string
	Page  string // a path relative to the index, or ""
}

// shownTests is how many tests of an item are not folded.
const shownTests = 3

// WriteIndex writes the page of a hunt.
func WriteIndex(w io.Writer, index Index) error {
	var b strings.Builder
	fmt.Fprintf(&b, "<p><code>%s</code></p>\n<h1>%s</h1>\n", escape(index.Command), escape(index.Summary))
	writeContents(&b, index.Sections)
	if index.Next != "" {
		fmt.Fprintf(&b, "<p>%s</p>\n<pre class=command>%s</pre>\n", escape(index.Purpose), escape(index.Next))
	}
	for i, s := range index.Sections {
		open := " open"
		if s.Folded {
			open = ""
		}
		fmt.Fprintf(&b, "<details class=section%s><summary><h2>%s</h2> %d</summary>\n", open, escape(s.Heading), len(s.Items))
		for j, item := range s.Items {
			writeItem(&b, item, anchor(i, j))
		}
		b.WriteString("</details>\n")
	}
	_, err := strings.NewReplacer("{{title}}", escape(index.Command), "{{body}}", b.String()).WriteString(w, head+indexLayout)
	return err
}

func anchor(section, item int) string { return fmt.Sprintf("finding-%d-%d", section+1, item+1) }

// writeContents lists the findings of a hunt of requests.
func writeContents(b *strings.Builder, sections []Section) {
	var rows strings.Builder
	for i, s := range sections {
		for j, item := range s.Items {
			if item.Tests == nil || item.Tests[0].Trial == nil {
				continue
			}
			t := item.Tests[0].Trial
			fmt.Fprintf(&rows, "<tr><td>%s<td>%s<td><a href=\"#%s\">%s</a><td>%s\n",
				escape(t.Priority), escape(t.Requests[0].Title), anchor(i, j), escape(item.Text), escape(t.Differs()))
		}
	}
	if rows.Len() > 0 {
		fmt.Fprintf(b, "<table class=contents><tr><th>priority<th>request<th>finding<th>what differs\n%s</table>\n", &rows)
	}
}

func writeItem(b *strings.Builder, item Item, id string) {
	if item.Tests == nil {
		fmt.Fprintf(b, "<pre class=remark>%s</pre>\n", escape(item.Text))
		return
	}
	fmt.Fprintf(b, "<article id=%s><h3>%s</h3>\n", id, escape(item.Text))
	shown := shownTests
	if item.Tests[0].Trial != nil { // the others have much the same statements
		shown = 1
	}
	for i, t := range item.Tests {
		if i == shown {
			fmt.Fprintf(b, "<details><summary>%d more</summary>\n", len(item.Tests)-i)
		}
		title := escape(t.Title)
		if t.Page != "" {
			title = link(t.Page, title)
		}
		fmt.Fprintf(b, "<div class=test><p><b>%s</b></p>\n", title)
		for _, line := range t.Lines {
			fmt.Fprintf(b, "<p class=line>%s</p>\n", escape(line))
		}
		if t.Trial != nil {
			writeTrial(b, t.Trial)
		}
		fmt.Fprintf(b, "<pre class=command>%s</pre></div>\n", escape(t.Rerun))
	}
	if len(item.Tests) > shown {
		b.WriteString("</details>\n")
	}
	b.WriteString("</article>\n")
}
