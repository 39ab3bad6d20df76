package limit

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestReadFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	content := strings.Repeat("0123456", 300_000)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	size := Size(len(content))
	if data, err := size.ReadFile(path); err != nil || string(data) != content {
		t.Errorf("at the limit: got %d bytes, %v; want the file", len(data), err)
	}
	for _, path := range []string{path, "/dev/zero"} {
		if _, err := (size - 1).ReadFile(path); err == nil || !strings.Contains(err.Error(), path+": too large") {
			t.Errorf("%s: got %v, want an error about its size", path, err)
		}
	}
}
