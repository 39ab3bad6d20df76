package httpfile

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

func TestFilesOfWindowsEditors(t *testing.T) {
	const source = "### Café\nPOST /orders\nX-Note: déjà vu\n\n{\n\"price\": \"5 €\"\n}\n"
	save := func(e encoding.Encoding) string {
		saved, err := e.NewEncoder().String(strings.ReplaceAll(source, "\n", "\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		return saved
	}
	wide := save(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM))

	want := parse(t, source)
	for name, saved := range map[string]string{
		"UTF-8":          save(unicode.UTF8),
		"UTF-8 with BOM": save(unicode.UTF8BOM),
		"UTF-16 LE":      wide,
		"UTF-16 BE":      save(unicode.UTF16(unicode.BigEndian, unicode.UseBOM)),
	} {
		if diff := cmp.Diff(want, parse(t, saved), cmpopts.IgnoreUnexported(File{}, Request{})); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}

	for name, saved := range map[string]string{
		"ANSI":               save(charmap.Windows1252),
		"truncated UTF-16":   wide[:len(wide)-1],
		"UTF-16 without BOM": wide[2:],
		"UTF-16 after UTF-8": source + "\x7b\x00\x7d\x00",
	} {
		if _, err := Parse("api.http", []byte(saved)); err == nil || !strings.Contains(err.Error(), "save the file as UTF-8") {
			t.Errorf("%s: got %v, want an error about the encoding", name, err)
		}
	}
}
