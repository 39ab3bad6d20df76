package calibration_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/dstkit/dst/internal/sweep/calibration"
)

func TestFilesOfWindowsEditors(t *testing.T) {
	const source = "dst calibration 1\r\nmethod Put\r\n\terror \"déjà vu\"\r\nend\r\n"
	for name, c := range map[string]struct {
		encoding encoding.Encoding
		refusal  string
	}{
		"UTF-8":          {unicode.UTF8, ""},
		"UTF-8 with BOM": {unicode.UTF8BOM, ""},
		"UTF-16 LE":      {unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "expected UTF-8, found UTF-16; save the file as UTF-8"},
		"UTF-16 BE":      {unicode.UTF16(unicode.BigEndian, unicode.UseBOM), "expected UTF-8, found UTF-16; save the file as UTF-8"},
		"ANSI":           {charmap.Windows1252, "line 3: expected UTF-8, found another encoding; save the file as UTF-8"},
	} {
		data, err := c.encoding.NewEncoder().Bytes([]byte(source))
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(t.TempDir(), "TestAPI.calls")
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		profile, err := calibration.Read(path)
		switch {
		case c.refusal != "":
			if err == nil || !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("%s: got %v, want %q", name, err, c.refusal)
			}
		case err != nil:
			t.Errorf("%s: %v", name, err)
		case profile.Method("Put").Error != "déjà vu":
			t.Errorf("%s: got the error text %q", name, profile.Method("Put").Error)
		}
	}
}
