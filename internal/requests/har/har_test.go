package har

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/dstkit/dst/internal/requests/capture"
	"github.com/dstkit/dst/internal/requests/wire"
)

func TestParse(t *testing.T) {
	got, warnings, err := Parse([]byte("\ufeff" + `{"log": {"creator": {"name": "Firefox"}, "entries": [
		{"startedDateTime": "2026-03-01T10:00:01.000+01:00",
		 "request": {"method": "POST", "url": "http://a/files?key=1", "headers": [{"name": "content-type", "value": "multipart/form-data"}]},
		 "response": {"status": 201, "content": {"size": 9, "mimeType": "application/json"}}},
		{"startedDateTime": "2026-03-01T10:00:00.500+01:00",
		 "request": {"method": "POST", "url": "http://a/login#top",
		  "postData": {"mimeType": "application/x-www-form-urlencoded", "params": [{"name": "user", "value": "a b"}]}},
		 "response": {"status": 303, "redirectURL": "/", "headers": [{"name": "set-cookie", "value": "a=1\nb=2"}],
		  "content": {"text": "b2s=", "encoding": "base64"}}}]}}`))
	if err != nil {
		t.Fatal(err)
	}
	typed := func(name string) http.Header { return http.Header{"Content-Type": {name}} }
	want := []capture.Exchange{{
		Request:  wire.Request{Method: "POST", URL: "http://a/login", Header: typed("application/x-www-form-urlencoded"), Body: []byte("user=a+b")},
		Response: wire.Response{Status: 303, Header: http.Header{"Location": {"/"}, "Set-Cookie": {"a=1", "b=2"}}, Body: []byte("ok")},
	}, {
		Request:  wire.Request{Method: "POST", URL: "http://a/files?key=1", Header: typed("multipart/form-data")},
		Response: wire.Response{Status: 201, Header: typed("application/json")},
	}}
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		t.Error(diff)
	}
	if len(warnings) != 2 || !strings.HasPrefix(warnings[0], "POST http://a/files: browsers omit") || !strings.Contains(warnings[1], "was not saved") {
		t.Errorf("got the warnings %q", warnings)
	}
}

func TestOtherFormats(t *testing.T) {
	for data, other := range map[string]bool{
		"":                               true,
		"openapi: 3.0.0":                 true,
		`{"swagger": "2.0"}`:             true,
		"{\n  \"log\": {\"entries\": [{": false,
	} {
		if _, _, err := Parse([]byte(data)); err == nil || errors.Is(err, ErrOtherFormat) != other {
			t.Errorf("%q: got %v", data, err)
		}
	}
}

func TestSizeLimit(t *testing.T) {
	_, _, err := Parse(make([]byte, MaxSize+1))
	if err == nil || !strings.Contains(err.Error(), "expected at most 256 MiB") {
		t.Errorf("got %v", err)
	}
}
