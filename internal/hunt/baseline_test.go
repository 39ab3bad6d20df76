package hunt

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/hunt/onefault"
)

// flaky returns a test of testdata/baseline that passed once and failed once.
func flaky(name string, line int, message string) *Test { return tested(name, "Fp", line, message) }

func recordOf(tests ...*Test) (rec record) {
	rec.tests, rec.groups = (&scheduler{tests: tests}).finish()
	return rec
}

func judged(tests ...*Test) *Result { return judge(recordOf(tests...), nil) }

func aboutBaseline(warning string) bool { return strings.Contains(warning, "baseline") }

func contents(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func baselineFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "known.txt")
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestBaseline(t *testing.T) {
	v1 := contents(t, "testdata/baseline/v1.txt") // written by 3efe85c
	const v2 = "# dst hunt baseline, version 2\nflaky example.com/m TestNew m_test.go TestNew#1: t.Fatal(\"unlucky\")\n"
	old, fresh := flaky("TestOld", 11, "unlucky"), flaky("TestNew", 17, "unlucky")
	for _, c := range []struct {
		name, file string
		tests      []*Test
		want       Status
	}{
		{"version 1", v1, []*Test{old, flaky("TestExit", 0, "the tests ended with exit status 7")}, Clean},
		{"version 1, identical lines", v1, []*Test{old, fresh}, Failed},
		{"version 2", v2, []*Test{fresh}, Clean},
		{"identical line in another function", v2, []*Test{flaky("TestNew", 11, "unlucky")}, Failed},
		{"identical line in the same function", v2, []*Test{flaky("TestNew", 20, "unlucky")}, Failed},
		{"same line in another test", v2, []*Test{fresh, flaky("TestOld", 17, "unlucky")}, Failed},
		{"another kind", strings.Replace(v2, "flaky", "left", 1), []*Test{fresh}, Failed},
		{"empty", "", []*Test{fresh}, Failed},
	} {
		for _, file := range []string{c.file, "\ufeff" + strings.ReplaceAll(c.file, "\n", " \r\n\r\n")} {
			b, err := readBaseline(baselineFile(t, file), false)
			if err != nil {
				t.Fatal(err)
			}
			r := judge(recordOf(c.tests...), b)
			if slices.ContainsFunc(r.warnings, aboutBaseline) != (c.file == v1) {
				t.Errorf("%s: got warnings %q, want those of the baseline for version 1 only", c.name, r.warnings)
			}
			if r.Status != c.want {
				t.Errorf("%s: got %s, want %s with %q", c.name, r.Status, c.want, file)
			}
		}
	}
}

// A test that fails under most seeds may get too few to pass under any.
func TestFlakyEntryCoversFewSeeds(t *testing.T) {
	for seeds, want := range map[uint64]bool{100: true, 5: false} {
		b, err := readBaseline("testdata/baseline/v2.txt", false)
		if err != nil {
			t.Fatal(err)
		}
		test := tested("TestOld", "fffff", 11, "unlucky")
		test.pkg.settings.Seeds = dialect.Count(seeds)
		if r := judge(recordOf(test), b); r.Simulated[0].Known != want {
			t.Errorf("after 5 of %d seeds: known is %t, want %t", seeds, !want, want)
		}
	}
}

func TestAcceptUpgrades(t *testing.T) {
	const want = `# dst hunt baseline, version 2
# Causes that dst hunt -baseline knows. Remove a line when it is mended.
flaky example.com/m TestOld m_test.go TestOld#1: t.Fatal("unlucky")
example.com/m: the tests ended with exit status #
`
	path := baselineFile(t, contents(t, "testdata/baseline/v1.txt"))
	for range 2 {
		b, err := readBaseline(path, true)
		if err == nil {
			err = b.accept(judged(flaky("TestOld", 11, "unlucky")))
		}
		if got := contents(t, path); err != nil || got != want {
			t.Fatalf("got %v and\n%swant\n%s", err, got, want)
		}
	}
}

// A new entry has no secret, and an entry with one still matches.
func TestBaselineWithSecret(t *testing.T) {
	const header = "# dst hunt baseline, version 2\n"
	const old = header + "flaky example.com/m TestExit bad key MADE#UP\n"
	hidden := strings.Replace(old, "MADE#UP", "[redacted:KEY]", 1)
	for before, want := range map[string]string{header: hidden, hidden: hidden, old: old} {
		rec := recordOf(flaky("TestExit", 0, "bad key MADE42UP"))
		rec.settings.Env = []string{"KEY=MADE42UP"}
		rec.settings.FindSecrets()
		path := baselineFile(t, before)
		b, err := readBaseline(path, false)
		if err == nil {
			err = b.accept(judge(rec, nil))
		}
		if got := contents(t, path); err != nil || got != want {
			t.Fatalf("got %v and\n%swant\n%s", err, got, want)
		}
		if judge(rec, b).Status != Clean {
			t.Errorf("the finding is not known with\n%s", want)
		}
	}
}

func TestBadBaseline(t *testing.T) {
	for file, want := range map[string]string{
		"# dst hunt baseline, version 5\nanything": ":1: expected a baseline of version 4 or older, found version 5",
		"\n<<<<<<< HEAD\n":                         ":2: expected a baseline entry",
		"flaky example.com/m Te":                   ":1: expected a baseline entry",
	} {
		if _, err := readBaseline(baselineFile(t, file), true); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", file, err, want)
		}
	}
}

func TestReleasedBaseline(t *testing.T) {
	t.Run("v2", func(t *testing.T) { testReleased(t, "v2.txt", nil) })
	t.Run("v3", func(t *testing.T) {
		sighted := func(c onefault.Consequence, function string) sighting {
			f := onefault.Finding{Consequence: c, Place: event.Frame{Function: "example.com/m/store." + function}, Exhibits: []onefault.Exhibit{{}}}
			return sighting{Finding: f, subject: &subject{Test: tested("TestStore", "p", 0, "")}, run: new(seed)}
		}
		testReleased(t, "v3.txt", []sighting{sighted(onefault.Leak, "Open"), sighted(onefault.Panic, "(*Store).Put"), sighted(onefault.Hang, "(*Store).Sync")})
	})
}

func testReleased(t *testing.T, name string, faults []sighting) {
	released := contents(t, "testdata/baseline/"+name)
	path := baselineFile(t, released)
	b, err := readBaseline(path, false)
	if err != nil {
		t.Fatal(err)
	}
	rec := recordOf(flaky("TestOld", 11, "unlucky"), flaky("TestNew", 17, "unlucky"), flaky("TestNew", 20, "unlucky"),
		tested("TestExit", "FF", 0, "the tests ended with exit status 7"))
	rec.faults = &faultRecord{findings: faultFindings(t.Context(), faults)}
	without, _ := json.Marshal(judge(rec, nil))
	r := judge(rec, b)
	if r.Status != Clean || slices.ContainsFunc(r.warnings, aboutBaseline) {
		t.Errorf("got %s and warnings %q, want every finding to be known", r.Status, r.warnings)
	}
	if again, err := json.Marshal(judge(rec, nil)); err != nil || !bytes.Equal(again, without) {
		t.Errorf("judging has changed the record: got %v and\n%s\nwant\n%s", err, again, without)
	}
	if err := b.accept(r); err != nil || contents(t, path) != released {
		t.Errorf("got %v and\n%swant -accept to leave the file unchanged", err, contents(t, path))
	}
}

// A flaky test may fail under all seeds of a shard. Its entry still applies, and -accept keeps it.
func TestShardKeepsEntries(t *testing.T) {
	b, err := readBaseline("testdata/baseline/v2.txt", false)
	if err != nil {
		t.Fatal(err)
	}
	b.path = filepath.Join(t.TempDir(), "baseline.txt")
	test := tested("TestOld", "fffff", 11, "unlucky")
	rec := recordOf(test)
	rec.settings = Settings{Seeds: dialect.Count(5), Shard: dialect.Shard{N: 1, Of: 20}}
	test.pkg.settings = rec.settings
	if r := judge(rec, b); r.Status != Clean || len(r.warnings) > 0 {
		t.Errorf("the status is %v, with the warnings %q; want a clean hunt and none", r.Status, r.warnings)
	}
	before := slices.Clone(b.lines)
	if err := b.accept(judge(rec, nil)); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(b.lines, before) {
		t.Errorf("-accept has changed %q to %q", before, b.lines)
	}
}

// A rare failure may show only while the tests run in shuffled order.
func TestFlakyEntryCoversShuffledRun(t *testing.T) {
	const text = "# dst hunt baseline, version 2\nflaky example.com/m TestNew m_test.go TestNew#1: t.Fatal(\"unlucky\")\n"
	for line, known := range map[int]bool{17: true, 20: false} {
		b, err := readBaseline(baselineFile(t, text), false)
		if err != nil {
			t.Fatal(err)
		}
		test := flaky("TestNew", line, "unlucky")
		test.inGroup, test.failures = test.failures, nil
		if r := judge(recordOf(test), b); r.Ordered[0].Known != known {
			t.Errorf("line %d: known is %t", line, !known)
		}
		if err := b.accept(judged(test)); err != nil {
			t.Fatal(err)
		}
		if added := strings.Contains(contents(t, b.path), "\norder "); added == known {
			t.Errorf("line %d: -accept has written\n%s", line, contents(t, b.path))
		}
	}
}
