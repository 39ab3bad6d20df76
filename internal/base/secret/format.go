package secret

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"html"
	"io"
	"regexp"
	"strings"
	"sync"
)

// A Filter hides the secrets in a format: it is [Set.Text], [Set.JSON], [Set.Markup] or [Set.Binary].
type Filter func(Set, string) string

// Document passes what write writes to w, in one piece and without the known secrets.
func Document(w io.Writer, filter Filter, write func(io.Writer) error) error {
	var b strings.Builder
	if err := write(&b); err != nil {
		return err
	}
	_, err := io.WriteString(w, filter(Known(), b.String()))
	return err
}

// A Writer hides the known secrets in text or JSON. If there are any, it holds an incomplete line back.
type Writer struct {
	To     io.Writer
	Filter Filter

	mu   sync.Mutex
	held []byte
}

func (w *Writer) Write(data []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	set, end := Known(), len(data)
	if !set.Empty() {
		end = bytes.LastIndexAny(data, "\r\n") + 1
	}
	var err error
	if end > 0 {
		_, err = io.WriteString(w.To, w.Filter(set, string(w.held)+string(data[:end])))
		w.held = nil
	}
	w.held = append(w.held, data[end:]...)
	return len(data), err
}

// Close writes the last line, if that is incomplete.
func (w *Writer) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.held) == 0 {
		return nil
	}
	_, err := io.WriteString(w.To, w.Filter(Known(), string(w.held)))
	return err
}

var (
	jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*":?`)
	markupText = regexp.MustCompile(`(?s)<script.*?</script|<style.*?</style|="[^"]*|>[^<]*`)
	pageData   = regexp.MustCompile(`^<script id="data" type="application/\w+">([^<]*)`)
)

// JSON hides the secrets in the string values of a JSON document.
func (s Set) JSON(document string) string {
	if s.Empty() {
		return document
	}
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
