package openapi

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func write(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return path
}

// withSchema returns a specification whose one operation has the schema A as its body.
func withSchema(schemas string) string {
	return `{"openapi": "3.1.0", "components": {"schemas": {` + schemas + `}}, "paths": {"/a": {"post":
		{"requestBody": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/A"}}}}}}}}`
}

// firstRequest returns the URL and the body of the first operation.
func firstRequest(t *testing.T, path string) string {
	t.Helper()
	spec, err := Read(path)
	if err != nil {
		t.Fatal(err)
	}
	r, err := spec.operations[0].request(new(generator))
	if err != nil {
		t.Fatal(err)
	}
	return spec.base + r.URL + " " + r.Body
}

func TestRead(t *testing.T) {
	const self = `{"$ref": "#/components/schemas/A"}`
	const toB = `$ref: "#/components/schemas/B"`
	for _, c := range []struct{ name, text, want string }{
		{"Swagger in YAML", "\ufeffswagger: '2.0'\r\nbasePath: /api\r\npaths:\r\n  /a/:\r\n    post:\r\n      parameters:\r\n" +
			"      - {in: body, name: b, schema: {properties: {count: {type: integer, minimum: 5}}}}\r\n", `/api/a/ {"count": 5}`},
		{"Swagger form", "swagger: '2.0'\npaths: {/a: {post: {responses: {200: {}}, parameters: [~, {in: formData, name: n, type: integer}]}}}", "/a n=1"},
		{"server", "openapi: 3.0.0\nservers: [{url: 'https://{h}/{v}', variables: {v: {default: v2}}}]\npaths: {/a: {get: {}}}", "/v2/a "},
		{"values of the wrong type", withSchema(`"A": {"properties": {"a": {"required": true, "type": ["boolean", "null"]}}, "additionalProperties": true}`), `/a {"a": false}`},
		{"lengths", withSchema(`"A": {"properties": {"code": {"maxLength": 3}, "key": {"minLength": 6}}}`), `/a {"code": "de0", "key": "xxkey0"}`},
		{"alternatives", withSchema(`"A": {"oneOf": [{"properties": {"a": {"const": 1}}}, {"type": "string"}]}`), `/a {"a": 1}`},
		{"field of its own type", withSchema(`"A": {"properties": {"a": ` + self + `, "b": {"type": "boolean"}}}`), `/a {"b": false}`},
		{"quoted keys", "\"openapi\": \"3.0.3\"\n\"paths\": {/a: {post: {}}}", "/a "},
		{"YAML dates and codes", withSchema(`A: {example: [2026-03-01, 01234, +4930, 1.10, True, ~, .inf]}`), `/a ["2026-03-01","01234","+4930",1.10,true,null,".inf"]`},
		{"unquoted strings", withSchema(`A: {properties: {a: {type: string, example: 1.10}, b: {type: string, enum: [true]}}}`), `/a {"a": "1.10", "b": "true"}`},
		{"YAML numbers and merges", withSchema(`B: &b {type: integer, minimum: 0x10}, C: &c {n: *b}, A: {properties: {<<: *c, 1: *b}}`), `/a {"1": 16, "n": 16}`},
		{"siblings of $ref", withSchema(`B: {example: 1}, A: {properties: {a: {` + toB + `, readOnly: true}, b: {` + toB + `}, c: {` + toB + `, example: 2}}}`), `/a {"b": 1, "c": 2}`},
		{"required beside $ref", withSchema(`B: {required: [a_id], properties: {a_id: {const: 1}, b_id: {const: 2}}}, A: {items: {` + toB + `, required: [b_id]}}`), `/a [{"a_id": 1, "b_id": 2}]`},
		{"siblings in a chain", withSchema(`B: {example: 1}, A: {` + toB + `, example: 2}`), `/a 2`},
		{"cycle with siblings", withSchema(`A: {` + toB + `}, B: {properties: {a: {` + toB + `, type: object}}}`), `/a {"a": {}}`},
		{"only itself", withSchema(`"A": ` + self), `/a "text0"`},
		{"part of itself", withSchema(`"A": {"type": "object", "allOf": [` + self + `, ` + self + `]}`), `/a {"key0": "value"}`},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := firstRequest(t, write(t, "spec", c.text)); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestBodyOfNestedSchemasIsBounded(t *testing.T) {
	schemas, name := "", "A"
	for range 60 {
		schemas += fmt.Sprintf(`%q: {"properties": {"a": %[2]s, "b": %[2]s}},`, name, `{"$ref": "#/components/schemas/`+name+`A"}`)
		name += "A"
	}
	if got := firstRequest(t, write(t, "spec", withSchema(schemas+`"`+name+`": {}`))); len(got) > 20*maxSchemas {
		t.Errorf("got %d bytes", len(got))
	}
}

func TestBaseOf(t *testing.T) {
	spec, err := Read(write(t, "spec", "swagger: '2.0'\npaths: {/me: {get: {}}, '/users/{id}': {get: {}}, '/{org}/{team}/{x}': {get: {}}}"))
	if err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{"/api/v1/users/7": "/api/v1", "/users/me": "", "/api/me": "/api", "/other": ""} {
		if got := spec.baseOf(path); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}

func TestRefToFile(t *testing.T) {
	other := write(t, "other.yaml", "properties: {name: {example: Ann}}")
	if got, want := firstRequest(t, write(t, "spec", withSchema(`"A": {"$ref": "`+other+`"}`))), `/a {"name": "Ann"}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestReadErrors(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a $ref was fetched") }))
	defer server.Close()
	for text, want := range map[string]string{
		"":                                       `no field "openapi" or "swagger"`,
		"a: &a [*a]":                             "contains itself",
		"a: [":                                   "expected OpenAPI 3 or Swagger 2",
		"openapi: 3.0.0":                         "expected operations under paths",
		"swagger: '2.0'\npaths: {/a: }":          "expected",
		withSchema(`"A": {"$ref": "none.json"}`): "no such file",
		withSchema(`"A": {"$ref": "` + server.URL + `/a.json"}`): "dst fetches no $ref",
		withSchema(`"A": {"$ref": "#/components/B"}`):            "#/components/B does not exist",
	} {
		if _, err := Read(write(t, "spec", text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
