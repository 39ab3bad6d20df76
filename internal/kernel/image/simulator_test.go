package image

import (
	"os"
	"path/filepath"
	"testing"
)

// If these paths were wrong, images would outlive the code that built them, with no error.
func TestDigestCoversTheSimulator(t *testing.T) {
	for dir, want := range map[string]bool{
		"":                           true,
		"/sched":                     true,
		"/simfs":                     true,
		"/internal/kernel/image":     true,
		"/internal/kernel/installed": true,
		"/internal/kernel/native":    true,
		"/internal/seam":             true,
		"/internal/server":           true,
		"/internal/report":           false,
	} {
		if _, err := os.Stat(filepath.Join(moduleDir(), dir)); err != nil {
			t.Error(err)
		}
		if got := simulates(dir); got != want {
			t.Errorf("simulates(%q) = %v, want %v", dir, got, want)
		}
	}
}
