// Package page renders a report, a sweep or fault points as one self-contained HTML file. A report is embedded
// as JSON, and scripts draw it. The package avoids html/template, which would be initialized at
// each boot of a host.
package page

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
)

var (
	//go:embed head.html
	head string // of every page
	//go:embed page.html
	layout string
	//go:embed summary.js
	summaryScript string
	//go:embed timeline.js
	timelineScript string
)

const compressAbove = 100 << 10 // bytes of JSON

// data is the input of the scripts.
type data struct {
	Report   *report.Report    `json:"report"`
	Failure  string            `json:"failure"`
	Gist     []string          `json:"gist,omitempty"`
	Paths    map[string]string `json:"paths"`           // the short form of each source file
	Seeds    []string          `json:"seeds,omitempty"` // JavaScript would round large numbers
	Timeline *timeline         `json:"timeline,omitempty"`
}

// Write writes the page of a report. A report without a recorded run has no timeline.
func Write(w io.Writer, r *report.Report) error {
	page := data{Report: r, Gist: r.Gist(), Paths: map[string]string{}}
	if len(r.Described()) > 0 {
		page.Failure = r.Summary()
	}
	for _, f := range r.Frames() {
		page.Paths[f.File] = f.ShortFile()
	}
	for _, seed := range r.Seeds {
		page.Seeds = append(page.Seeds, strconv.FormatUint(seed, 10))
	}
	plain := []string{r.Rerun}
	for _, f := range r.Described() {
		plain = append(plain, f.Message)
	}
	if d := r.Diagnosis; d != nil && d.Run != nil {
		page.Timeline, plain = newTimeline(d), append(plain, d.FullLines()...)
	} else if a := r.Seen; a != nil && a.Run != nil {
		page.Timeline, plain = newTimeline(&report.Diagnosis{Account: *a}), append(plain, r.Explanation...)
	}
	mediaType, encoded, err := page.encode()
	if err != nil {
		return err
	}
	_, err = strings.NewReplacer(
		"{{title}}", escape(titleOf(r)),
		"{{plain}}", escape(strings.Join(plain, "\n")),
		"{{type}}", mediaType,
		"{{data}}", encoded,
		"{{script}}", summaryScript+timelineScript,
	).WriteString(w, head+layout)
	return err
}

// Copy writes the page of a report from another process. Only the one at r.Page has a timeline.
func Copy(w io.Writer, r *report.Report) error {
	var content []byte
	if filepath.Ext(r.Page) == ".html" {
		content, _ = os.ReadFile(r.Page) // it may be on another machine
	}
	if start, _, _ := strings.Cut(head, "{{title}}"); !bytes.HasPrefix(content, []byte(start+escape(titleOf(r))+"<")) {
		return Write(w, r)
	}
	_, err := w.Write(content)
	return err
}

func titleOf(r *report.Report) string {
	if r.Saved != "" {
		return r.Test + ", saved failure " + r.Saved
	}
	return fmt.Sprintf("%s, seed %d", r.Test, r.Seed)
}

// encode returns the content of a script element. Neither encoding contains "<".
func (d data) encode() (mediaType, content string, err error) {
	encoded, err := json.Marshal(d)
	if err != nil || len(encoded) <= compressAbove {
		return "application/json", string(encoded), err
	}
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, err = z.Write(encoded)
	err = errors.Join(err, z.Close())
	return "application/gzip", base64.StdEncoding.EncodeToString(b.Bytes()), err
}

// escape makes s safe between tags.
func escape(s string) string {
	return strings.NewReplacer("&", "&amp;", "<", "&lt;").Replace(text.Printable(s))
}

// link returns a link to a relative path, around some markup.
func link(path, markup string) string {
	return fmt.Sprintf(`<a href="./%s">%s</a>`, escape((&url.URL{Path: path}).EscapedPath()), markup)
}
