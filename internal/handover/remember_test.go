package handover

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestCommandIsRememberedUntilAChange(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	source, command := t.TempDir(), filepath.Join(t.TempDir(), "dst")
	file := filepath.Join(source, "main.go")
	setTime := func(path string, age time.Duration) error {
		return os.Chtimes(path, time.Time{}, time.Now().Add(-age))
	}
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		name       string
		do         func() error
		wantsBuild bool
	}{
		{"first", func() error { return setTime(source, time.Hour) }, true},
		{"unchanged", func() error { return setTime(file, time.Hour) }, false},
		{"command removed", func() error { return os.Remove(command) }, true},
		{"file edited", func() error { return setTime(file, 0) }, true},
		{"unchanged again", func() error { return setTime(file, time.Hour) }, false},
		{"file removed", func() error { return os.Remove(file) }, true},
	} {
		if err := step.do(); err != nil {
			t.Fatal(err)
		}
		built := false
		path, err := remembered(source, func() (string, error) {
			built = true
			return command, os.WriteFile(command, nil, 0o600)
		})
		if path != command || err != nil || built != step.wantsBuild {
			t.Errorf("%s: got %q, %v and built=%v, want built=%v", step.name, path, err, built, step.wantsBuild)
		}
	}
}

// Go initializes package unicode late. Depending on it would let most initializers run first.
func TestImportsLittle(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-tags=dst", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	if deps := strings.Fields(string(out)); !slices.Contains(deps, "os") || slices.Contains(deps, "unicode") {
		t.Errorf("want os and not unicode among the dependencies, got %v", deps)
	}
}
