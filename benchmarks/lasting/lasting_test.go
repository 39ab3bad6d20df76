package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// The edits quote the examples, so a change to an example can break them.
func TestEditsApply(t *testing.T) {
	t.Chdir("../..")
	failures, err := loadFailures()
	if err != nil {
		t.Fatal(err)
	}
	w := &lab.Workspace{Dir: t.TempDir()}
	for _, f := range failures {
		if _, err := f.copy(w, variant{added: true, renamed: true, timing: true, fixed: true}); err != nil {
			t.Errorf("%s: %v", f.name, err)
		}
	}
}

func TestRename(t *testing.T) {
	c := &lab.Copy{Root: t.TempDir()}
	file := filepath.Join(c.Root, "a.go")
	const source = `package main
import "log"
func main() { log.Print("save", save(), len("")) }
func save() (t T) { t.log(); t.len(); t.sync(); return }
func (T) log() {}
func (T) len() {}
func (T) sync() {}
`
	if err := os.WriteFile(file, []byte(source), 0o666); err != nil {
		t.Fatal(err)
	}
	if err := rename(c); err != nil {
		t.Fatal(err)
	}
	want := strings.NewReplacer("save(", "saveRenamed(", "sync(", "syncRenamed(", "func ", "//\n//\n//\nfunc ").Replace(source)
	if got, err := os.ReadFile(file); string(got) != want {
		t.Errorf("got %v\n%s\nwant\n%s", err, got, want)
	}
}

func TestTotals(t *testing.T) {
	s := subject("", "", "", "lost")
	failed := func(message string, replay report.Replay) outcome {
		return judge(s, []report.Seed{{Verdict: report.Failed, Replay: replay, Failures: []event.Failure{{Message: message}}}}, 0)
	}
	passed := func(replay report.Replay) outcome {
		return judge(s, []report.Seed{{Verdict: report.Passed, Replay: replay}}, 0)
	}
	hit := failed("lost", report.Applied)
	got := table{steps: history, rows: []row{
		{scenario: true, outcomes: []outcome{hit, passed(report.Applied), hit}},
		{outcomes: []outcome{failed("lost", report.Found), passed(report.Lost), hit}},
		{outcomes: []outcome{failed("late", report.Applied), hit, passed(report.Applied)}},
		{outcomes: []outcome{hit, judge(s, nil, 0), hit}},
	}}
	const want = `| total of 4 |  | 1 | 3 right, 2 applied | 2 right, 1 applied | 3 right, 3 applied |  |

2 of 4 have the right verdict in every step, 1 without a search.
`
	if got.totals() != want {
		t.Errorf("got\n%swant\n%s", got.totals(), want)
	}
}
