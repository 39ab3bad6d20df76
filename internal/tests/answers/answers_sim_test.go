//go:build dst

// Package answers tests package selfspec on five small services, each of which is correct unless it is
// given a variant.
package answers

import (
	"cmp"
	"errors"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/httpcall"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/selfspec"
)

const address = "http://server:8080"

func serve(h http.Handler) error { return http.ListenAndServe(":8080", h) } //nolint:gosec // it is simulated

func send(method, path, body string) func(*selfspec.Call) (any, error) {
	return func(c *selfspec.Call) (any, error) { return httpcall.Do(c, method, address+path, body) }
}

// A subject is a variant of a service, with an edit of its list.
type subject struct {
	service, variant string
	edit             func(*selfspec.Service) // or nil
}

func (s subject) body(w *dst.World) {
	calls := map[string]func(*dst.World, string) *selfspec.Service{
		"ledger": ledgerCalls, "notes": notesCalls, "leases": leasesCalls, "shop": shopCalls, "tables": tablesCalls,
	}
	service := calls[s.service](w, s.variant)
	if s.edit != nil {
		s.edit(service)
	}
	service.Check(w)
}

func (s subject) run(t *testing.T, opts ...dst.Option) {
	t.Run(s.service+" "+cmp.Or(s.variant, "as it is"), func(t *testing.T) {
		_, err := installed.Find("redis-server", "valkey-server")
		if s.service == "shop" && (err != nil || testing.Short()) {
			t.Skip("needs Redis")
		}
		dst.Run(t, s.body, opts...)
	})
}

func notDurable(s *selfspec.Service) { s.Durable = false }

// keepConnection adds a read whose client notices a broken connection only if it is closed, as gRPC's does.
func keepConnection(s *selfspec.Service) {
	client := &http.Client{Transport: new(http.Transport)}
	s.Setup("connect", readWith(client))
	s.Read("balances again", readWith(client))
}

func readWith(client *http.Client) func(*selfspec.Call) (any, error) {
	return func(c *selfspec.Call) (any, error) {
		req, _ := http.NewRequestWithContext(c, "POST", address+"/balances", nil) // so that it is not retried
		resp, err := client.Do(req)
		if err != nil {
			return nil, err
		}
		defer resp.Body.Close() //nolint:errcheck // it is only read
		if resp.StatusCode != http.StatusOK {
			return nil, errors.New(resp.Status)
		}
		return io.ReadAll(resp.Body)
	}
}

func TestCorrectServicesPass(t *testing.T) {
	seeds := 40
	if testing.Short() {
		seeds = 6
	}
	for _, s := range []subject{
		{service: "ledger"}, {service: "notes"}, {service: "leases"}, {service: "shop"}, {service: "tables"},
		{"ledger", "exits on an error", nil},
		{"ledger", "with a kept connection", keepConnection},
		{"ledger", "no sync", notDurable},
		{"ledger", "write behind", notDurable},
		{"ledger", "two steps", func(s *selfspec.Service) { s.NotAtomic = []string{"move"} }},
		{"ledger", "lost update", func(s *selfspec.Service) { s.Harmless = []string{"Body.ann", "bob"}; s.NotAtomic = []string{"move"} }},
	} {
		s.run(t, dst.Seeds(seeds))
	}
}

func TestBugsFail(t *testing.T) {
	for _, c := range []struct {
		subject
		after string
	}{
		{subject{"ledger", "lost update", nil}, "race"},
		{subject{"ledger", "two steps", nil}, "crash"},
		{subject{"ledger", "two steps", nil}, "race"},
		{subject{"ledger", "ignores errors", nil}, "disk error"},
		{subject{"ledger", "late write", nil}, "race and a restart"},
		{subject{"ledger", "no sync", nil}, "power loss"},
		{subject{"ledger", "write behind", nil}, "restart"},
		{subject{"notes", "in place", nil}, "crash|disk error"},
		{subject{"notes", "stale cache", nil}, "race"},
		{subject{"leases", "check then act", nil}, "race"},
		{subject{"leases", "lock order", nil}, "race"},
		{subject{"tables", "lost update", nil}, "race"},
		{subject{"shop", "two commands", nil}, "crash|failed request|lost response"},
		{subject{"shop", "retries", nil}, "lost response"},
		{subject{"shop", "reads zero", nil}, "failed request|lost response"},
	} {
		if testing.Short() && c.variant != "lost update" && c.variant != "ignores errors" {
			continue // together they take half a minute
		}
		others := dst.KnownFailure("has a wrong answer after a (" + otherKinds(c.after) + ")$")
		c.run(t, dst.Seeds(300), dst.ExpectFailure("has a wrong answer after a ("+c.after+")"), others)
	}
}

// otherKinds returns a pattern for the disturbances that another one does not match.
func otherKinds(pattern string) string {
	var others []string
	for _, kind := range []string{"race", "race and a restart", "crash", "disk error", "disk error and a restart", "power loss", "restart", "failed request", "lost response"} {
		if !regexp.MustCompile("^(" + pattern + ")").MatchString(kind) {
			others = append(others, kind)
		}
	}
	return strings.Join(others, "|")
}

func TestSeedsRepeat(t *testing.T) {
	for _, service := range []string{"ledger", "notes", "leases", "shop"} {
		subject{service: service}.run(t, dst.Seeds(2), dst.Twice())
	}
}

func TestChild(t *testing.T) { child.Main(t) }

func init() {
	for name, s := range map[string]subject{
		"lost update": {"ledger", "lost update", nil},
		"fixed":       {"ledger", "", nil},
		"longer list": {"ledger", "lost update", func(s *selfspec.Service) { s.Write("deposit cy", send("POST", "/deposit/cy/1", "")) }},
		"panic":       {"notes", "panics", nil},
		"refused":     {"ledger", "", func(s *selfspec.Service) { s.Write("withdraw", send("POST", "/deposit/eve/-1", "")) }},
		"needs typo": {"notes", "", func(s *selfspec.Service) {
			s.Read("peek", func(c *selfspec.Call) (any, error) { return c.Answer("craete a"), nil })
		}},
		"needs path": {"notes", "", func(s *selfspec.Service) {
			s.Read("peek", func(c *selfspec.Call) (any, error) { return c.Part("create a", "Body.ID"), nil })
		}},
		"twice":     {"ledger", "", func(s *selfspec.Service) { s.Read("balances", send("GET", "/balances", "")) }},
		"no such":   {"ledger", "", func(s *selfspec.Service) { s.NotAtomic = []string{"mov"} }},
		"no server": {"ledger", "", func(s *selfspec.Service) { s.Host = nil }},
	} {
		child.Tests[name] = func(t *testing.T) { dst.Run(t, s.body) }
	}
}

func TestMistakesOfTheList(t *testing.T) {
	for name, want := range map[string]string{
		"refused":    "withdraw: error: POST http://server:8080/deposit/eve/-1: 400 Bad Request: overdrawn",
		"needs typo": `peek: not made for lack of an answer of "craete a"`,
		"needs path": `for lack of the path "Body.ID" in the answer of "create a"`,
		"twice":      `found "balances" twice`,
		"no such":    `in NotAtomic, found "mov"`,
		"no server":  "expected a Host with a main",
	} {
		child.Run(t, name, "-dst.seeds=1").Has(t, want)
	}
}

func TestReport(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes a failure")
	}
	dir := t.TempDir()
	r := child.RunIn(t, dir, "lost update", []string{"DST_SHRINK="}, "-dst.seeds=40", "-dst.budget=10m")
	r.Has(t, "ledger_sim_test.go:73: balances has a wrong answer after a race", "is held before ledger_sim_test.go:73, during ",
		"found:     balances → ", "expected:  ", "faults: requires race\n")
	r.HasNot(t, "before:", "seeds  minimized") // it needs no earlier write, and all pairs of calls share a row
	saved, err := os.ReadDir(dir + "/testdata/dst/TestChild")
	if err != nil || len(saved) != 1 {
		t.Fatalf("expected one saved failure, found %v, %v", saved, err)
	}
	file := child.Result{Out: child.ReadFile(t, dir+"/testdata/dst/TestChild/"+saved[0].Name())}
	file.Says(t, "as racing call 2", ` for "deposit`).HasNot(t, "all operation", "limit on the trials")
	for _, name := range []string{"lost update", "longer list"} {
		child.RunIn(t, dir, name, nil, "-dst.seeds=kept").Has(t, "balances has a wrong answer after a race").HasNot(t, "out of date")
	}
	child.RunIn(t, dir, "fixed", nil, "-dst.seeds=kept").Passes(t).HasNot(t, "out of date")
}

func TestReportOfAPanic(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes a failure")
	}
	r := child.RunIn(t, t.TempDir(), "panic", []string{"DST_SHRINK="}, "-dst.seeds=10")
	r.Has(t, "nil pointer dereference", "calls: ", "the service gets EIO when it", "saved seed").HasNot(t, "wrong answer")
}
