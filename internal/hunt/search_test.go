package hunt

import (
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/kernel/route"
)

// refused returns a test that has dialed Redis in vain under the seeds at which it has failed.
func refused(verdicts string) *Test {
	t := tested("TestA", verdicts, 9, "connection refused")
	t.over, t.notes.Unserved, t.pkg.builder = false, []route.Endpoint{{Port: 6379}}, new(builder)
	t.cases[t.name] = caseCount{ran: t.ran, passed: t.passed}
	t.pkg.project = func() *project { return &project{drivers: func() []customary.Server { return nil }} }
	return t
}

// A test that races with a server of its own would always pass with a guessed one.
func TestGuessesOnlyForLastingFailures(t *testing.T) {
	for verdicts, want := range map[string]bool{"f": false, "ff": false, "ffp": false, "fff": true, "s": true} {
		test := refused(verdicts)
		if test.advance(); (test.guess != nil) != want {
			t.Errorf("after %q the guess is %v, want one: %v", verdicts, test.guess, want)
		}
	}
}

// A test that runs only with its guess is judged like any other.
func TestFailuresOfSkippedTestWithGuess(t *testing.T) {
	for verdicts, want := range map[string]Status{"FFFFF": Incomplete, "FFFFp": Failed} {
		test := tested("TestA", verdicts, 9, "failed")
		test.guess, test.search = guess{{server: customary.Redis}}, &search{plain: *refused("s"), settled: true}
		if r := judged(test, tested("TestB", "p", 0, "")); r.Status != want || len(r.listings()) != 1 {
			t.Errorf("after %q the hunt is %s with %d entries, want %s with one", verdicts, r.Status, len(r.listings()), want)
		}
	}
}

func TestMissingServerIsAdvised(t *testing.T) {
	test := refused("fff")
	test.advance()
	test.pkg.prepare = func() error { return &installed.NotFoundError{Name: "redis-server"} }
	test.lost, test.over = "not installed", true
	if test.advance(); test.guess != nil || test.ran != 3 {
		t.Fatalf("the test has the guess %v and %d seeds, want its first state", test.guess, test.ran)
	}
	r := judged(test)
	r.settings.Command, r.settings.Patterns = "dst hunt", []string{"./..."}
	if r.advise(); !strings.HasSuffix(r.Next, "dst hunt -with redis ./...") || !strings.Contains(strings.Join(r.warnings, "\n"), "apt-get install redis-server") {
		t.Errorf("the command is %q, after %q", r.Next, r.warnings)
	}
}

func TestGuessExtendsFlags(t *testing.T) {
	const pg, redis = customary.Postgres, customary.Redis
	migrations := addition{server: pg, schema: schema{"migrations", "my db"}}
	for _, c := range []struct {
		given string
		guess guess
		want  []string
	}{
		{"docker", guess{{server: pg, port: 5432}, {server: redis, port: 6379}}, []string{"docker,postgres,redis"}},
		{"docker", guess{{server: pg, port: 15432}}, []string{"docker,postgres port=15432"}},
		{"postgres,redis", guess{{server: pg, port: 15432}}, []string{"postgres port=5432 port=15432", "redis"}},
		{"postgresql port=1", guess{{server: pg, port: 5432}, migrations}, []string{`postgresql port=1 "migrations=my db" port=5432`}},
		{"postgres", unite([]guess{{migrations}, {{server: pg, schema: schema{"schema", "a.sql"}}}}), []string{"postgres"}},
	} {
		var s Settings
		if err := s.With.Set(c.given); err != nil {
			t.Fatal(err)
		}
		if s, err := c.guess.apply(s); err != nil || !slices.Equal(s.With.values, c.want) {
			t.Errorf("-with %q and %v: got %q, %v; want %q", c.given, c.guess, s.With.values, err, c.want)
		}
	}
}

func TestJoinWords(t *testing.T) {
	want := []string{"a", "", "b c", `it's "d"`, `"`, `a\tb\`, "a&b;c|d>e", "$(f) `g`", "(h)", "#i", "$J"}
	if got, err := splitWords(joinWords(want)); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

// A wrong syntax may get a test as far as the server, which ends the search for its address.
func TestCustomaryValueComesFirst(t *testing.T) {
	got := behindVariables(refused("s"), []string{"TEST_MYSQL_URL"}, nil)
	if len(got) < 2 || !slices.Equal(got[0], guess{{server: customary.MySQL, port: 3306}}) {
		t.Errorf("got %v, want the plain server and then other syntaxes", got)
	}
}
