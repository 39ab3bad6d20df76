package capture

import (
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/requests/httpfile"
)

// A slot is a value in a request, with the name of its field.
type slot struct {
	name, value string
	inPath      bool
}

// A replacer returns the name of the variable for a slot, or "" if the value is literal.
type replacer func(slot) string

var (
	noiseHeader = regexp.MustCompile(`^(:|Sec-|Accept-|Proxy-)|^(Host|Cookie|User-Agent|Referer|Connection|Content-Length|Transfer-Encoding|` +
		`Cache-Control|Pragma|Priority|Te|Dnt|If-None-Match|If-Modified-Since|Upgrade-Insecure-Requests|Traceparent|Tracestate|Baggage|Sentry-Trace)$`)
	authScheme = regexp.MustCompile(`^[A-Za-z]+ `)
	partName   = regexp.MustCompile(`(?i)^Content-Disposition:.*?\bname="([^"]*)"`)
)

// rewrite returns the request of s, with variables in the slots for which replace has one.
func rewrite(s *step, replace replacer) *httpfile.Request {
	r := &httpfile.Request{Method: s.Request.Method, URL: "{{base}}" + replace.path(s.url.EscapedPath()), NoCookieJar: s.ownJar}
	if s.url.RawQuery != "" {
		r.URL += "?" + replace.form(s.url.RawQuery)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Request.Header)) {
		for _, value := range s.Request.Header[name] {
			if name == "Accept" {
				value, _, _ = strings.Cut(value, ",")
			}
			if noiseHeader.MatchString(name) || value == "*/*" {
				continue
			}
			scheme := authScheme.FindString(value)
			r.Header = append(r.Header, httpfile.Field{Name: name, Value: scheme + replace.text(name, value[len(scheme):])})
		}
	}
	var cookies []string
	for _, c := range s.cookies {
		cookies = append(cookies, c.Name+"="+replace.text("cookie "+c.Name, c.Value))
	}
	if cookies != nil {
		r.Header = append(r.Header, httpfile.Field{Name: "Cookie", Value: strings.Join(cookies, "; ")})
	}
	body, contentType := string(s.Request.Body), strings.ToLower(s.Request.Header.Get("Content-Type"))
	switch leaves := jsonLeaves(s.Request.Body); {
	case strings.HasPrefix(contentType, "multipart/"):
		r.Body = replace.multipart(body)
	case leaves != nil:
		r.Body = replace.json(body, leaves)
	case strings.HasPrefix(contentType, "application/x-www-form-urlencoded"):
		r.Body = replace.form(body)
	default:
		r.Body = httpfile.Quote(body)
	}
	return r
}

func (replace replacer) text(name, value string) string {
	if variable := replace(slot{name: name, value: value}); variable != "" {
		return "{{" + variable + "}}"
	}
	return httpfile.Quote(value)
}

// encoded is like text for a part of a URL or a form. JetBrains' client does not know {{%name}},
// so it is only for values that need it.
func (replace replacer) encoded(at slot, written string) string {
	switch variable := replace(at); {
	case variable == "":
		return httpfile.Quote(written)
	case number.MatchString(at.value) || at.inPath && plainName.MatchString(at.value):
		return "{{" + variable + "}}"
	default:
		return "{{%" + variable + "}}"
	}
}

func (replace replacer) path(path string) string {
	segments, owner := strings.Split(path, "/"), ""
	for i, segment := range segments {
		value, _ := url.PathUnescape(segment)
		segments[i], owner = replace.encoded(slot{qualify("id", owner), value, true}, segment), value
	}
	return strings.Join(segments, "/")
}

func (replace replacer) form(form string) string {
	pairs := strings.Split(form, "&")
	for i, pair := range pairs {
		pairs[i] = httpfile.Quote(pair)
		if key, written, ok := strings.Cut(pair, "="); ok {
			name, _ := url.QueryUnescape(key)
			value, _ := url.QueryUnescape(written)
			pairs[i] = httpfile.Quote(key) + "=" + replace.encoded(slot{name: strings.TrimSuffix(name, "[]"), value: value}, written)
		}
	}
	return strings.Join(pairs, "&")
}

func (replace replacer) json(body string, leaves []leaf) string {
	var b strings.Builder
	end := 0
	for _, l := range leaves {
		written := httpfile.Quote(body[l.start:l.end])
		if !wrapper.MatchString(l.owner) {
			l.name = qualify(l.name, l.owner)
		}
		if !l.isKey {
			if variable := replace(slot{name: l.name, value: l.value}); variable != "" && body[l.start] == '"' {
				written = `"{{` + variable + `}}"`
			} else if variable != "" {
				written = "{{" + variable + "}}"
			}
		}
		b.WriteString(body[end:l.start] + written)
		end = l.end
	}
	return strings.TrimSpace(strings.ReplaceAll(b.String()+body[end:], "\r", ""))
}

// multipart relies on Bind, which ends each line of such a body with CRLF.
func (replace replacer) multipart(body string) string {
	lines := strings.Split(strings.TrimSuffix(body, "\r\n"), "\r\n")
	name := ""
	for i, line := range lines {
		if m := partName.FindStringSubmatch(line); m != nil {
			name = m[1]
		}
		if i > 0 && lines[i-1] == "" {
			line = replace.text(name, line)
		} else {
			line = httpfile.Quote(line)
		}
		lines[i] = strings.ReplaceAll(line, "\n", httpfile.Quote("\n"))
	}
	return strings.Join(lines, "\n")
}
