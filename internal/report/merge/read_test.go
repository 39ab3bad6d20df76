package merge

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/textfile"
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
		"BOM":   "\ufeff" + content,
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

func TestUTF16NeedsDecoding(t *testing.T) {
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(readText(t, releasedShards[0]))
	if err != nil {
		t.Fatal(err)
	}
	paths := []string{writeText(t, wide)}
	if _, err := Read(paths); err == nil || !strings.Contains(err.Error(), "found UTF-16") {
		t.Errorf("got %v, want an error about the encoding", err)
	}
	results, err := ReadDecoded(paths, textfile.NewReader)
	if err != nil {
		t.Fatal(err)
	}
	if file := results.Files[0]; file.Entries == 0 || len(file.Damaged) > 0 {
		t.Errorf("got %d entries and the damaged lines %v", file.Entries, file.Damaged)
	}
}

func TestOversizedInput(t *testing.T) {
	for _, path := range []string{"/dev/zero", writeText(t, strings.Repeat("\n", 5<<20))} {
		if _, err := Read([]string{path}); err == nil || !strings.Contains(err.Error(), "too large") {
			t.Errorf("results in %s: got %v, want an error about their size", path, err)
		}
	}
	if _, err := ReadOverview("/dev/zero", text.Normalize); err == nil || !strings.Contains(err.Error(), "too large") {
		t.Errorf("report: got %v, want an error about its size", err)
	}
}

// A shard of release 6924ad32 records only that dst test has failed.
func TestReleasedFailureOfCommand(t *testing.T) {
	const line = `{"version":1,"package":"...","test":"./...","shard":1,"outside":{"message":"go test has failed"},"exited":true}`
	if o := overview(t, writeText(t, line)); len(o.Errors) != 1 {
		t.Errorf("want a failure, got\n%s", o.Text())
	}
}

// PowerShell 5 redirects output to a file as UTF-16.
func TestEarlierReportInUTF16(t *testing.T) {
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(readText(t, releasedReport))
	if err != nil {
		t.Fatal(err)
	}
	want, err := ReadOverview(releasedReport, textfile.Normalize)
	if err != nil {
		t.Fatal(err)
	}
	got, err := ReadOverview(writeText(t, wide), textfile.Normalize)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got another report than in UTF-8, and the error %v", err)
	}
}
