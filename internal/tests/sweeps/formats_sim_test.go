//go:build dst

package sweeps

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	child.Tests["idle"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { w.Host("a").Crash() }, dst.Seeds(1))
	}
	child.Tests["two-outputs"] = func(t *testing.T) {
		for _, name := range []string{"a", "b"} {
			t.Run(name, func(t *testing.T) {
				for call := range 2 {
					dst.Run(t, func(w *dst.World) {
						w.Host(fmt.Sprint(name, call)).Do(func() { fmt.Println(name, "\xff") })
					}, dst.Seeds(2))
				}
			})
		}
	}
}

func FuzzLose(f *testing.F) { dst.Fuzz(f, lose) }

// oldProject returns a project that holds the files of format version 1.
func oldProject(t *testing.T, child string) project { return releasedProject(t, child, "v1") }

// releasedProject returns a project that holds the files that a release wrote.
func releasedProject(t *testing.T, child, version string) project {
	p := newProject(t, child)
	if err := os.CopyFS(p.dir, os.DirFS("testdata/"+version)); err != nil {
		t.Fatal(err)
	}
	return p
}

// edited returns text as an editor on Windows may save it.
func edited(text string) string { return "\ufeff\r\n" + strings.ReplaceAll(text, "\n", "\r\n \r\n") }

// firstLines returns the first n lines of text.
func firstLines(text string, n int) string {
	return strings.Join(strings.SplitAfter(text, "\n")[:n], "")
}

func TestSavedFailureFormats(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	t.Parallel()
	old, current := oldProject(t, "lose"), newProject(t, "lose")
	current.run("-dst.seeds=500").Has(t)
	for _, p := range []project{old, releasedProject(t, "lose", "v2"), releasedProject(t, "lose", "v3"), releasedProject(t, "lose", "v4"), current} {
		verified := "496 fresh seeds"
		if p.dir == current.dir {
			verified = "124 fresh seeds"
		}
		text := p.read(saved14)
		for _, text := range []string{text, edited(text)} {
			p.write(saved14, text)
			p.run("FIXED=1", "-dst.verify").Passes(t).Says(t, verified)
			p.run().Has(t, "--- FAIL: TestChild/kept=14", "the datagram is lost")
		}
		for _, cut := range []string{"", firstLines(text, 2), text[:len(text)-6]} {
			p.write(saved14, cut)
			p.run("FIXED=1").Has(t, saved14, "truncated")
		}
	}
	current.write(saved14, "dst saved failure 99\nend\n")
	current.run().Has(t, "found version 99")
	oldProject(t, "lose-names").run().Has(t, "--- FAIL: TestChild/写入/kept=14").HasNot(t, "remove the file")
}

func TestSavedScheduleShowsNoFix(t *testing.T) {
	p := releasedProject(t, "lose", "v3")
	p.write(saved14, strings.Replace(p.read(saved14), "dst saved failure 3", "dst saved failure 12", 1))
	p.run("FIXED=1").Passes(t).HasNot(t, "out of date")
	p.write(saved14, strings.Replace(p.read(saved14), "\nend\n", "\ndeviate 1 2 0 until 0 0 0 case 0\nend\n", 1))
	p.run("FIXED=1").Passes(t).Says(t, "out of date", "an order of goroutines", "A search of 248 seeds did not find")
}

func TestDamagedStalls(t *testing.T) {
	p := releasedProject(t, "lose", "v3")
	for _, line := range []string{"stalls 50", "stalls -1s", "keep stall 0x1 1 for 12", "keep stall 0x1 1 0x0 0"} {
		p.write(saved14, "dst saved failure 4\n"+line+"\nend\n")
		p.run("FIXED=1").Has(t, "line 2: expected", line)
	}
}

func TestFuzzInputFormat(t *testing.T) {
	oldProject(t, "lose").run("-test.run=FuzzLose").Has(t, "--- FAIL: FuzzLose/a2e798522acb90c0", "the datagram is lost")
}

func TestTraceFormats(t *testing.T) {
	const name = "traces/github.com_dstkit_dst_internal_tests_sweeps%sTestChild_seed=1.trace"
	oldName, newName := fmt.Sprintf(name, " "), fmt.Sprintf(name, "_")

	// The fixture is the trace of "idle", so it differs from that of "lose" under either name.
	old := oldProject(t, "lose")
	old.run("-dst.seed=1", "-dst.trace=traces").Has(t, oldName, "an older version of dst", "boots, incarnation 1")
	if err := os.Rename(filepath.Join(old.dir, oldName), filepath.Join(old.dir, newName)); err != nil {
		t.Fatal(err)
	}
	old.run("-dst.seed=1", "-dst.trace=traces").Has(t, newName, "an older version of dst")

	p := newProject(t, "idle")
	p.run("-dst.trace=traces").Passes(t)
	text := p.read(newName)
	_, steps, _ := strings.Cut(text, "\n")
	for _, same := range []string{text, edited(text), steps, strings.ReplaceAll(steps, " process ", " host ")} {
		p.write(newName, same)
		p.run("-dst.trace=traces").Passes(t)
	}
	for text, want := range map[string]string{"": "truncated", firstLines(text, 2): "truncated", "dst trace 99\n": "found version 99"} {
		p.write(newName, text)
		p.run("-dst.trace=traces").Has(t, newName, want)
	}
	p.child = "two-outputs"
	p.run("-dst.trace=traces").Passes(t)
}

func TestEventFormats(t *testing.T) {
	const name, compare = "events.jsonl", "-dst.compare=events.jsonl"
	p := oldProject(t, "lose")
	p.run("-dst.seed=1", compare).Passes(t).Says(t, "the same events")
	p.run("-dst.seed=1", "-dst.events="+name).Passes(t)
	text := p.read(name)
	p.write(name, edited(text))
	p.run("-dst.seed=1", compare).Passes(t).Says(t, "the same events")
	p.write(name, firstLines(text, 3))
	p.run("-dst.seed=1", compare).Has(t, "truncated")
	p.write(name, regexp.MustCompile(`"version":\d+`).ReplaceAllString(text, `"version":99`))
	p.run("-dst.seed=1", compare).Has(t, "found version 99")
}

func TestCompareWithSameTest(t *testing.T) {
	p := newProject(t, "two-outputs")
	p.run("-dst.events=e").Passes(t)
	if r := p.run("-dst.compare=e").Passes(t); strings.Count(r.Out, "the same events") != 8 {
		t.Errorf("want 8 runs that equal their own recordings:\n%s", r.Out)
	}
	p.child = "idle"
	p.run("-dst.compare=e").Has(t, "expected a run of TestChild, found TestChild/a")
}

func TestShivizHeader(t *testing.T) {
	p := newProject(t, "two-outputs")
	p.run("-dst.events=e.shiviz").Passes(t)
	const header = `(?<host>\S*) (?<clock>{.*})\n(?<event>.*)` + "\n^=== (?<trace>.*) ===$\n"
	text := p.read("e.shiviz")
	if strings.LastIndex(text, header) != 0 || strings.Count(text, "=== TestChild/a seed 1 ===") != 1 {
		t.Errorf("want the two header lines once, and a different label for each run:\n%s", text)
	}
}

func TestVersion2Files(t *testing.T) {
	p := releasedProject(t, "lose", "v2")
	p.run("-dst.seed=1", "-dst.compare=events.jsonl").Passes(t).Says(t, "the same events")
	// The trace is that of "idle".
	p.run("-dst.seed=1", "-dst.trace=traces").Has(t, "the earlier run is in traces/", "boots, incarnation 1")
	p.child = "idle"
	p.run("-dst.seed=1", "-dst.trace=traces").Passes(t)
}
