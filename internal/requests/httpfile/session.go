package httpfile

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/textfile"
)

var (
	includeLine = regexp.MustCompile(`^<(@[\w-]*)?\s+(\S.*?)\s*$`)
	formSpace   = regexp.MustCompile(`\s+=[ \t]*|\s*&\s*|\n\s*`)
	formEscape  = regexp.MustCompile(`%&\s*[\w.\[\]-]+\s*=|%[%&=+]`)
	notInURL    = regexp.MustCompile(`%[[:xdigit:]]{2}|[^\w.~:/?\[\]@!$&'()*+,;=-]`)
	basicLogin  = regexp.MustCompile(`^(?i:basic)\s+([^\s:]+)(?::|\s+)(.*)$`)
)

// A Session holds the responses of one run of a list. Calls of Bind may be concurrent with each
// other, but not with Capture.
type Session struct {
	file      *File
	exchanges map[*Request]exchange
}

type exchange struct {
	sent wire.Request
	resp wire.Response
}

// NewSession returns a session in which no request has been sent.
func (f *File) NewSession() *Session { return &Session{f, map[*Request]exchange{}} }

// Capture records the final response to r, in place of any earlier one.
func (s *Session) Capture(r *Request, sent wire.Request, resp wire.Response) {
	s.exchanges[r] = exchange{sent, resp}
}

// Bind fills in the variables of r, and has no side effects. A request that is not in the file
// counts as following its last one.
func (s *Session) Bind(r *Request) (wire.Request, error) {
	b := binder{Session: s}
	req := b.bind(r)
	if len(b.errs) > 0 {
		return wire.Request{}, s.file.join(b.errs)
	}
	return req, nil
}

// check returns the errors of r that no response can fix, and loads the files that it includes.
func (f *File) check(r *Request) []lineError {
	b := binder{Session: f.NewSession(), checking: true}
	b.bind(r)
	return b.errs
}

// A binder binds one request.
type binder struct {
	*Session
	checking bool // captures have a placeholder as their value
	position int  // of the request in the file
	line     int  // being expanded
	errs     []lineError

	active []string          // the variables being expanded, outermost first
	values map[string]string // of the expanded variables, so that a random one is drawn once
	draws  int               // dynamic variables so far
	cost   int               // bytes so far, of all nested expansions
}

func (b *binder) fail(err error) {
	if err != nil && len(b.errs) <= maxErrors {
		b.errs = append(b.errs, lineError{b.line, err})
	}
}

func (b *binder) bind(r *Request) wire.Request {
	if b.position = slices.Index(b.file.Requests, r); b.position < 0 {
		b.position = len(b.file.Requests)
	}
	b.values = map[string]string{}
	req := wire.Request{Method: r.Method, Header: http.Header{}, NoRedirect: r.NoRedirect, NoCookieJar: r.NoCookieJar}
	for _, field := range r.Header {
		b.line = field.Line
		b.addHeader(req.Header, b.expand(field.Name), b.expand(field.Value))
	}
	b.line = r.Line
	req.URL = b.absolute(b.expand(r.URL), req.Header)
	if r.Body != "" {
		req.Body = b.body(r, strings.ToLower(req.Header.Get("Content-Type")))
	}
	// The client derives these from the URL, the body and the encodings that it can decode.
	for _, name := range []string{"Host", "Content-Length", "Accept-Encoding"} {
		req.Header.Del(name)
	}
	return req
}

func (b *binder) addHeader(header http.Header, name, value string) {
	switch name = http.CanonicalHeaderKey(name); {
	case name == "Authorization" && basicLogin.MatchString(value):
		value = "Basic " + base64.StdEncoding.EncodeToString([]byte(basicLogin.ReplaceAllString(value, "$1:$2")))
	case name == "Authorization" && strings.HasPrefix(value, "Digest ") && !strings.Contains(value, "="):
		b.fail(expected("Basic or Bearer authorization", "Digest", "use another way to log in"))
	case name == "X-Request-Type" && strings.EqualFold(value, "GraphQL"):
		b.fail(expected("a plain request", "X-Request-Type: GraphQL", `remove the header, and write the body as {"query": "..."}`))
	case strings.ContainsAny(strings.TrimSpace(value), "\r\n\x00"):
		b.fail(expected("one line as the value of "+name, excerpt(value), "capture a smaller part of the response"))
	case name == "Cookie" && header.Get(name) != "":
		value = header.Get(name) + "; " + value
		header.Del(name)
	}
	header.Add(name, strings.TrimSpace(value))
}

// absolute completes a URL, and moves its user and password to the header.
func (b *binder) absolute(target string, header http.Header) string {
	target, _, _ = strings.Cut(target, "#")
	target = strings.TrimSpace(target)
	if first, _, _ := strings.Cut(target, "/"); first == "" {
		target = "http://localhost" + target
	} else if !strings.HasPrefix(target, first+"//") || !strings.HasSuffix(first, ":") {
		target = "http://" + target
	}
	u, err := url.Parse(escapeInvalid(target))
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		b.fail(expected("an HTTP URL", excerpt(target), "write it like /items or http://localhost/items"))
		return ""
	}
	if u.User != nil && header.Get("Authorization") == "" {
		password, _ := u.User.Password()
		(&http.Request{Header: header}).SetBasicAuth(u.User.Username(), password)
	}
	u.User = nil
	host := header.Get("Host")
	if scheme, rest, ok := strings.Cut(host, "://"); ok {
		u.Scheme, host = scheme, rest
	}
	u.Host = cmp.Or(host, u.Host)
	return u.String()
}

// escapeInvalid percent-encodes the characters that cannot occur in a URL.
func escapeInvalid(s string) string {
	return notInURL.ReplaceAllStringFunc(s, func(match string) string {
		if len(match) == 3 && match[0] == '%' {
			return match
		}
		return escape(match)
	})
}

func escape(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") }

// encodeFormEscape percent-encodes one of JetBrains' escapes, such as %+. In "rate=5%&next=1", the
// ampersand starts a field instead.
func encodeFormEscape(match string) string {
	if len(match) > len("%&") {
		return match
	}
	return escape(match[1:])
}

func (b *binder) body(r *Request, contentType string) []byte {
	written := r.Body
	form := strings.HasPrefix(contentType, "application/x-www-form-urlencoded") && !includeLine.MatchString(written)
	if form {
		written = formEscape.ReplaceAllStringFunc(written, encodeFormEscape)
		written = formSpace.ReplaceAllStringFunc(written, strings.TrimSpace)
	}
	lines := strings.Split(written, "\n")
	for i, line := range lines {
		if i < len(r.bodyLines) {
			b.line = r.bodyLines[i]
		}
		if m := includeLine.FindStringSubmatch(line); m != nil {
			lines[i] = b.include(b.expand(m[2]), m[1] != "")
		} else {
			lines[i] = b.expand(line)
		}
	}
	switch {
	case form:
		return []byte(escapeInvalid(lines[0]))
	case strings.HasPrefix(contentType, "multipart/"):
		return []byte(strings.Join(lines, "\r\n") + "\r\n")
	case strings.Contains(contentType, "ndjson"):
		lines = append(lines, "")
	}
	return []byte(strings.Join(lines, "\n"))
}

func (b *binder) include(name string, variables bool) string {
	data, ok := b.file.included[name]
	if !ok {
		var err error
		data, err = readFile(b.file.nearest(name))
		b.fail(err)
		if b.checking && err == nil {
			b.file.included[name] = data
		}
	}
	if !b.spend(len(data)) {
		return ""
	}
	if !variables {
		return string(data)
	}
	data, err := textfile.Decode(data)
	if err != nil {
		b.fail(fmt.Errorf("%s: %w", name, err))
	}
	return b.expand(string(data))
}
