package installed

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/dstkit/dst/internal/base/cache"
)

func TestCachedDigest(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	write := func(path string, data []byte) {
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	path := filepath.Join(t.TempDir(), "library")
	check := func(when string) {
		v := Stat(path).Version
		want, _ := v.computeDigest()
		if got, err := v.cachedDigest(); got != want || err != nil {
			t.Errorf("%s: got %q, %v, want %q", when, got, err, want)
		}
	}
	write(path, bytes.Repeat([]byte("a"), 2<<20))
	check("at first")
	check("from the cache")

	root, _ := cache.Dir()
	entry := cache.Digests.Path(root, cache.Key{}.WithFiles(path).Name())
	stored, err := os.ReadFile(entry)
	if err != nil {
		t.Fatal(err)
	}
	stored[0]++
	write(entry, stored)
	check("with a damaged entry")

	write(path, bytes.Repeat([]byte("b"), 3<<20))
	check("after a change")
}
