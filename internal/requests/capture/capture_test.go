package capture

import (
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/wire"
)

var update = flag.Bool("update", false, "rewrite the lists in testdata")

// readExchanges reads lines of the form "METHOD URL|Header: value|body => STATUS|Header: value|body".
func readExchanges(lines string) (exchanges []Exchange) {
	message := func(s string) (first string, header http.Header, body []byte) {
		parts, header := strings.Split(s, "|"), http.Header{}
		for _, part := range parts[1:] {
			if name, value, ok := strings.Cut(part, ": "); ok && plainName.MatchString(name) {
				header.Add(name, value)
			} else {
				body = []byte(strings.NewReplacer(`\r`, "\r", `\n`, "\n", `\xff`, "\xff").Replace(part))
			}
		}
		return parts[0], header, body
	}
	for line := range strings.Lines(lines) {
		request, response, _ := strings.Cut(strings.TrimSpace(line), " => ")
		var x Exchange
		var first string
		first, x.Request.Header, x.Request.Body = message(request)
		x.Request.Method, x.Request.URL, _ = strings.Cut(strings.Replace(first, " /", " http://app/", 1), " ")
		first, x.Response.Header, x.Response.Body = message(response)
		x.Response.Status, _ = strconv.Atoi(first)
		exchanges = append(exchanges, x)
	}
	return exchanges
}

func TestList(t *testing.T) {
	paths, _ := filepath.Glob("testdata/*.txt")
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			archive, err := txtar.ParseFile(path)
			if err != nil {
				t.Fatal(err)
			}
			exchanges := readExchanges(string(archive.Files[0].Data))
			f, warnings := List(exchanges)
			f.Comment = strings.Join(warnings, "\n")
			want := archive.Files[1].Data
			if archive.Files[1].Data = f.Format(); *update {
				if err := os.WriteFile(path, txtar.Format(archive), 0o666); err != nil {
					t.Fatal(err)
				}
			} else if diff := cmp.Diff(string(want), string(f.Format())); diff != "" {
				t.Error(diff)
			}
			replay(t, f.Format(), exchanges)
		})
	}
}

// replay checks that the list, given the recorded responses, sends the recorded requests.
func replay(t *testing.T, list []byte, exchanges []Exchange) {
	f, err := httpfile.Parse("api.http", list)
	if err != nil {
		t.Fatal(err)
	}
	session := f.NewSession()
	key := func(r wire.Request) string {
		target, _ := url.PathUnescape(r.URL)
		return fmt.Sprintf("%s %s %q %q", r.Method, target, r.Header.Get("Authorization"), r.Body)
	}
	for _, r := range f.Requests {
		req, err := session.Bind(r)
		if err != nil {
			t.Fatal(err)
		}
		for len(exchanges) > 0 && key(exchanges[0].Request) != key(req) {
			exchanges = exchanges[1:]
		}
		if len(exchanges) == 0 {
			t.Fatalf("line %d: %s was not recorded", r.Line, key(req))
		}
		session.Capture(r, req, exchanges[0].Response)
		exchanges = exchanges[1:]
	}
}

func TestListIsBounded(t *testing.T) {
	f, warnings := List(readExchanges(strings.Repeat("POST /a => 200\n", 2*httpfile.MaxRequests)))
	if len(f.Requests) != httpfile.MaxRequests || len(warnings) != 1 {
		t.Errorf("got %d requests and the warnings %q", len(f.Requests), warnings)
	}
}

// TestListIsLinear counts allocations as a measure of work.
func TestListIsLinear(t *testing.T) {
	for _, test := range []struct{ name, response, received, sent string }{
		{"distinct ids", "[%s0]", `{"id":"abcdefg#"},`, `"abcdefg#",`},
		{"one repeated id", "[%s0]", `{"shop_id":7},`, `{"user_id":7},`},
		{"page", "Content-Type: text/html|%s", `<input name=id value=abcdefg#>`, `"abcdefg#",`},
	} {
		allocations := func(n int) float64 {
			var received, sent strings.Builder
			for i := range n {
				received.WriteString(strings.ReplaceAll(test.received, "#", strconv.Itoa(i)))
				sent.WriteString(strings.ReplaceAll(test.sent, "#", strconv.Itoa(i)))
			}
			session := "GET /items => 200|" + test.response + "\nDELETE /items|[%s0] => 200"
			exchanges := readExchanges(fmt.Sprintf(session, &received, &sent))
			return testing.AllocsPerRun(1, func() { List(exchanges) })
		}
		growth := allocations(250) / allocations(50)
		if growth > 8 {
			t.Errorf("%s: 5 times the values take %.0f times the allocations", test.name, growth)
		}
	}
}
