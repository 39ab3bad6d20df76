package cache

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestBinary(t *testing.T) {
	const name, content = "0123456789abcdef01234567", "an executable\n"
	for _, tt := range []struct {
		name   string
		change func(entry string) string
		intact bool
	}{
		{"intact", func(entry string) string { return entry }, true},
		{"empty", func(string) string { return "" }, false},
		{"cut off", func(entry string) string { return entry[:len(entry)-1] }, false},
		{"without its checksum", func(string) string { return content }, false},
		{"altered", func(entry string) string { return strings.Replace(entry, "\n", "\r\n", 1) }, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			t.Setenv("XDG_CACHE_HOME", dir)
			from, to := filepath.Join(dir, "from"), filepath.Join(dir, "to")
			for _, text := range []string{"an earlier, longer executable", content} {
				if err := errors.Join(os.WriteFile(from, []byte(text), 0o666), KeepBinary(name, from)); err != nil {
					t.Fatal(err)
				}
			}
			root, dirErr := Dir()
			entry, err := os.ReadFile(Binaries.Path(root, name))
			if err := errors.Join(dirErr, err, os.WriteFile(Binaries.Path(root, name), []byte(tt.change(string(entry))), 0o666)); err != nil {
				t.Fatal(err)
			}
			err = RestoreBinary(name, to)
			got, readErr := os.ReadFile(to)
			if tt.intact && (err != nil || string(got) != content) {
				t.Errorf("restored %q with error %v, want %q", got, err, content)
			} else if !tt.intact && (err == nil || !errors.Is(readErr, fs.ErrNotExist)) {
				t.Errorf("restored %q with error %v, want an error and no file", got, err)
			}
		})
	}
}
