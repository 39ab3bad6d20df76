//go:build dst

package sweeps

import (
	"bytes"
	"encoding/json"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/internal/tests/child"
)

const onlyLose = "-test.run=TestChild/lose"

// A saved failure is of use only if its replay still finds the bug, for the same reason.
func TestReleasedFailuresFindTheirBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("searches for saved failures")
	}
	p := releasedProject(t, "released", "v5")
	p.run(onlyLose, "-dst.verify", "FIXED=1").Passes(t).Says(t, "296 fresh seeds")
	p.run(onlyLose, "-dst.seeds=kept").Has(t, "--- FAIL: TestChild/lose/kept=14", "the datagram is lost")
	p.run("-test.run=TestChild/chaos", "-dst.seeds=kept").
		Has(t, "--- FAIL: TestChild/chaos/kept=4", "an acknowledged key is lost", "It fails because a power loss on host store")
}

func TestReleasedScenarioFindsItsBug(t *testing.T) {
	if testing.Short() {
		t.Skip("searches for saved failures")
	}
	t.Parallel()
	releasedProject(t, "released", "v6").run("-test.run=TestChild/chaos", "-dst.seeds=kept").
		Has(t, "--- FAIL: TestChild/chaos/kept=2", "an acknowledged key is lost", "It fails because a power loss on host store").
		HasNot(t, "out of date")
}

func TestReleasedFailuresOfChecks(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	for _, c := range []struct {
		child, test, seed, failure string
		scenario                   bool // it applies without a search
	}{
		{"released", "chaos", "38", "an acknowledged key is lost", true},
		{"released-checks", "connection", "33", "connection leak", true},
		{"released-checks", "goroutine", "15", "goroutine leak", true},
		{"released-checks", "recovers", "33", `operation "get"`, true},
		{"released-checks", "operations", "54", "frozen for a backup", true},
		{"released-checks", "operations", "15", "frozen for a backup", false},
	} {
		t.Run(c.test+c.seed, func(t *testing.T) {
			p, name := releasedProject(t, c.child, "v6-checks"), "TestChild/"+c.test+"/kept="+c.seed
			r := p.run("-test.run="+name, "-dst.seeds=kept", "DST_SHRINK=0").Has(t, "--- FAIL: "+name, c.failure)
			if c.scenario {
				r.HasNot(t, "out of date")
			}
			if c.scenario && c.child == "released-checks" {
				// As a current file, the scenario shows the fix without a search.
				file := "testdata/dst/TestChild+" + c.test + "/" + c.seed
				p.write(file, strings.Replace(p.read(file), "dst saved failure 6", "dst saved failure 15", 1))
				p.run("-test.run="+name, "-dst.seeds=kept", "FIXED=1").Passes(t).HasNot(t, "out of date")
			}
		})
	}
}

func TestReleasedFailureWithBinaries(t *testing.T) {
	if _, err := installed.Find("true"); err != nil {
		t.Skip(err)
	} else if err := stub.Check(); err != nil {
		t.Skip(err)
	}
	const name = "testdata/dst/TestChild+installed/14"
	p := releasedProject(t, "released", "v5")
	replay := func(want ...string) {
		t.Helper()
		p.run("-test.run=TestChild/installed", "-dst.seeds=kept", "DST_SHRINK=0").Has(t, "the datagram is lost").Says(t, want...)
	}
	replay("--- FAIL: TestChild/installed/kept=14")
	// Whether the recorded digests match depends on the machine. These match on none.
	p.write(name, regexp.MustCompile(`binary \w+`).ReplaceAllString(p.read(name), "binary 0000000000000000"))
	replay("was saved with other versions of")

	p = releasedProject(t, "released", "v9")
	replay("--- FAIL: TestChild/installed/kept=14")
	p.write(name, edited(regexp.MustCompile(`(?s)binary .*\nend`).ReplaceAllString(p.read(name), `real entry 0000000000000000 "/usr"`+"\nend")))
	replay("was saved with other versions of /usr (absent then),")
}

func TestReleasedTraceAndEvents(t *testing.T) {
	const trace = "traces/github.com_dstkit_dst_internal_tests_sweeps_TestChild+lose_seed=1.trace"
	p := releasedProject(t, "released", "v5")
	p.run(onlyLose, "-dst.seed=4", "-dst.compare=events.jsonl").Passes(t).Says(t, "the same events")
	if strings.HasPrefix(runtime.Version(), "go1.26") { // which recorded it; another release makes other steps
		p.run(onlyLose, "-dst.seed=1", "-dst.trace=traces").Passes(t)
	}
	p.run(onlyLose, "-dst.seed=1", "-dst.trace=traces", "SENDER=other").Has(t, "the earlier run is in "+trace)

	runs, err := event.ParseRuns([]byte(p.read("events.jsonl")))
	if err != nil {
		t.Fatal(err)
	}
	var written bytes.Buffer
	for _, r := range runs {
		if err := r.WriteJSON(&written); err != nil {
			t.Fatal(err)
		}
	}
	checkNothingLost(t, written.String(), p.read("events.jsonl"))
}

func TestReleasedResults(t *testing.T) {
	released := releasedProject(t, "released", "v5").read("results.jsonl")
	var written bytes.Buffer
	for e, err := range child.Entries(strings.NewReader(released)) {
		if err == nil {
			err = json.NewEncoder(&written).Encode(e)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	checkNothingLost(t, written.String(), released)
}

// checkNothingLost compares JSON lines that were read and written again with the released ones.
func checkNothingLost(t *testing.T, written, released string) {
	t.Helper()
	got, want := slices.Collect(strings.Lines(written)), slices.Collect(strings.Lines(released))
	if len(got) != len(want) {
		t.Fatalf("got %d lines, want %d", len(got), len(want))
	}
	for i := range want {
		var g, w any
		if json.Unmarshal([]byte(got[i]), &g) != nil || json.Unmarshal([]byte(want[i]), &w) != nil || !includes(g, w) {
			t.Errorf("line %d: got\n%swant every value of\n%s", i+1, got[i], want[i])
		}
	}
}

// includes reports whether a JSON value equals want, apart from added fields and format versions.
func includes(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		fields, _ := got.(map[string]any)
		for name, value := range want {
			if name != "version" && !includes(fields[name], value) {
				return false
			}
		}
		return true
	case []any:
		elements, _ := got.([]any)
		return slices.EqualFunc(elements, want, includes)
	}
	return got == want
}
