package openapi

import (
	"fmt"
	"testing"
)

func TestStyles(t *testing.T) {
	const (
		array   = "schema: {}, example: [a, b c]"
		object  = "schema: {}, example: {x: 1, y: 2}"
		swagger = "type: array, items: {}, example: [a, b]"
	)
	for _, test := range [][2]string{
		{"in: query, " + array, "/1?p=a&p=b%20c"},
		{"in: query, explode: false, " + array, "/1?p=a,b%20c"},
		{"in: query, style: pipeDelimited, " + array, "/1?p=a%7Cb%20c"},
		{"in: query, style: spaceDelimited, " + array, "/1?p=a%20b%20c"},
		{"in: query, " + object, "/1?x=1&y=2"},
		{"in: query, explode: false, " + object, "/1?p=x,1,y,2"},
		{"in: query, style: deepObject, " + object, "/1?p[x]=1&p[y]=2"},
		{"in: query, content: {application/json: {}}, example: {x: 1}", "/1?p=%7B%22x%22%3A1%7D"},
		{"in: path, " + array, "/a,b%20c"},
		{"in: path, explode: true, " + object, "/x=1,y=2"},
		{"in: path, style: label, explode: true, " + array, "/.a.b%20c"},
		{"in: path, style: matrix, explode: true, " + array, "/;p=a;p=b%20c"},
		{"in: header, " + array, "/1 a,b c"},
		{"in: query, " + swagger, "/1?p=a,b"},
		{"in: query, collectionFormat: multi, " + swagger, "/1?p=a&p=b"},
	} {
		const file = "openapi: 3.1.0\npaths: {'/{p}': {post: {parameters: [{name: p, required: true, %s}]}}}"
		spec, err := Read(write(t, "spec", fmt.Sprintf(file, test[0])))
		if err != nil {
			t.Fatal(err)
		}
		r, err := spec.operations[0].request(new(generator))
		if err != nil {
			t.Fatal(err)
		}
		got := r.URL
		for _, field := range r.Header {
			got += " " + field.Value
		}
		if got != test[1] {
			t.Errorf("%s: got %s, want %s", test[0], got, test[1])
		}
	}
}

func TestStylesKeepVariables(t *testing.T) {
	const id = "{{list.response.body.$[0].id}}"
	for _, value := range []string{id, "[" + id + "]", `["` + id + `"]`, `{"p": ` + id + "}"} {
		got := encoding{}.serialize("form", "p", value, inURL)
		if got != "p="+id {
			t.Errorf("%s: got %s", value, got)
		}
	}
}

func TestStyleOfFormField(t *testing.T) {
	got := firstRequest(t, write(t, "spec", `{openapi: 3.0.0, paths: {/a: {post: {requestBody: {content: {`+formType+`:
		{encoding: {p: {style: deepObject}}, schema: {properties: {p: {properties: {x: {const: 1}}}}}}}}}}}}`))
	if got != "/a p[x]=1" {
		t.Errorf("got %s", got)
	}
}
