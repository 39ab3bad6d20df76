package dotenv

import (
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

func TestFilesOfWindowsEditors(t *testing.T) {
	const source = "NAME=café\r\n# note\r\nLINES=\"5 €\r\nmore\"\r\nPORT=80\r\n"
	save := func(e encoding.Encoding) string {
		saved, err := e.NewEncoder().String(source)
		if err != nil {
			t.Fatal(err)
		}
		return saved
	}
	wide := save(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM))

	want := []string{"NAME=café", "LINES=5 €\nmore", "PORT=80"}
	for name, saved := range map[string]string{
		"UTF-8":          source,
		"UTF-8 with BOM": save(unicode.UTF8BOM),
		"UTF-16 LE":      wide,
		"UTF-16 BE":      save(unicode.UTF16(unicode.BigEndian, unicode.UseBOM)),
	} {
		if got, err := read(t, saved); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, want)
		}
	}

	for name, saved := range map[string]string{
		"ANSI":               save(charmap.Windows1252),
		"truncated UTF-16":   wide[:len(wide)-1],
		"UTF-16 without BOM": wide[2:],
		"UTF-16 after UTF-8": source + "A\x00=\x001\x00",
	} {
		if _, err := read(t, saved); err == nil || !strings.Contains(err.Error(), "save the file as UTF-8") {
			t.Errorf("%s: got %v, want an error about the encoding", name, err)
		}
	}
}
