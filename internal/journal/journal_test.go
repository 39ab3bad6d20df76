package journal

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dstkit/dst/sched"
)

func TestJournal(t *testing.T) {
	var j Journal
	const a = "a"
	j.Add(sched.Epoch+1500, a, "first\n")
	j.AddLate(sched.Epoch+2e9, "cut %s > %s", []any{"a", "b"})
	j.Add(sched.Epoch+3e9, "", "two\nlines")
	want := `    0.000002s a        first
    2.000000s -        cut a > b
    3.000000s -        two
                       lines
`
	if got := j.Text(); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	if got := j.Excerpt(sched.Epoch+3e9, 1, noStacks); !strings.HasPrefix(got, "… 2 lines before\n    3.000000s") {
		t.Errorf("the last line: got\n%s", got)
	}
}

func TestJournalIsBounded(t *testing.T) {
	var j Journal
	const a = "a"
	const n = 100_000
	for i := range n {
		j.Add(sched.Epoch+int64(i), a, fmt.Sprintf("line %d %s", i, strings.Repeat("x", 30)))
		if i%10 == 0 {
			j.AddLate(sched.Epoch+int64(i), "late %d", []any{i})
		}
		if len(j.buf) > 2*maxJournal {
			t.Fatalf("%d bytes after %d lines", len(j.buf), i)
		}
	}
	if kept := len(j.lines); kept+j.dropped != n+n/10 || len(j.buf) < maxJournal/2 {
		t.Errorf("kept %d lines in %d bytes, dropped %d, of %d", kept, len(j.buf), j.dropped, n+n/10)
	}
	if got := j.Excerpt(sched.Epoch+n, 2, noStacks); !strings.Contains(got, "line 99998 ") || !strings.Contains(got, "line 99999 x") {
		t.Errorf("the last lines are\n%s", got)
	}
	for i := range j.lines {
		if text := j.text(i); !strings.HasPrefix(text, "line ") && !strings.HasPrefix(text, "late ") {
			t.Fatalf("line %d is %q", i, text)
		}
	}
	var lates Journal
	for i := range 1 << 20 {
		lates.AddLate(sched.Epoch, "x %d", []any{i})
	}
	if len(lates.lines) > maxJournal/8 {
		t.Errorf("%d lines without text of their own are kept", len(lates.lines))
	}
}

func noStacks(string, string) bool { return false }

func TestNoteAtFailureIsNoProgress(t *testing.T) {
	var j Journal
	j.AddLate(sched.Epoch, "healed", nil)
	for i := range int64(10) {
		j.Add(sched.Epoch+i*1e9, "a", "retrying")
	}
	j.AddLate(sched.Epoch+10e9, "a check is left out", nil)
	if got := j.Progress(sched.Epoch+10e9, 20); strings.Count(got, "retrying") != 1 {
		t.Errorf("got\n%swant only the first retry", got)
	}
}
