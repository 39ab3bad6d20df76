package seam

import (
	"os"
	"path/filepath"
	"strconv"

	"github.com/dstkit/dst/internal/base/cache"
)

// A Mark is a fact that the cache records.
type Mark struct{ entry, fact string }

// Mark returns the mark of a fact about the tree.
func (tree *Tree) Mark(fact string) Mark { return Mark{cache.Built.Path(tree.cache, tree.Key), fact} }

// Mark returns the mark of a fact about the toolchain. Reading it needs no build.
func (t *Toolchain) Mark(cacheDir, fact string) Mark {
	return Mark{cache.Built.Path(cacheDir, keyOf(t, nil)), fact}
}

// Set records the fact, and reports whether it is new. In a read-only cache, it is always new.
func (m Mark) Set() bool {
	return cache.Use(m.entry) != nil || !os.IsExist(os.Mkdir(m.path(), 0o750))
}

// IsSet reports whether the fact is recorded.
func (m Mark) IsSet() bool {
	_, err := os.Stat(m.path())
	return err == nil
}

// Clear removes the fact.
func (m Mark) Clear() error { return os.RemoveAll(m.path()) }

func (m Mark) path() string { return filepath.Join(m.entry, m.fact) }

// FirstBuild reports whether this is the first build with this tree, build cache and race setting,
// and so has to compile the standard library. Of concurrent builds, exactly one is the first.
func (tree *Tree) FirstBuild(gocache string, race bool) bool {
	return tree.Mark(digest(gocache)[:16] + "-race=" + strconv.FormatBool(race)).Set()
}
