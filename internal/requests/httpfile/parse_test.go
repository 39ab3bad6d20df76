package httpfile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/dstkit/dst/internal/service"
)

func TestParse(t *testing.T) {
	inDirectory(t, map[string]string{"feed.xml": "<rss>\n</rss>"})
	const source = `# @respond POST https://pay.example/charges 201 {"id": 1}
### Log in ###
# @no-redirect
// @no-cookie-jar
# @no-log
POST /login
A: é

body

### A title
# @name = list
# @respond http://feeds.example 200 < ./feed.xml
/items
`
	want := &File{
		Path: "api.http",
		Requests: []*Request{
			{Name: "Log in", Line: 6, Method: "POST", URL: "/login", Header: []Field{{"A", "é", 7}}, Body: "body", NoRedirect: true, NoCookieJar: true},
			{Name: "list", Line: 14, Method: "GET", URL: "/items"},
		},
		Responses: []service.FixedResponse{
			{Method: "POST", URL: "https://pay.example/charges", Status: 201, ContentType: "application/json", Body: []byte(`{"id": 1}`)},
			{URL: "http://feeds.example", Status: 200, ContentType: "text/xml; charset=utf-8", Body: []byte("<rss>\n</rss>")},
		},
	}
	windows := "\ufeff" + strings.ReplaceAll(source, "\n", "\r\n")
	for _, source := range []string{source, windows} {
		f := parse(t, source)
		if diff := cmp.Diff(want, f, cmpopts.IgnoreUnexported(File{}, Request{})); diff != "" {
			t.Error(diff)
		}
		if diff := cmp.Diff(want.Responses, parse(t, string(f.Format())).Responses); diff != "" {
			t.Error(diff)
		}
	}
}

func TestErrors(t *testing.T) {
	doubling := "GET /{{v40}}\n@v0 = x\n"
	for i := range 40 {
		doubling += fmt.Sprintf("@v%d = {{v%d}}{{v%[2]d}}\n", i+1, i)
	}
	for _, test := range [][2]string{
		{"# nothing", "1: expected a request, found none"},
		{"curl http://a", `1: expected a request such as "GET /items", found "curl http://a"`},
		{"GET ftp://a", "1: expected an HTTP URL"},
		{"GRPC a/b", "1: expected an HTTP method, found GRPC"},
		{"< {%\nx()\n%}\nGET /", "1: expected a request, found a pre-request script"},
		{"POST /\n{\n\"a\": 1}", "2: expected a header"},
		{"POST /\nA: b\n  {\"a\": 1}", "3: expected a header"},
		{"GET /a\n  GET /b", "2: expected a header"},
		{"GET /\n\n> ./check.lua", "3: expected a handler between"},
		{"{{\nf()\n}}\nGET /", "1: expected a request, found a script"},
		{"GET /a\n\nGET /b", "3: expected the end of the request"},
		{"POST /\n\n1\n# note\n{{a}}{{a}}", "5: expected a definition of {{a}}"},
		{"@a = {{b}}\n@b = {{a}}\nGET /{{a}}", "3: expected a value for {{a}}, found the cycle a > b > a"},
		{"GET /{{r.response.body.*}}\n### r\nGET /", `1: expected an earlier request named "r"`},
		{"### r\nGET /\n###\nGET /{{r.response.body.$..id}}", "4: expected a JSONPath"},
		{"### r\nGET /\n###\nGET /{{r.response.body./a/b}}", "4: expected an XPath"},
		{"GET /\nA: {{$aadToken}}", "2: expected a dynamic variable"},
		{"GET /{{$randomInt 2 1}}", "1: expected a dynamic variable"},
		{"GET /{{$processEnv HTTPFILE_UNSET}}", "1: expected HTTPFILE_UNSET in the environment"},
		{"GET /\nAuthorization: Digest a b", "2: expected Basic or Bearer"},
		{"POST /a\n\n{}\n\n## b\nPOST /b\n\n{}", "6: expected the end of the request"},
		{"POST /\n\n< ./missing", "3: expected a readable file"},
		{"GET /\n\n> {%\nlet a = 1\n%}", `3: expected a call such as client.global.set("id", response.body.id), found "let a = 1"`},
		{"GET /\n\n> {% client.test('', () => client.global.set('a', f())) %}", "3: expected a call such as"},
		{"GET /\n\n> {%\nclient.log(1)", "3: expected a handler between"},
		{"GET /\n\n> check.js", "3: expected a handler between"},
		{"# @capture a response.body (\nGET /", "1: expected a regular expression"},
		{"# @capture a status\nGET /", "1: expected response.body.PATH"},
		{"# @respond example.com 200\nGET /", "1: expected @respond"},
		{doubling, "1: expected at most 16 MiB"},
		{strings.Repeat("GET /\n###\n", 2*MaxRequests), "1001: expected at most 500 requests"},
		{strings.Repeat("#", MaxSize+1), "1: expected at most 16 MiB"},
	} {
		_, err := Parse("api.http", []byte(test[0]))
		if got := fmt.Sprint(err); !strings.HasPrefix(got, "api.http:"+test[1]) || strings.Contains(got, "\n") || !strings.Contains(got, "; ") {
			t.Errorf("%.80q:\n got %v\nwant one error with a remedy: %s", test[0], err, test[1])
		}
	}
}

func TestErrorsAreBounded(t *testing.T) {
	source := "GET /{{a}}\n"
	for i := range 100 {
		source += fmt.Sprintf("###\nGET /{{a}}/{{b%d}}\n", i)
	}
	_, err := Parse("api.http", []byte(source))
	lines := strings.Split(fmt.Sprint(err), "\n")
	if len(lines) != maxErrors || !strings.HasPrefix(lines[2], "api.http:5: expected a definition of {{b1}}") {
		t.Errorf("got %d errors:\n%v", len(lines), err)
	}
}

func TestContinuedAndIgnoredLines(t *testing.T) {
	const prose = "?? why\n[Options]\nHTTP/1.1 200 OK"
	for _, test := range [][2]string{
		{"GET /a/\n  b?\n  c=1:2&\n\td=3\n  HTTP/1.1", "GET http://localhost/a/b?c=1:2&d=3"},
		{"GET /\nA: b,\n  c,\n  http://d\nE:\n  f", "GET http://localhost/|A: b, c, http://d|E: f"},
		{"GET /\n  A: b\n  C: d", "GET http://localhost/|A: b|C: d"},
		{"GET /\n?? status == 200", "GET http://localhost/"},
		{"POST /\n\n{}\n\n?? status == 200\n?? body id exists\n<> old.json", "POST http://localhost/||{}"},
		{"HTTP/1.1 200 OK\nA: b\n\n{}\n###\nGET /", "GET http://localhost/"},
		{"POST /\nContent-Type: text/plain\n\n" + prose, "POST http://localhost/|Content-Type: text/plain||" + prose},
	} {
		f := parse(t, test[0])
		req, err := f.NewSession().Bind(f.Requests[0])
		if err != nil || show(req) != test[1] {
			t.Errorf("%q:\n got %q, %v\nwant %q", test[0], show(req), err, test[1])
		}
	}
}

func TestOtherDialectsAreRefused(t *testing.T) {
	for _, lines := range []string{
		"HTTP 200", "HTTP *", "HTTP/1.1 200 OK", "[Asserts]", "[FormParams]", "file,a.bin;", "```json",
		"{{\n  f()\n}}", "{{@response\n}}", "{{ test(() => { f() }) }}", "?? other", "< {%\n%}", "run #login",
	} {
		for _, request := range []string{"GET /\n", "GET /\n\n", "POST /\n\n{}\n"} {
			_, err := Parse("api.http", []byte(request+lines))
			if !strings.Contains(fmt.Sprint(err), "another dialect") {
				t.Errorf("%q: got %v", request+lines, err)
			}
		}
	}
}
