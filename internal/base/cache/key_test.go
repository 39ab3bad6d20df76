package cache

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func TestKeyFollowsFiles(t *testing.T) {
	dir := t.TempDir()
	target := filepath.Join(t.TempDir(), "target")
	seen := map[Key]bool{}
	changed := func(what string, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		key := Key{}.WithFiles(dir)
		if seen[key] || key != (Key{}).WithFiles(dir) {
			t.Errorf("after %s: expected a new, stable key", what)
		}
		seen[key] = true
	}
	changed("a new directory", os.Mkdir(filepath.Join(dir, "sub"), 0o777))
	changed("a broken link", os.Symlink(target, filepath.Join(dir, "sub", "link")))
	changed("a new target", os.WriteFile(target, nil, 0o666))
	changed("an edit", os.WriteFile(target, []byte("x"), 0o666))
	changed("a cycle", os.Symlink(dir, filepath.Join(dir, "cycle")))
}

func TestSeal(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	secret := []byte("a password")
	key := Key{}.With(string(secret))
	if err := Seal(Observations, key, secret); err != nil {
		t.Fatal(err)
	}
	if got, err := Unseal(Observations, key); !bytes.Equal(got, secret) {
		t.Fatalf("got %q, %v; want %q", got, err, secret)
	}
	root, _ := Dir()
	path := Observations.Path(root, key.Name())
	stored, _ := os.ReadFile(path)
	if bytes.Contains(stored, secret) {
		t.Error("the entry has the secret in plain text")
	}
	if err := os.Truncate(path, int64(len(stored)-1)); err != nil {
		t.Fatal(err)
	}
	if _, err := Unseal(Observations, key); err == nil {
		t.Error("a damaged entry was accepted")
	}
}
