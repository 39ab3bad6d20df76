//go:build unix

package cache

import (
	"os"
	"path/filepath"
	"testing"
)

func TestDirWithoutHome(t *testing.T) {
	gocache := t.TempDir()
	t.Setenv("GOCACHE", gocache)
	t.Setenv("XDG_CACHE_HOME", "")
	for _, home := range []string{"", os.DevNull} {
		t.Setenv("HOME", home)
		if dir, err := Dir(); dir != filepath.Join(gocache, "dst") || err != nil {
			t.Errorf("HOME=%s: Dir() = %q, %v; want a directory in GOCACHE", home, dir, err)
		}
	}
}
