// Package har reads the HTTP archives that browsers' developer tools save.
package har

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/requests/capture"
	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/textfile"
)

// MaxSize is the size of the largest archive in bytes. A conversion holds all of it in memory.
const MaxSize = 256 << 20

// ErrOtherFormat is the error for data that does not resemble an archive.
var ErrOtherFormat = errors.New("not a HAR file")

type archive struct {
	Log struct {
		Creator struct{ Name string }
		Entries []entry
	}
}

type entry struct {
	StartedDateTime string
	Request         struct {
		Method, URL string
		Headers     []pair
		BodySize    float64
		PostData    content
	}
	Response struct {
		Status      int
		Headers     []pair
		RedirectURL string
		Content     content
	}
}

type pair struct{ Name, Value string }

type content struct {
	MimeType, Text, Encoding string
	Size                     float64
	Params                   []pair
}

// Parse returns the exchanges of an archive in the order in which they started. The warnings name
// what the browser left out.
func Parse(data []byte) (exchanges []capture.Exchange, warnings []string, err error) {
	if len(data) > MaxSize {
		return nil, nil, fmt.Errorf("expected at most %d MiB, found more; record a shorter session", MaxSize>>20)
	}
	if data, err = textfile.Decode(data); err != nil {
		return nil, nil, err
	}
	var a archive
	if err = json.Unmarshal(data, &a); a.Log.Entries == nil && !strings.Contains(string(data[:min(len(data), 20)]), `"log"`) {
		return nil, nil, ErrOtherFormat
	} else if err != nil {
		return nil, nil, fmt.Errorf("expected a complete HAR file, found invalid JSON (%v); export it again", err)
	}
	slices.SortStableFunc(a.Log.Entries, func(a, b entry) int { return a.start().Compare(b.start()) })
	for _, e := range a.Log.Entries {
		x := e.exchange()
		exchanges = append(exchanges, x)
		if x.Request.Method == http.MethodGet || !x.Response.OK() {
			continue
		}
		target, _, _ := strings.Cut(x.Request.URL, "?")
		request := text.OneLine(x.Request.Method + " " + target)
		hadBody := e.Request.BodySize > 0 || strings.HasPrefix(x.Request.Header.Get("Content-Type"), "multipart/")
		if hadBody && len(x.Request.Body) == 0 || strings.Contains(e.Request.PostData.Text, "filename=") {
			warnings = append(warnings, request+`: browsers omit or alter uploaded files; check the body, and include a file with "< ./file"`)
		}
		if e.Response.Content.Size > 0 && len(x.Response.Body) == 0 && strings.Contains(e.Response.Content.MimeType, "json") {
			warnings = append(warnings, request+": the response was not saved, so its ids are not captured")
		}
	}
	if a.Log.Creator.Name == "WebInspector" && !slices.ContainsFunc(exchanges, hasCredentials) {
		warnings = append(warnings, restoreToken(exchanges))
	}
	return exchanges, warnings, nil
}

func (e entry) start() time.Time {
	t, _ := time.Parse(time.RFC3339, e.StartedDateTime) // without times, the order is the file's
	return t
}

func (e entry) exchange() capture.Exchange {
	req := wire.Request{Method: e.Request.Method, Header: header(e.Request.Headers, e.Request.PostData), Body: e.Request.PostData.bytes()}
	req.URL, _, _ = strings.Cut(e.Request.URL, "#")
	resp := wire.Response{Status: e.Response.Status, Header: header(e.Response.Headers, e.Response.Content), Body: e.Response.Content.bytes()}
	if location := cmp.Or(resp.Header.Get("Location"), e.Response.RedirectURL); location != "" {
		resp.Header.Set("Location", location)
	}
	return capture.Exchange{Request: req, Response: resp}
}

func header(pairs []pair, body content) http.Header {
	h := http.Header{}
	for _, p := range pairs {
		for value := range strings.SplitSeq(p.Value, "\n") { // Firefox joins repeated headers
			h.Add(p.Name, value)
		}
	}
	if h.Get("Content-Type") == "" && body.MimeType != "" {
		h.Set("Content-Type", body.MimeType)
	}
	return h
}

func (c content) bytes() []byte {
	if c.Encoding == "base64" {
		if data, err := base64.StdEncoding.DecodeString(c.Text); err == nil {
			return data
		}
	}
	if c.Text != "" || !strings.Contains(c.MimeType, "urlencoded") {
		return []byte(c.Text)
	}
	form := url.Values{}
	for _, p := range c.Params {
		form.Add(p.Name, p.Value)
	}
	return []byte(form.Encode())
}

func hasCredentials(x capture.Exchange) bool {
	return x.Request.Header.Get("Authorization")+x.Request.Header.Get("Cookie")+x.Response.Header.Get("Set-Cookie") != ""
}

// restoreToken repairs Chrome's default export, which has no Authorization headers, by guessing
// that the requests after a login sent its token. It returns a warning.
func restoreToken(exchanges []capture.Exchange) string {
	type tokens struct {
		Token, AccessToken, JWT string
		OAuth                   string `json:"access_token"`
	}
	token := ""
	for _, x := range exchanges {
		if token != "" {
			x.Request.Header.Set("Authorization", "Bearer "+token)
		}
		var body struct {
			tokens
			Data, User tokens
		}
		_ = json.Unmarshal(x.Response.Body, &body) // most responses have another shape
		for _, t := range []tokens{body.tokens, body.Data, body.User} {
			// Later tokens are often for something else, such as an invitation.
			if token == "" && x.Request.Method == http.MethodPost {
				token = cmp.Or(t.OAuth, t.AccessToken, t.Token, t.JWT)
			}
		}
	}
	const sanitized = "Chrome's sanitized export has no cookies or Authorization headers; "
	if token != "" {
		return sanitized + `assumed "Authorization: Bearer" with the first token in a response`
	}
	return sanitized + "if the requests need a header, add it, or export with sensitive data"
}
