package sweep

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst/sched"

	"github.com/dstkit/dst/internal/text"
)

// How much of a failing test is shown: all seeds are named, with the command
// that reruns them.
const (
	screenful    = 15  // lines that a seed may take
	fullSeeds    = 5   // seeds shown in full
	reportSeeds  = 100 // seeds that a report is written of
	inlineStack  = 5   // lines of a stack …
	inlineTraces = 48  // … and of two runs that should be one
	inlineFailed = 3   // failures of one seed
)

// tell fails t, and tells of the run: at once that it failed, then why, as far as that can be
// found out. Seeds is the flag that asks for it, and plan what it followed, if anything.
func (r *runner) tell(t *testing.T, w *Outcome, seeds string, plan *sched.Plan) {
	t.Helper()
	if r.present(t, w, seeds) {
		return
	}
	first := fmt.Sprintf("seed %d failed at %s of virtual time: %s", w.Seed(), text.Seconds(w.Failures[0].At), text.Printable(head(w.Failures[0].Message, inlineFailed)))
	text := first + "\n" + r.describe(t, w, seeds)
	log := w.Journal.Tail(max(screenful-2-strings.Count(text, "\n"), 3))
	var f *found
	if plan == nil {
		f = r.foundAs(w)
	}
	explains := r.reruns && !w.Runaway && (r.failed <= fullSeeds || f != nil && r.large(f))
	if r.failed <= fullSeeds && !explains && log != "" {
		text += "\nthe end of the log:" + indented(log)
	}
	r.say(text, t.Error)
	if !testing.Verbose() {
		t.Error(first)
	}
	if explains {
		r.explain(t, w, f, seeds, plan, screenful-1-strings.Count(text, "\n"))
	}
}

// say says something about the test at once: package testing keeps what a test says until it
// has ended, unless it is verbose.
func (r *runner) say(message string, log func(...any)) {
	r.progress.clear()
	message = text.Printable(message)
	if testing.Verbose() {
		log(message)
		return
	}
	fmt.Printf("%s: %s\n", r.t.Name(), strings.ReplaceAll(message, "\n", "\n    "))
}

// rerun returns the command that runs the test again, under the seeds that a flag asks for.
func (r *runner) rerun(seeds string) string { return strings.TrimSpace(r.sweep.command + " " + seeds) }

// describe tells of a failed seed, after its first line, and writes its report.
func (r *runner) describe(t *testing.T, w *Outcome, seeds string) string {
	var b strings.Builder
	full := r.failed <= fullSeeds
	if full {
		writeIndented(&b, inline(w.Failures[0]))
		for i, f := range w.Failures[1:] {
			if i+1 == inlineFailed {
				fmt.Fprintf(&b, "and %d failures more\n", len(w.Failures)-i-1+w.Omitted)
				break
			}
			fmt.Fprintf(&b, "then at %s: %s\n", text.Seconds(f.At), f.Message)
		}
		for _, gap := range w.Gaps {
			fmt.Fprintf(&b, "not simulated: %s\n", gap)
		}
	}
	if doubts := r.doubts(w); doubts != "" {
		fmt.Fprintf(&b, "may differ elsewhere: %s\n", doubts)
	}
	fmt.Fprintf(&b, "rerun: %s\n", r.rerun(seeds))
	switch path, err := r.write(t, w, seeds); {
	case err != nil:
		fmt.Fprintf(&b, "report: cannot be written: %v\n", err)
	case path != "":
		fmt.Fprintf(&b, "report: %s\n", path)
	}
	if w.captured != "" {
		fmt.Fprintf(&b, "packets: %s\n", w.captured)
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// head returns the first n lines of text, and says how many it leaves out.
func head(text string, n int) string {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if len(lines) <= n {
		return text
	}
	return strings.Join(lines[:n], "\n") + fmt.Sprintf("\n… %d lines more in the report", len(lines)-n)
}

func indented(text string) string {
	return "\n    " + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n    ")
}

func writeIndented(b *strings.Builder, text string) {
	if text = strings.TrimSuffix(text, "\n"); text != "" {
		b.WriteString("    " + strings.ReplaceAll(text, "\n", "\n    ") + "\n")
	}
}

// reportText is the report of a seed: everything that is known about its run.
func (r *runner) reportText(w *Outcome, seeds string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\nseed %d, fingerprint %#016x, %d steps, %v of virtual time, schedule %s\nrerun: %s\n",
		r.t.Name(), w.Seed(), w.Fingerprint(), w.Steps(), w.Elapsed(), w.Strategy(), r.rerun(seeds))
	if w.captured != "" {
		fmt.Fprintf(&b, "packets: %s\n", w.captured)
	}
	for _, f := range w.Failures {
		fmt.Fprintf(&b, "\nfailed at %s: %s\n%s", text.Seconds(f.At), f.Message, f.Detail)
		if f.Detail != "" && !strings.HasSuffix(f.Detail, "\n") {
			b.WriteByte('\n')
		}
	}
	if w.Omitted > 0 {
		fmt.Fprintf(&b, "\n… and %d failures more\n", w.Omitted)
	}
	if len(w.Gaps) > 0 {
		b.WriteString("\nnot simulated:\n")
		for _, gap := range w.Gaps {
			fmt.Fprintf(&b, "    %s\n", gap)
		}
	}
	b.WriteString("\nhosts:\n")
	b.WriteString(w.Hosts.String())
	b.WriteString("\nwhat hosts wrote, and what happened to them (virtual time, host, text; - is the test):\n")
	b.WriteString(w.Journal.Tail(w.Journal.Len()))
	return b.String()
}

// write writes the report of a seed and returns where it lies; "" if this test
// has enough of them.
func (r *runner) write(t *testing.T, w *Outcome, seeds string) (path string, err error) {
	return r.writeReport(t, w, seeds, ".txt", func(f *os.File) error {
		_, err := f.WriteString(text.Printable(r.reportText(w, seeds)))
		return err
	})
}

// writeReport writes a file about a seed whose name ends in ext.
func (r *runner) writeReport(t *testing.T, w *Outcome, seeds, ext string, write func(*os.File) error) (path string, err error) {
	if r.failed > reportSeeds {
		return "", nil
	}
	var dir string
	if testFlag("artifacts") == "true" {
		dir = t.ArtifactDir()
	} else if dir, err = reportDir(); err != nil {
		return "", err
	}
	kind := "seed"
	if seeds == keptSeeds {
		kind = "kept"
	}
	path = filepath.Join(dir, fmt.Sprintf("%s_%s=%d%s", outputName(r.t.Name(), r.call), kind, w.Seed(), ext))
	if err := writeFile(path, write); err != nil {
		return "", err
	}
	return path, nil
}

// reportDir returns the folder of the reports of this package. The one for temporary files
// may be shared: what others have put there, or could write to, is not used.
var reportDir = sync.OnceValues(func() (string, error) {
	top := filepath.Join(os.TempDir(), fmt.Sprintf("dst-%d", os.Getuid()))
	err := os.Mkdir(top, 0o700)
	if errors.Is(err, fs.ErrExist) && !oursAlone(top) {
		top, err = os.MkdirTemp("", "dst-*")
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return "", err
	}
	dir := filepath.Join(top, fileName(PackagePath()))
	removeReports(dir, time.Now().Add(-keptReports)) //dst:ignore wallclock outside of worlds
	return dir, os.MkdirAll(dir, 0o700)
})

// keptReports is for how long reports of earlier runs are kept.
const keptReports = 14 * 24 * time.Hour

// removeReports removes the reports and pages that were written before some time.
func removeReports(dir string, before time.Time) {
	entries, _ := os.ReadDir(dir) // the first time there is none
	for _, e := range entries {
		info, err := e.Info()
		if ext := filepath.Ext(e.Name()); err == nil && info.Mode().IsRegular() && (ext == ".txt" || ext == ".html") && info.ModTime().Before(before) {
			os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}
