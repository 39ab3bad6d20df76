package secret

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"html"
	"io"
	"os"
	"regexp"
	"strings"
)

// A Filter hides the secrets in a document: it is [Set.Text], [Set.JSON] or [Set.Markup].
type Filter func(string) string

// A Writer filters each write on its own, so it needs whole lines of text, or whole documents.
type Writer struct {
	To     io.Writer
	Filter Filter
}

func (w Writer) Write(data []byte) (int, error) {
	_, err := io.WriteString(w.To, w.Filter(string(data)))
	return len(data), err
}

var (
	jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*":?`)
	markupText = regexp.MustCompile(`(?s)<script.*?</script|<style.*?</style|="[^"]*|>[^<]*`)
	pageData   = regexp.MustCompile(`^<script id="data" type="application/\w+">([^<]*)`)
)

// JSON hides the secrets in the string values of a JSON document.
func (s Set) JSON(document string) string {
	return jsonString.ReplaceAllStringFunc(document, func(quoted string) string {
		var value string
		err := json.Unmarshal([]byte(quoted), &value) // fails for a key, which has its colon
		hidden := s.Text(value)
		if err != nil || hidden == value {
			return quoted
		}
		return quoteJSON(hidden)
	})
}

func quoteJSON(s string) string {
	quoted, _ := json.Marshal(s) // a string always encodes
	return string(quoted)
}

// Markup hides the secrets in the text and attributes of XML or HTML that dst has written, and in
// the data of a page.
func (s Set) Markup(document string) string {
	if s.Empty() {
		return document
	}
	return markupText.ReplaceAllStringFunc(document, func(match string) string {
		if match[0] == '<' {
			return s.script(match)
		}
		start := strings.IndexAny(match, `">`) + 1
		value := html.UnescapeString(match[start:])
		hidden := s.Text(value)
		if hidden == value {
			return match
		}
		return match[:start] + html.EscapeString(hidden)
	})
}

// script hides the secrets in an element if it holds a page's data, which it leaves uncompressed.
func (s Set) script(element string) string {
	match := pageData.FindStringSubmatch(element)
	if match == nil {
		return element
	}
	data := []byte(match[1])
	z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(match[1])))
	if err == nil {
		data, _ = io.ReadAll(z) // a damaged page is unreadable either way
	}
	hidden := s.JSON(string(data))
	if hidden == string(data) {
		return element
	}
	return `<script id="data" type="application/json">` + hidden + "</script"
}

// File hides the secrets in a page or text report that a test binary may have written.
func (s Set) File(path string) error {
	data, err := os.ReadFile(path)
	if s.Empty() || os.IsNotExist(err) {
		return nil
	}
	if err != nil {
		return err
	}
	filter := s.Text
	if strings.HasSuffix(path, ".html") {
		filter = s.Markup
	}
	return os.WriteFile(path, []byte(filter(string(data))), 0o600)
}
