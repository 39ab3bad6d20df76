package httpfile

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/requests/wire"
)

func parse(t *testing.T, source string) *File {
	t.Helper()
	f, err := Parse("api.http", []byte(source))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// inDirectory changes to a new directory with some files.
func inDirectory(t *testing.T, files map[string]string) {
	t.Chdir(t.TempDir())
	for name, data := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.FromSlash(name), []byte(data), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func show(r wire.Request) string {
	s := r.Method + " " + r.URL
	for _, name := range slices.Sorted(maps.Keys(r.Header)) {
		s += fmt.Sprintf("|%s: %s", name, strings.Join(r.Header[name], ", "))
	}
	if r.Body != nil {
		s += "||" + string(r.Body)
	}
	return s
}

// bindLast gives the same response to each request of a file, and returns the last request.
func bindLast(f *File, resp wire.Response) (req wire.Request, err error) {
	s := f.NewSession()
	for _, r := range f.Requests {
		if req, err = s.Bind(r); err != nil {
			break
		}
		s.Capture(r, req, resp)
	}
	return req, err
}

func TestBind(t *testing.T) {
	inDirectory(t, map[string]string{
		"body.json": `{"a": "{{a}}"}`, "image.png": "\x89P\n\x00", ".env": "KEY=dot",
		"http-client.env.json":         `{"$shared": {"port": 81}, "prod": {"user": "p"}, "dev": {"user": "d", "secret": ""}}`,
		"http-client.private.env.json": `{"dev": {"secret": "s"}}`,
	})
	t.Setenv("HTTPFILE_KEY", "process")
	const form, multipart = "Content-Type: application/x-www-form-urlencoded", "Content-Type: multipart/form-data; boundary=B"
	for _, test := range [][2]string{
		{"https://example.com/a#top", "GET https://example.com/a"},
		{"post localhost:80/a?u=http://b HTTP/1.1", "POST http://localhost:80/a?u=http://b"},
		{"GET /a\n  /b\n  ?c=1\n# &d=2\n&e=ü € 5%&f=%2F HTTP/2", "GET http://localhost/a/b?c=1&e=%C3%BC%20%E2%82%AC%205%25&f=%2F"},
		{"PUT /a\nhost: b:1\nContent-Length: 9\nX-A: 1\nx-a:2\n\n\n a\n// note\n\nb\n\n>> out.json\n", "PUT http://b:1/a|X-A: 1, 2|| a\n\nb"},
		{"@a = x {{b}}\nGET /{{%a}}/{{ b }}\n###\n@b = y&", "GET http://localhost/x%20y%26/y&"},
		{"@a = 1\nGET /\n###\n@a = 2\nGET /{{a}}\n###\n@a = 3", "GET http://localhost/2"},
		{"GET /\nAuthorization: Basic user pass", "GET http://localhost/|Authorization: Basic dXNlcjpwYXNz"},
		{"GET /\nAuthorization: Basic user:pass", "GET http://localhost/|Authorization: Basic dXNlcjpwYXNz"},
		{"GET /\nAuthorization: Basic dXNlcjpwYXNz", "GET http://localhost/|Authorization: Basic dXNlcjpwYXNz"},
		{"POST /\n" + form + "\n\na = 1 &\nb=x y\n&c=", "POST http://localhost/|" + form + "||a=1&b=x%20y&c="},
		{"POST /\n\n< ./body.json", `POST http://localhost/||{"a": "{{a}}"}`},
		{"@a = 1\nPOST /\n\n<@ body.json", `POST http://localhost/||{"a": "1"}`},
		{"POST /\n" + multipart + "\n\n--B\n\n< image.png\n--B--", "POST http://localhost/|" + multipart + "||--B\r\n\r\n\x89P\n\x00\r\n--B--\r\n"},
		{"GET h:{{port}}/{{user}}/{{secret}}", "GET http://h:81/d/s"},
		{"GET /{{$dotenv KEY}}/{{$processEnv HTTPFILE_KEY}}/{{$env.HTTPFILE_KEY}}", "GET http://localhost/dot/process/process"},
		{"GET /{{$timestamp}}/{{$timestamp -1 h}}/{{$isoTimestamp}}", "GET http://localhost/1767225600/1767222000/2026-01-01T00:00:00.000Z"},
		{"GET /\nA: {{$datetime rfc1123 1 M}}\nB: {{$datetime 'DD.MM.YYYY HH' 2 d}}", "GET http://localhost/|A: Sun, 01 Feb 2026 00:00:00 GMT|B: 03.01.2026 00"},
		{"GET /{{$randomInt 5 6}}/{{$random.integer(-2, -1)}}", "GET http://localhost/5/-2"},
		{"POST /\n\n{{$datetime 'YYYY-MM-DDT12:30:00' 1 d}}", "POST http://localhost/||2026-01-02T12:30:00"},
		{"POST /\n\n{{$datetime 'ddd D MMM YY [at] H:mm A, ssSSS Z' 7 ms}}", "POST http://localhost/||Thu 1 Jan 26 at 0:00 AM, 00007 +00:00"},
		{"POST /\n" + form + "\n\na = 1 %+ 1 %= 2 & b = x %& y%%", "POST http://localhost/|" + form + "||a=1%20%2B%201%20%3D%202&b=x%20%26%20y%25"},
		{"POST /\n" + form + "\n\nrate=5%&b=1", "POST http://localhost/|" + form + "||rate=5%25&b=1"},
		{"GET http://user:p%61ss@h/", "GET http://h/|Authorization: Basic dXNlcjpwYXNz"},
		{"GET http://user:pass@h/\nAuthorization: Bearer a", "GET http://h/|Authorization: Bearer a"},
		{"GET /\nCookie: a=1\ncookie: b=2", "GET http://localhost/|Cookie: a=1; b=2"},
		{"GET /a # note", "GET http://localhost/a"},
	} {
		req, err := bindLast(parse(t, test[0]), wire.Response{})
		if got := show(req); err != nil || got != test[1] {
			t.Errorf("%q:\n got %q, %v\nwant %q", test[0], got, err, test[1])
		}
	}
}

func TestCaptures(t *testing.T) {
	const (
		object = `{"id": 9007199254740993, "a-b": {"c": [1]}, "items": [{"id": 1, "name": "x"}, {"id": 2, "name": "y\u00e9"}]}`
		page   = `<meta name=token content="m"><h1> Title </h1><input name=other value=1><input value="a&#43;b" name='csrf'>`
	)
	header := http.Header{"Location": {"/items/42?new"}, "Set-Cookie": {"a=1", "xsrf=b%3D+; Path=/"}}
	for _, test := range []struct{ above, below, ref, body, want string }{
		{ref: "r.response.body.$.id", body: object, want: "9007199254740993"},
		{ref: "r.response.body.items[-1].name", body: object, want: "yé"},
		{ref: "r.response.body.$['a-b']", body: object, want: `{"c": [1]}`},
		{ref: "r.response.body.$.items[?(@.name == 'yé')].id", body: object, want: "2"},
		{ref: "r.response.body.asJson.$[0]", body: "[7]", want: "7"},
		{ref: "r.response.body.$.[0]", body: "[7]", want: "7"},
		{ref: "r.response.body.*", body: "{{plain}}", want: "{{plain}}"},
		{ref: "r.response.headers.location", want: "/items/42?new"},
		{ref: "r.response.cookies.xsrf", want: "b=+"},
		{ref: "r.request.body.$.sent", want: "true"},
		{ref: "r.response.body.//input[@name='csrf']/@value", body: page, want: "a+b"},
		{ref: `r.response.body.//meta[@name="token"]/@content`, body: page, want: "m"},
		{ref: "r.response.body.//h1/text()", body: page, want: "Title"},
		{above: `# @capture v response.headers.Location /items/(\d+)`, ref: "v", want: "42"},
		{above: `// @capture v response.body <h1> (\w+)`, ref: "v", body: page, want: "Title"},
		{above: "@v = default", below: `> {% client.global.set("v", response.body.items[1]["id"]); %}`, ref: "v", body: object, want: "2"},
		{below: `> {%
			// client.global.set("v", other)
			client.test("a ) and // in a string", function() {
				client.assert(response.status === 200, 'no (');
				client.global.set('v', response.headers.valueOf("Location"))
			});
			client.log("done")
		%}`, ref: "v", want: "/items/42?new"},
	} {
		f := parse(t, fmt.Sprintf("# @name r\n%s\nPOST /\n\n{\"sent\": true}\n\n%s\n###\nPOST /\n\n{{%s}}", test.above, test.below, test.ref))
		req, err := bindLast(f, wire.Response{Status: 200, Header: header, Body: []byte(test.body)})
		if err != nil || string(req.Body) != test.want {
			t.Errorf("%+v: got %q, %v", test, req.Body, err)
		}
	}
}

func TestBindOutOfOrder(t *testing.T) {
	f := parse(t, strings.Repeat("# @capture id response.body.$.id\nPOST /\n###\nGET /{{id}}\n###\n", 2))
	s := f.NewSession()
	want := func(i int, want string) {
		t.Helper()
		req, err := s.Bind(f.Requests[i])
		if got := fmt.Sprint(req.URL, err); !strings.Contains(got, want) {
			t.Errorf("request %d: got %s, want %s", i, got, want)
		}
	}
	s.Capture(f.Requests[0], wire.Request{}, wire.Response{Status: 201, Body: []byte(`{"id": 1}`)})
	want(3, "api.http:9: expected a response to the request at line 7 for {{id}}, found none;")
	s.Capture(f.Requests[2], wire.Request{}, wire.Response{Status: 500, Body: []byte("oops")})
	want(3, `api.http:9: expected response.body.$.id for the request at line 7, found status 500 with the body "oops";`)
	s.Capture(f.Requests[2], wire.Request{}, wire.Response{Status: 201, Body: []byte(`{"id": 2}`)})
	want(3, "localhost/2")
	want(1, "localhost/1")
}

func TestRandomValuesRepeat(t *testing.T) {
	f := parse(t, strings.Repeat("POST /\n\n{{$guid}} {{$random.uuid}} {{$random.hexadecimal(12)}} {{$random.email}}\n###\n", 2))
	shape := regexp.MustCompile(`^([0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12} ){2}[0-9a-f]{12} \w+@example.com$`)
	distinct := map[string]bool{}
	for _, i := range []int{0, 1, 1, 0} {
		req, err := f.NewSession().Bind(f.Requests[i])
		if err != nil || !shape.Match(req.Body) {
			t.Fatalf("got %q, %v", req.Body, err)
		}
		for value := range strings.FieldsSeq(string(req.Body)) {
			distinct[value] = true
		}
	}
	if len(distinct) != 8 {
		t.Errorf("got the values %v, want 4 for each request", distinct)
	}
}

func TestVariableHasOneValueInARequest(t *testing.T) {
	f := parse(t, "@a = {{$guid}}\n@b = {{a}}\nPOST /\nA: {{a}}\n\n{{b}}")
	req, err := bindLast(f, wire.Response{})
	if err != nil || req.Header.Get("A") != string(req.Body) {
		t.Errorf("got %s, %v", show(req), err)
	}
}

func TestFilesInParentDirectories(t *testing.T) {
	inDirectory(t, map[string]string{
		".vscode/settings.json": `{
			// Don't use tabs.
			"files.exclude": {"**/*.o": true}, /* no objects */
			"rest-client.environmentVariables": {
				"$shared": {"base": "http://h", "key": "KEY", "user": "other"},
				"local": {"base": "{{$shared base}}/v1",},
				"prod": {"base": "http://prod"},
			},
		}`,
		"http-client.env.json": `{"$schema": "schema.json", "staging": {"user": "ann"}}`,
		".env":                 "KEY=far",
		"a/.env":               "KEY=near",
		"a/b/body.txt":         "text",
	})
	t.Chdir("a/b")
	f := parse(t, "POST {{base}}/{{user}}/{{$dotenv KEY}}/{{$dotenv %key}}\n\n< a/b/body.txt")
	req, err := bindLast(f, wire.Response{})
	if err != nil || show(req) != "POST http://h/v1/ann/near/near||text" {
		t.Errorf("got %s, %v", show(req), err)
	}
}

func TestInvalidEnvironmentMattersOnlyIfNeeded(t *testing.T) {
	for _, name := range []string{".vscode/settings.json", "http-client.private.env.json"} {
		inDirectory(t, map[string]string{name: "{"})
		parse(t, "GET /")
		_, err := Parse("api.http", []byte("GET /{{a}}"))
		if !strings.Contains(fmt.Sprint(err), filepath.Base(name)+": expected JSON") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestErrorNamesTheEscapeForBraces(t *testing.T) {
	for _, body := range []string{`{{ printf "%s" .Name }}`, "{{.Name}}", "{{#each a}}", "{{$a := 1}}", "{{name}}"} {
		_, err := Parse("api.http", []byte("POST /\n\n"+body))
		message := fmt.Sprint(err)
		advisesDefinition := strings.Contains(message, "add a line")
		if !strings.Contains(message, Quote("{{")) || advisesDefinition != (body == "{{name}}") {
			t.Errorf("%s: got %v", body, err)
		}
	}
}
