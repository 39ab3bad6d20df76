package httpfile

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/dstkit/dst/internal/service"
)

// TestFormatRoundTrip formats random files whose bodies are full of syntax.
func TestFormatRoundTrip(t *testing.T) {
	ignore := cmp.Options{
		cmpopts.IgnoreUnexported(File{}, Request{}),
		cmpopts.IgnoreFields(Request{}, "Line", "Comment"),
		cmpopts.IgnoreFields(Field{}, "Line"),
	}
	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 0))
		pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
		want := &File{Path: "api.http", Responses: []service.FixedResponse{{Method: pick("", "PUT"), URL: "http://a/b", Status: 204, Body: []byte{}}}}
		want.Strict = []string{"log", "example.com/a"}
		want.Harmless = []string{"users.seen"}
		var bodies []string
		for i := range 1 + random.IntN(3) {
			body := ""
			for range random.IntN(8) {
				body += pick("\n", "\n", "\r", " ", "\u00a0", "\v", "{", "}}", "{{v}}", "#", "###", "//", "@a=1", "<", "< f", "<> f", "> {%", "GET /", "é", "\xff",
					"?? status", "HTTP 200", "[Asserts]", "[Options]")
			}
			bodies = append(bodies, body)
			want.Requests = append(want.Requests, &Request{
				Name: pick("", "name", "A title"), Comment: pick("", "@name other\n### x"),
				Method: pick("GET", "PURGE"), URL: pick("/a?b={{v}}", "https://a"), Body: Quote(body),
				Header:     []Field{{Name: "A", Value: pick("", "b: {{v}}")}},
				Captures:   []Capture{{"c", "response.body", pick("", `a (\d)`)}},
				NoRedirect: random.IntN(2) == 0, NoCookieJar: random.IntN(2) == 0,
			})
			want.Variables = append(want.Variables, Variable{"v", fmt.Sprint(i), i + random.IntN(2)})
		}
		got, err := Parse(want.Path, want.Format())
		if err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, want.Format())
		}
		if diff := cmp.Diff(want, got, ignore); diff != "" {
			t.Fatalf("seed %d: %s", seed, diff)
		}
		for i, r := range got.Requests {
			if req, err := got.NewSession().Bind(r); err != nil || string(req.Body) != bodies[i] {
				t.Fatalf("seed %d: got the body %q, %v, want %q", seed, req.Body, err, bodies[i])
			}
		}
	}
}
