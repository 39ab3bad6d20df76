//go:build !dst

package litestream_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// TestRealServer fails if the bug shows without a simulation. S3_ENDPOINT is the URL of a server with an
// empty bucket "backups", and AWS's usual variables hold its keys.
func TestRealServer(t *testing.T) {
	endpoint := os.Getenv("S3_ENDPOINT")
	if endpoint == "" {
		t.Skip("set S3_ENDPOINT")
	}
	if dir := os.Getenv("DOOMED_DISK"); dir != "" {
		dieAfterSnapshot(t, mustOpen(t, dir, endpoint))
	}
	first := exec.CommandContext(t.Context(), "/proc/self/exe", "-test.run=TestRealServer")
	first.Env = append(os.Environ(), "DOOMED_DISK="+t.TempDir())
	if output, err := first.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}

	a := mustOpen(t, t.TempDir(), endpoint)
	insertErr := a.insert(t.Context(), 100)
	n, err := a.missing(t.Context())
	if err := errors.Join(insertErr, err, a.close()); err != nil {
		t.Fatal(err)
	}
	if n > 0 {
		t.Errorf("the backup lacks %d of the synced rows", n)
	}
}

func mustOpen(t *testing.T, dir, endpoint string) *app {
	a, err := open(filepath.Join(dir, "app.db"), endpoint)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// dieAfterSnapshot makes the calls of Litestream's monitors, and exits before the next upload to level 0.
func dieAfterSnapshot(t *testing.T, a *app) {
	ctx := t.Context()
	if err := errors.Join(a.db.SyncAndWait(ctx), a.insert(ctx, 1), a.db.Sync(ctx)); err != nil {
		t.Fatal(err)
	}
	if _, err := a.db.Snapshot(ctx); err != nil {
		t.Fatal(err)
	}
	os.Exit(0)
}
