// Package transcript compares the simulator with results recorded from real Linux, so that a
// test's expected values do not depend on the kernel, user or network that it runs on.
//
// The environment variable DST_LINUX selects the source of the expected values:
//
//	unset   the transcript, testdata/linux/TestName.txt
//	live    the running kernel
//	record  the running kernel, whose results replace those in the transcript
//
// The last two need the environment that ".ci/long linux" sets up; see
// internal/conformance/README.md.
// Each test or subtest has one section of a transcript, so it may call one of [Linux], [Compare]
// and [CompareDigest], once.
package transcript

import (
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"testing"
)

// A mode is a value of DST_LINUX.
type mode string

const (
	replay mode = ""
	live   mode = "live"
	record mode = "record"
)

func currentMode(t testing.TB) mode {
	t.Helper()
	m := mode(os.Getenv("DST_LINUX"))
	if m != replay && m != live && m != record {
		t.Fatalf("DST_LINUX: expected live, record or nothing, found %q", m)
	}
	return m
}

// Live reports whether tests should run on the real kernel too. A test whose expected values are
// written in its source needs no transcript: it checks them against Linux if Live is true.
func Live(t testing.TB) bool {
	t.Helper()
	return currentMode(t) != replay
}

// A Result is what a test produced on Linux.
type Result struct {
	Lines []string

	source string // where the lines come from
	advice string // what to do if the simulator differs
}

// Check returns an error unless the simulated lines are those of r. It does no I/O, so a test can
// call it inside a simulation, for each seed.
func (r Result) Check(simulated []string) error {
	if diff := Diff(r.Lines, split(simulated)); diff != "" {
		return fmt.Errorf("the simulator differs from %s:\n%s%s", r.source, diff, r.advice)
	}
	return nil
}

// Linux returns the result of onLinux on a real kernel without the given changes. It calls onLinux
// only if [Live] is true, and otherwise reads the transcript.
func Linux(t testing.TB, onLinux func() []string, changes ...Change) Result {
	t.Helper()
	s := expected(t, onLinux, split)
	for _, c := range changes {
		c.undo(s)
	}
	return resultOf(t, s)
}

// Compare fails the test unless the simulated lines are those that [Linux] returns.
func Compare(t testing.TB, onLinux func() []string, simulated []string, changes ...Change) {
	t.Helper()
	if err := Linux(t, onLinux, changes...).Check(simulated); err != nil {
		t.Error(err)
	}
}

// CompareDigest is [Compare] for long, generated sequences. The transcript holds only their
// length and hash, so it takes a live run to show which line differs.
func CompareDigest(t testing.TB, onLinux func() []string, simulated []string) {
	t.Helper()
	got := split(simulated)
	if !Live(t) {
		got = digest(got)
	}
	if err := resultOf(t, expected(t, onLinux, digest)).Check(got); err != nil {
		t.Error(err)
	}
}

// expected returns the results of Linux. When recording, it stores them as compact returns them.
func expected(t testing.TB, onLinux func() []string, compact func([]string) []string) section {
	t.Helper()
	m := currentMode(t)
	if m == replay {
		s, err := load(t.Name())
		if err != nil {
			t.Fatalf("%v\nTo record it, run as root: %s", err, command(t, record))
		}
		return s
	}
	kernel, err := runningKernel()
	if err != nil {
		t.Fatal(err)
	}
	lines := split(onLinux())
	if m == record && !t.Failed() {
		if err := store(t.Name(), section{kernel, compact(lines)}); err != nil {
			t.Fatal(err)
		}
	}
	return section{kernel, lines}
}

func resultOf(t testing.TB, s section) Result {
	if Live(t) {
		return Result{s.lines, "Linux " + s.kernel.String(), "If the result depends on the kernel version, see internal/conformance/README.md."}
	}
	return Result{
		Lines:  s.lines,
		source: fmt.Sprintf("%s, recorded on Linux %v", pathOf(t.Name()), s.kernel),
		advice: "To compare with the running kernel, run as root: " + command(t, live) +
			"\nIf the test has changed, record it again: " + command(t, record),
	}
}

// Diff describes the first lines that differ, or returns "" if none does.
func Diff(linux, simulated []string) string {
	const maxShown = 5
	line := func(lines []string, i int) string {
		if i >= len(lines) {
			return "(nothing)"
		}
		return encode(lines[i])
	}
	var b strings.Builder
	n := 0
	for i := range max(len(linux), len(simulated)) {
		if i < len(linux) && i < len(simulated) && linux[i] == simulated[i] {
			continue
		}
		if n++; n <= maxShown {
			fmt.Fprintf(&b, "line %d:\n\tLinux:     %s\n\tsimulator: %s\n", i+1, line(linux, i), line(simulated, i))
		}
	}
	if n > maxShown {
		fmt.Fprintf(&b, "and %d more\n", n-maxShown)
	}
	return b.String()
}

func command(t testing.TB, m mode) string {
	return fmt.Sprintf("DST_LINUX=%s RUN='^%s$' .ci/long linux", m, topLevel(t.Name()))
}

// split returns the lines of entries, each of which may have several.
func split(entries []string) []string {
	var lines []string
	for _, e := range entries {
		lines = append(lines, strings.Split(strings.TrimSuffix(e, "\n"), "\n")...)
	}
	return lines
}

func digest(lines []string) []string {
	sum := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	return []string{fmt.Sprintf("%d lines, hash %x", len(lines), sum[:8])}
}
