package openapi

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A Spec holds the operations of a file.
type Spec struct {
	base       string       // the path of its first server, without a final slash
	operations []*operation // shortest path first, so that parents precede their children
}

// These types have the fields of OpenAPI 3 and Swagger 2 that a draft needs.
type (
	document struct {
		OpenAPI, Swagger json.RawMessage
		BasePath         string
		Servers          []struct {
			URL       string
			Variables map[string]struct{ Default string }
		}
		Paths map[string]pathItem
	}
	pathItem struct {
		reference
		Parameters                    []parameter
		Post, Put, Patch, Get, Delete *method
	}
	method struct {
		Parameters  []parameter
		RequestBody struct {
			reference
			Content map[string]*mediaType
		}
	}
	parameter struct {
		reference
		Name, In string
		Required bool
		Example  json.RawMessage
		Schema   *schema
		encoding
		simple // Swagger has these in place of Schema
	}
	mediaType struct {
		Encoding map[string]encoding // of the fields of a form
		Schema   *schema
		Example  json.RawMessage
		Examples map[string]*struct {
			reference
			Value json.RawMessage
		}
	}
	simple struct {
		Type             json.RawMessage   `json:",omitzero"` // a name, or a list of names
		Format, Pattern  string            `json:",omitzero"`
		Default          json.RawMessage   `json:",omitzero"`
		Enum             []json.RawMessage `json:",omitzero"`
		Minimum, Maximum *float64          `json:",omitzero"`
		MinLength        uint64            `json:",omitzero"`
		MaxLength        *uint64           `json:",omitzero"`
		Items            *schema           `json:",omitzero"`
	}
	schema struct {
		reference
		simple
		Example, Const       json.RawMessage    `json:",omitzero"`
		Examples             []json.RawMessage  `json:",omitzero"`
		ReadOnly             bool               `json:",omitzero"`
		Required             []string           `json:",omitzero"`
		Properties           map[string]*schema `json:",omitzero"`
		AdditionalProperties *schema            `json:",omitzero"`
		AllOf, OneOf, AnyOf  []*schema          `json:",omitzero"`

		resolved bool
	}
)

func (s *schema) is(kind string) bool { return strings.Contains(string(s.Type), `"`+kind+`"`) }

// Read reads a specification in JSON or YAML. It follows a $ref to another file, but not to a URL.
func Read(path string) (*Spec, error) {
	s, err := load(path)
	if err != nil {
		return nil, fmt.Errorf("%s: expected OpenAPI 3 or Swagger 2, found an error: %w; correct the file", path, err)
	} else if len(s.operations) == 0 {
		return nil, fmt.Errorf("%s: expected operations under paths, found none; name the file that lists the routes", path)
	}
	slices.SortStableFunc(s.operations, func(a, b *operation) int { return len(a.segments) - len(b.segments) })
	return s, nil
}

// baseOf returns what precedes the longest operation's path in an actual one, or "". Many generated
// specifications omit that prefix.
func (s *Spec) baseOf(path string) string {
	segments := strings.Split(strings.Trim(path, "/"), "/")
	for _, op := range slices.Backward(s.operations) {
		n := len(segments) - len(op.segments)
		fits := func(actual, own string) bool { return actual == own || placeholder.MatchString(own) }
		if n >= 0 && !placeholder.MatchString(op.segments[0]) && slices.EqualFunc(segments[n:], op.segments, fits) {
			return strings.TrimSuffix("/"+strings.Join(segments[:n], "/"), "/")
		}
	}
	return ""
}

var origin = regexp.MustCompile(`^(\w+:)?//[^/]*`)

func load(path string) (*Spec, error) {
	l := &library{files: map[string]json.RawMessage{}, members: map[string]map[string]json.RawMessage{}, schemas: map[string]*schema{}}
	path, _ = filepath.Abs(path) // reading it fails too
	data, err := l.read(path)
	var doc document
	if _ = json.Unmarshal(data, &doc); err != nil || doc.OpenAPI == nil && doc.Swagger == nil {
		return nil, cmp.Or(err, errors.New(`it has no field "openapi" or "swagger"`))
	}
	if len(doc.Servers) > 0 {
		server := doc.Servers[0]
		doc.BasePath = origin.ReplaceAllString(placeholder.ReplaceAllStringFunc(server.URL, func(name string) string {
			return server.Variables[strings.Trim(name, "{}")].Default
		}), "")
	}
	s := &Spec{base: strings.TrimSuffix(doc.BasePath, "/")}
	for _, path := range slices.Sorted(maps.Keys(doc.Paths)) {
		item := doc.Paths[path]
		l.follow(&item)
		for i, m := range []*method{item.Post, item.Put, item.Patch, item.Get, item.Delete} {
			if m != nil && strings.HasPrefix(path, "/") {
				m.Parameters = slices.Concat(m.Parameters, item.Parameters)
				s.operations = append(s.operations, newOperation([]string{"POST", "PUT", "PATCH", "GET", "DELETE"}[i], path, l.complete(m)))
			}
		}
	}
	return s, l.err
}

// complete resolves the references of a method, and turns Swagger's parameters into OpenAPI's.
func (l *library) complete(m *method) *method {
	body := &m.RequestBody
	if l.follow(body); body.Content == nil {
		body.Content = map[string]*mediaType{}
	}
	form := &schema{Properties: map[string]*schema{}}
	for i := range m.Parameters {
		p := &m.Parameters[i]
		l.follow(p)
		if p.Items != nil { // only in Swagger
			p.CollectionFormat = cmp.Or(p.CollectionFormat, "csv")
		}
		switch p.Schema = l.resolve(cmp.Or(p.Schema, &schema{simple: p.simple})); p.In {
		case "body":
			body.Content["application/json"] = &mediaType{Schema: p.Schema}
		case "formData":
			if body.Content[formType], form.Properties[p.Name] = (&mediaType{Schema: form}), p.Schema; p.Required {
				form.Required = append(form.Required, p.Name)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(body.Content)) {
		content := cmp.Or(body.Content[name], new(mediaType))
		body.Content[name], content.Schema = content, l.resolve(content.Schema)
		for _, name := range slices.Sorted(maps.Keys(content.Examples)) {
			if example := content.Examples[name]; example != nil && content.Example == nil {
				l.follow(example)
				content.Example = example.Value
			}
		}
	}
	return m
}
