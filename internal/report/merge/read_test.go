package merge

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func writeText(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "results.json")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestLineEnds(t *testing.T) {
	content := "{\"version\":\n" + readText(t, releasedShards[0]) + "{\"version\":\n" + readText(t, releasedShards[1])
	path := writeText(t, content)
	want := strings.ReplaceAll(overview(t, path).Text(), path, "") // it has the numbers of the damaged lines
	for name, variant := range map[string]string{
		"CR":    strings.ReplaceAll(content, "\n", "\r"),
		"CRLF":  strings.ReplaceAll(content, "\n", "\r\n"),
		"mixed": strings.Replace(content, "\n", "\r", 9),
	} {
		path := writeText(t, variant)
		if got := strings.ReplaceAll(overview(t, path).Text(), path, ""); got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, want)
		}
	}
}

func TestOversizedInput(t *testing.T) {
	for _, path := range []string{"/dev/zero", writeText(t, strings.Repeat("\n", 5<<20))} {
		if _, err := Read([]string{path}); err == nil || !strings.Contains(err.Error(), "too large") {
			t.Errorf("results in %s: got %v, want an error about their size", path, err)
		}
	}
	if _, err := ReadOverview("/dev/zero"); err == nil || !strings.Contains(err.Error(), "too large") {
		t.Errorf("report: got %v, want an error about its size", err)
	}
}

func TestLongArrays(t *testing.T) {
	const head = `{"version":1,"package":"p","test":"T",`
	list := func(element string, n int) string { return "[" + strings.Repeat(element+",", n-1) + element + "]" }
	isRefused := func(err error) bool { return err != nil && strings.Contains(err.Error(), "too large") }
	for name, content := range map[string]string{
		"objects":    head + `"report":{"failures":` + list("{}", 300_000) + "}}\n",
		"wrong type": head + `"report":{"message":"\"[","Failures": ` + list("0", 300_000) + "}}\n",
	} {
		if _, err := Read([]string{writeText(t, content)}); !isRefused(err) {
			t.Errorf("%s: got %v, want an error about the size", name, err)
		}
	}
	lines := strings.Repeat(head+`"report":{"failures":`+list("{}", 100_000)+"}}\n", 10)
	if _, err := Read([]string{writeText(t, lines)}); !isRefused(err) {
		t.Errorf("many lines: got %v, want an error about the size", err)
	}
	if _, err := ReadOverview(writeText(t, `{"reportVersion":1,"tests":`+list("{}", 200_000)+"}")); !isRefused(err) {
		t.Errorf("report: got %v, want an error about the size", err)
	}

	message := strings.Repeat(`\"failures\":[,`, 300_000)
	manySeeds := head + `"report":{"seeds":` + list("7", 1_000_000) + `,"failures":[{"message":"` + message + `"}]}}`
	if _, err := Read([]string{writeText(t, manySeeds)}); err != nil {
		t.Errorf("many seeds and a long message: %v", err)
	}
}

// A shard of release 6924ad32 records only that dst test has failed.
func TestReleasedFailureOfCommand(t *testing.T) {
	const line = `{"version":1,"package":"...","test":"./...","shard":1,"outside":{"message":"go test has failed"},"exited":true}`
	if o := overview(t, writeText(t, line)); len(o.Errors) != 1 {
		t.Errorf("want a failure, got\n%s", o.Text())
	}
}
