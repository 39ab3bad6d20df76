package cache

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// Dir returns the cache directory, which need not exist. It is in the user's cache directory or,
// for a user who has no writable one, in GOCACHE.
func Dir() (string, error) {
	dir, err := os.UserCacheDir()
	if gocache := os.Getenv("GOCACHE"); filepath.IsAbs(gocache) && os.Getenv("XDG_CACHE_HOME") == "" {
		if err != nil || os.MkdirAll(filepath.Join(dir, "dst"), 0o777) != nil {
			dir, err = gocache, nil
		}
	}
	if err != nil {
		return "", fmt.Errorf("no directory for dst's cache: %w; set XDG_CACHE_HOME", err)
	}
	return filepath.Join(dir, "dst"), nil
}

// A Kind is a subdirectory of the cache.
type Kind string

// The kinds of entries.
const (
	GOROOTs      Kind = "goroot"    // for simulation builds; they link to Tools
	Tools        Kind = "tools"     // patched compilers and linkers
	Built        Kind = "built"     // marks that a standard library was compiled
	Executables  Kind = "bin"       // copies of the dst command for dst env, and its paths for go test -tags dst
	Sources      Kind = "source"    // copies of dst's module, for dst hunt
	Revisions    Kind = "revisions" // git commits, for dst.Main
	Versions     Kind = "versions"  // wrappers of module versions, for dst.Main
	Images       Kind = "images"    // of Host.CacheDir
	Binaries     Kind = "hunted"    // test binaries, for dst hunt and go test -tags dst
	Observations Kind = "observed"  // of services, for dst hunt -requests
	Digests      Kind = "digests"   // of large installed files
)

// Path returns the path of an entry in the cache directory root.
func (k Kind) Path(root, name string) string { return filepath.Join(root, string(k), name) }

// Has reports whether path has the form of an entry of this kind, in any user's cache directory.
func (k Kind) Has(path string) bool {
	dir := filepath.Dir(path)
	return filepath.IsAbs(path) && filepath.Base(dir) == string(k) && filepath.Base(filepath.Dir(dir)) == "dst"
}

const day = 24 * time.Hour

// A policy describes the entries of one kind.
type policy struct {
	kind   Kind
	label  string        // for users; several kinds may share one
	names  string        // a regular expression; nothing else in the directory is removed
	maxAge time.Duration // since the last use
	margin time.Duration // since the last use, during which the size limit does not apply
}

// policies lists the kinds. Images need no margin, since every release locks them. Without one, a test
// binary would not last until the next hunt while other entries keep the cache above its limit.
var policies = []policy{
	{GOROOTs, "toolchains", `^go1.*-[0-9a-f]{20}$`, 30 * day, 2 * day},
	{Tools, "toolchains", `^go1.*-[0-9a-f]{20}$`, 30 * day, 2 * day},
	{Built, "toolchains", `^go1.*-[0-9a-f]{20}$`, 30 * day, 2 * day},
	{Executables, "executables", `-[0-9a-f]{20}$`, 30 * day, 2 * day},
	{Sources, "sources", `@v[0-9]`, 30 * day, 2 * day},
	{Revisions, "revisions", `^[0-9a-f]{12}-[0-9a-f]{12}$`, 30 * day, 2 * day},
	{Versions, "versions", `^[0-9a-f]{24}$`, 30 * day, 2 * day},
	{Images, "images", `^[0-9a-f]{64}$`, 7 * day, 0},
	{Binaries, "test binaries", `^[0-9a-f]{24}$`, 7 * day, 15 * time.Minute},
	{Observations, "observations", `^[0-9a-f]{24}$`, 7 * day, 15 * time.Minute},
	{Digests, "digests", `^[0-9a-f]{24}$`, 7 * day, 15 * time.Minute},
}

// These start the names of temporary entries, which a killed process leaves behind.
const (
	incompletePrefix = "incomplete-"
	removedPrefix    = "removed-"
)
