package cache

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestRemoveReports(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	for name, age := range map[string]time.Duration{"old.txt": 2 * time.Hour, "old.html": 2 * time.Hour, "new.txt": 0, "old.other": 2 * time.Hour} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Chtimes(path, now, now.Add(-age))); err != nil {
			t.Fatal(err)
		}
	}
	old := filepath.Join(dir, ownReports+"1")
	if err := errors.Join(os.MkdirAll(filepath.Join(old, "x"), 0o700), os.Chtimes(old, now, now.Add(-2*time.Hour))); err != nil {
		t.Fatal(err)
	}
	removeReports(dir, now.Add(-time.Hour))
	left, _ := filepath.Glob(filepath.Join(dir, "*"))
	if len(left) != 2 || filepath.Base(left[0]) != "new.txt" || filepath.Base(left[1]) != "old.other" {
		t.Errorf("left are %q, want what is new, and what is no report", left)
	}
}
