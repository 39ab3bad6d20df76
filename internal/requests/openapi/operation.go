package openapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/requests/httpfile"
)

const formType = "application/x-www-form-urlencoded"

var placeholder = regexp.MustCompile(`\{[^{}]+\}`)

// A phase is a part of the list. Lists precede updates, since they show objects that exist already.
type phase int

const (
	creates phase = iota
	lists
	updates
	reads
	deletes
)

// An operation is a method and a path.
type operation struct {
	method, path string
	segments     []string // of the path
	noun         string   // of its last fixed segment
	phase        phase
	parameters   []parameter // its own, and then those of its path
	contentType  string      // "" if it has no body
	body         *mediaType
}

func newOperation(verb, path string, spec *method) *operation {
	op := &operation{method: verb, path: path, segments: strings.Split(strings.Trim(path, "/"), "/")}
	op.noun, op.parameters = lastNoun(op.segments), spec.Parameters
	switch single := placeholder.MatchString(op.segments[len(op.segments)-1]); {
	case verb == "DELETE":
		op.phase = deletes
	case verb == "GET" && single:
		op.phase = reads
	case verb == "GET":
		op.phase = lists
	case verb != "POST" || single:
		op.phase = updates
	}
	content := spec.RequestBody.Content
	for _, name := range slices.Sorted(maps.Keys(content)) {
		if op.body == nil || !op.sendsJSON() && (strings.Contains(name, "json") || name == formType) {
			op.contentType, op.body = strings.Replace(name, "*/*", "application/json", 1), content[name]
		}
	}
	return op
}

// parameter returns the parameter with a place and a name, or nil.
func (op *operation) parameter(in, name string) *parameter {
	if i := slices.IndexFunc(op.parameters, func(p parameter) bool { return p.In == in && p.Name == name }); i >= 0 {
		return &op.parameters[i]
	}
	return nil
}

func (op *operation) sendsJSON() bool { return strings.Contains(op.contentType, "json") }

// request returns one variant of the operation. The error says what the variant lacks.
func (op *operation) request(g *generator) (r *httpfile.Request, err error) {
	r = &httpfile.Request{Method: op.method}
	for i, segment := range op.segments {
		r.URL += "/" + placeholder.ReplaceAllStringFunc(segment, func(name string) string {
			name = strings.Trim(name, "{}")
			link := g.objects.link(name, lastNoun(op.segments[:i]), true)
			p := cmp.Or(op.parameter("path", name), new(parameter))
			return p.serialize("simple", name, cmp.Or(link, g.parameter(name, p)), inURL)
		})
	}
	if op.path != "/" && strings.HasSuffix(op.path, "/") {
		r.URL += "/"
	}
	var query []string
	for i := range op.parameters {
		switch p := &op.parameters[i]; {
		case !p.Required || p != op.parameter(p.In, p.Name): // the operation overrides its path
		case p.In == "query":
			query = append(query, p.serialize("form", p.Name, g.parameter(p.Name, p), inURL))
		case p.In == "header":
			value := p.serialize("simple", p.Name, g.parameter(p.Name, p), unquote)
			r.Header = append(r.Header, httpfile.Field{Name: p.Name, Value: value})
		}
	}
	if len(query) > 0 {
		r.URL += "?" + strings.Join(query, "&")
	}
	if op.body == nil {
		return r, nil
	}
	r.Header = append(r.Header, httpfile.Field{Name: "Content-Type", Value: op.contentType})
	switch {
	case op.sendsJSON() && g.fields == asExample:
		r.Body = cmp.Or(literal(op.body.Example), literal(g.flatten(op.body.Schema).Example), "{}")
	case op.sendsJSON():
		r.Body = cmp.Or(g.value("", op.body.Schema), "{}")
	case op.contentType == formType:
		r.Body = strings.Join(g.members(g.flatten(op.body.Schema), func(name, value string) string {
			return op.body.Encoding[name].serialize("form", name, value, inURL)
		}), "&")
	default:
		err = fmt.Errorf("dst drafts no body of type %s", op.contentType)
	}
	return r, err
}

// unquote returns a JSON string's contents, and any other value as written.
func unquote(value string) string {
	_ = json.Unmarshal([]byte(value), &value)
	return value
}

// inURL returns a JSON value as a part of a URL or a form.
func inURL(value string) string {
	value = unquote(value)
	if strings.HasPrefix(value, "{{") {
		return value
	}
	return strings.ReplaceAll(url.QueryEscape(value), "+", "%20")
}
