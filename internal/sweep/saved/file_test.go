package saved

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
)

func TestCommentsOnAnyLine(t *testing.T) {
	const message, note = "a write was lost", `# see "the ticket`
	lines := []string{
		fmt.Sprintf(headerLine, version), "# under 12 of 500 seeds", "# " + message,
		`before kv writes "/a  # b" do power-loss on kv for 390ms as "power losses"`,
		"chaos 2", "all latency", "schedule pos", "stalls 50ms", `binary 5f1c2a9e0b7d4c33 "c#"`, "end", "",
	}
	path := filepath.Join(t.TempDir(), "1")
	load := func(lines []string) *Failure {
		if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")), 0o600); err != nil {
			t.Fatal(err)
		}
		return read(path, 1)
	}
	want := load(lines)
	if want.Err != nil || want.Scenario.Steps[0].Pattern != "/a  # b" {
		t.Fatalf("without comments, got %+v", want)
	}
	check := func(edited []string) {
		got := load(edited)
		if err := got.Write(); err != nil {
			t.Fatal(err)
		}
		for _, f := range []*Failure{got, read(path, 1)} {
			if want.body = f.body; !reflect.DeepEqual(f, want) || !f.Describes(&event.Failure{Message: message}) || !strings.Contains(f.body, note) {
				t.Errorf("%q: got %+v, want %+v with the message and the comment", edited, f, want)
			}
		}
	}
	for i, line := range lines {
		check(slices.Insert(slices.Clone(lines), i, note))
		if !strings.HasPrefix(line, "#") {
			check(slices.Replace(slices.Clone(lines), i, i+1, line+note))
			check(slices.Replace(slices.Clone(lines), i, i+1, strings.Replace(line, " ", "\t", 1)+" "+note))
		}
	}
	if load([]string{note, lines[0], "# end"}).Err == nil {
		t.Error("a truncated file with comments was accepted")
	}
}

func TestOldRuns(t *testing.T) {
	for head, want := range map[string]bool{
		"":                                      true,
		"dst saved failure 11\n":                true,
		"dst saved failure 12\n":                false,
		"dst saved failure 14\ngeneration 11\n": true,
		"dst saved failure 15\n":                false,
	} {
		f := Inline(1, head+"# a write was lost\nall latency\nend\n")
		if f.Err != nil || f.OldRun != want {
			t.Errorf("%q: got %+v, want OldRun %v", head, f, want)
		}
		written := Inline(1, f.text())
		if written.Err != nil || written.Version != version || written.OldRun {
			t.Errorf("%q is written as %+v, want a current run of version %d", head, written, version)
		}
	}
}

func TestTooManyLinesOrWords(t *testing.T) {
	for name, body := range map[string]string{"lines": strings.Repeat("\n", 1<<20), "words": strings.Repeat("a ", 1<<20)} {
		err := Inline(1, "dst saved failure 12\n"+body+"\nend\n").Err
		if err == nil || !strings.Contains(err.Error(), "too large") {
			t.Errorf("%s: got %.80v, want an error about the size", name, err)
		}
	}
	if err := Inline(1, "dst saved failure 12\n# "+strings.Repeat("a ", 1<<20)+"\nend\n").Err; err != nil {
		t.Errorf("a long message: %.80v", err)
	}
}

func TestOversizedFile(t *testing.T) {
	if err := read("/dev/zero", 1).Err; err == nil || !strings.Contains(err.Error(), "too large") {
		t.Errorf("got %v, want an error about the size", err)
	}
}
