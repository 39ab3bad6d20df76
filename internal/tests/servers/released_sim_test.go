//go:build dst

package servers_test

import (
	"os"
	"testing"

	"github.com/dstkit/dst/internal/tests/child"
)

func TestReleasedFailureWithRealFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("boots a server many times")
	}
	sibling(t, "postgres", "")
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/v9")); err != nil {
		t.Fatal(err)
	}
	child.RunIn(t, dir, "missing rollback", nil, "-dst.seeds=kept").
		Has(t, "--- FAIL: TestChild/kept=1", "BEGIN failed with 25P02").HasNot(t, "out of date")
}
