package rig

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/requests/wire"
)

func TestJar(t *testing.T) {
	now := time.Date(2001, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, test := range []struct{ name, set, path, own, want string }{
		{name: "default path replaces", set: "a=1; Path=/api\na=2", path: "/api/x", want: "a=2"},
		{name: "outside the default path", set: "a=1", path: "/x"},
		{name: "longest path first", set: "a=1; Path=/\na=2", path: "/api", want: "a=2; a=1"},
		{name: "any domain", set: "a=1; Secure; Domain=shop.example", path: "/api", want: "a=1"},
		{name: "virtual time", set: "a=1; Expires=Tue, 02 Jan 2001 00:00:00 GMT", path: "/api", want: "a=1"},
		{name: "deleted", set: "a=1\nb=1\na=; Max-Age=0\nb=; Expires=Thu, 01 Jan 1970 00:00:00 GMT", path: "/api"},
		{name: "own cookie", set: "a=1\nb=\"1\"", path: "/api", own: "a=2", want: `a=2; b="1"`},
	} {
		resp := &http.Response{Header: http.Header{"Set-Cookie": strings.Split(test.set, "\n")}}
		var cookies jar
		cookies.store("/api/login", resp.Cookies(), now)
		req := httptest.NewRequest(http.MethodGet, test.path, nil)
		req.Header.Set("Cookie", test.own)
		cookies.addTo(req)
		got := req.Header.Get("Cookie")
		if got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestRedirect(t *testing.T) {
	for _, test := range []struct {
		method string
		status int
		want   string
	}{
		{"POST", 301, "GET"}, {"POST", 302, "GET"}, {"POST", 307, "POST body"},
		{"PUT", 301, "PUT body"}, {"DELETE", 302, "DELETE body"}, {"PUT", 303, "GET"},
		{"HEAD", 303, "HEAD body"},
	} {
		req := wire.Request{Method: test.method, URL: "http://a/", Body: []byte(" body")}
		next, ok := redirect(req, wire.Response{Status: test.status, Header: http.Header{"Location": {"/b"}}})
		if !ok || next.Method+string(next.Body) != test.want {
			t.Errorf("%+v: got %s%s, %v", test, next.Method, next.Body, ok)
		}
	}
}
