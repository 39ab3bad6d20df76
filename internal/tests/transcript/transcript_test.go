//go:build linux

package transcript

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
)

// A fakeT collects the failures of a test.
type fakeT struct {
	testing.TB
	failure string
}

func (f *fakeT) Name() string                      { return "TestX/a" }
func (f *fakeT) Failed() bool                      { return f.failure != "" }
func (f *fakeT) Error(args ...any)                 { f.failure += fmt.Sprint(args...) }
func (f *fakeT) Fatal(args ...any)                 { f.Error(args...); runtime.Goexit() }
func (f *fakeT) Fatalf(format string, args ...any) { f.Fatal(fmt.Sprintf(format, args...)) }

// check runs body in mode m. It must fail with a message that contains want, or pass if want is "".
func check(t *testing.T, m mode, want string, body func(testing.TB)) {
	t.Helper()
	t.Setenv("DST_LINUX", string(m))
	f := &fakeT{TB: t}
	var wg sync.WaitGroup
	wg.Go(func() { body(f) })
	wg.Wait()
	if f.Failed() != (want != "") || !strings.Contains(f.failure, want) {
		t.Errorf("failure is %q, want %q", f.failure, want)
	}
}

// setUp selects a new directory, with a transcript unless text is "".
func setUp(t *testing.T, text string) {
	packageDir = t.TempDir()
	clear(recorded)
	if text == "" {
		return
	}
	if err := os.CopyFS(packageDir, fstest.MapFS{"testdata/linux/TestX.txt": {Data: []byte(text)}}); err != nil {
		t.Fatal(err)
	}
}

func TestReplay(t *testing.T) {
	const again = "DST_LINUX=record RUN='^TestX$' .ci/long linux"
	const on = "== TestX/a on Linux "
	for _, c := range []struct{ name, text, want string }{
		{"same", on + "6.1\nx\nold\n", ""},
		{"BOM, CRLF, blank lines", "\ufeff" + on + "6.1\r\n\r\nx \r\nold", ""},
		{"no file", "", again},
		{"no section", "== TestX/b on Linux 6.1\nx\nold\n", again},
		{"truncated", on + "6.1\nx\n", again},
		{"longer", on + "6.1\nx\nold\ny\n", "line 3:"},
		{"no heading", "x\n", "TestX.txt:1: expected a heading"},
		{"bad version", on + "six\n", "TestX.txt:1: expected a kernel version"},
		{"bad string", on + "6.1\n\"x\n", "TestX.txt:2: expected a Go string"},
		{"before a change", on + "6.9\nx\nnew\n", "line 2:"},
		{"at a change", on + "6.10\nx\nnew\n", ""},
		{"after a change", on + "7.0\nx\nnew\n", ""},
		{"unknown change", on + "7.0\nx\nnewer\n", "line 2:"},
	} {
		t.Run(c.name, func(t *testing.T) {
			setUp(t, c.text)
			check(t, replay, c.want, func(t testing.TB) {
				Compare(t, nil, []string{"x", "old"}, Change{Version{6, 10}, "old", "new"})
			})
		})
	}
}

func TestRecord(t *testing.T) {
	lines := []string{"x", "", " indented", `"quoted"`, "== TestY on Linux 1.0", "\x00", "\xff", "two\r\nlines"}
	onLinux := func() []string { return lines }
	wrong := append([]string{"y"}, lines[1:]...)
	for name, compare := range map[string]func(testing.TB, func() []string, []string){
		"lines":  func(t testing.TB, f func() []string, got []string) { Compare(t, f, got) },
		"digest": CompareDigest,
	} {
		t.Run(name, func(t *testing.T) {
			setUp(t, "damaged")
			check(t, "yes", "expected live, record or nothing", func(t testing.TB) { compare(t, nil, lines) })
			check(t, live, "", func(t testing.TB) { compare(t, onLinux, lines) })
			check(t, replay, "damaged", func(t testing.TB) { compare(t, nil, lines) })
			// The transcript gets the results of Linux, never those of the simulator.
			check(t, record, "simulator: y", func(t testing.TB) { compare(t, onLinux, wrong) })
			check(t, replay, "", func(t testing.TB) { compare(t, nil, lines) })
			check(t, replay, "line 1:", func(t testing.TB) { compare(t, nil, wrong) })
			check(t, record, "found two", func(t testing.TB) { compare(t, onLinux, lines) })
		})
	}
}
