//go:build dst

package order

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

const source = "programs_sim_test.go"

var diagnosing = []string{"DST_SHRINK=50s"}

// In a clause, G stands for a goroutine, F for a function, and @label for a line of the source.
var cases = map[string]struct {
	program func(*dst.World) bool
	clauses []string // none if the order of goroutines must not be blamed
}{
	"panic":           {closeTwice, []string{"because G was preempted in F at @mark, and G ran F at @check first."}},
	"deadlock":        {missedWakeUp, []string{"because G was preempted in F at @wait, and G ran F at @wake first."}},
	"late check":      {lateCheck, []string{"because G was preempted in F at @set (from @write), and G ran F at @get (from @read) first."}},
	"start order":     {startOrder, []string{"because G ran F at @use before G reached F at @configure."}},
	"wake order":      {wakeOrder, []string{"because G ran F at @second before G reached F at @first."}},
	"default order":   {defaultOrder, []string{"because G ran F at @configure before another goroutine reached F at @use."}},
	"select":          {selectCase, []string{"because G chose receive case 1 of a select in F at @select", "although receive case 3 was ready"}},
	"default case":    {defaultCase, []string{"because G chose receive case 3 of a select in F at @select", "although receive case 1 was ready"}},
	"two preemptions": {twoPreemptions, []string{"G was preempted in F at @two, and G ran F at @before first", "G was preempted in F at @after, and G ran F at @two first"}},
	"random number":   {after(luckyNumber), nil},
	"time":            {after(luckyTime), nil},
	"map order":       {after(luckyMap), nil},
	"always":          {after(func() bool { return false }), nil},
}

func TestChild(t *testing.T) { child.Main(t) }

func init() {
	for name, c := range cases {
		child.Tests[name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				ok := false
				if w.Host("a").Do(func() { ok = c.program(w) }); !ok {
					w.Failf("wrong result")
				}
			})
		}
	}
}

func wantClauses(t *testing.T, out string, clauses []string) {
	t.Helper()
	pairs := []string{"G", `goroutine \d+ of \w+`, "F", `order\.\S+`}
	for i, line := range strings.Split(child.ReadFile(t, source), "\n") {
		if _, label, ok := strings.Cut(line, "// @"); ok {
			pairs = append(pairs, "@"+label, fmt.Sprintf(`%s:%d\b`, source, i+1))
		}
	}
	for _, clause := range clauses {
		if re := strings.NewReplacer(pairs...).Replace(regexp.QuoteMeta(clause)); !regexp.MustCompile(re).MatchString(out) {
			t.Errorf("no match for %s in:\n%s", re, out)
		}
	}
}

func TestDiagnosis(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, seeds := range []string{"1-100", "101-200"} {
				r := child.RunIn(t, t.TempDir(), name, diagnosing, "-dst.seeds="+seeds).Has(t, "It fails")
				wantClauses(t, r.Out, c.clauses)
				if c.clauses == nil {
					r.HasNot(t, "because goroutine", "required: goroutine")
				}
				if name == "always" {
					r.HasNot(t, "It fails because", "required:")
				}
			}
		})
	}
}

func TestSavedDeviationsReplay(t *testing.T) {
	for _, name := range []string{"two preemptions", "select"} {
		dir := t.TempDir()
		child.RunIn(t, dir, name, diagnosing, "-dst.seeds=100")
		wantClauses(t, child.RunIn(t, dir, name, diagnosing, "-dst.seeds=kept").Out, cases[name].clauses)
	}
}
