//go:build dst

// Package ownfaults tests custom faults, lost disks, zones and the S3 host.
package ownfaults

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func TestChild(t *testing.T) { child.Main(t) }

// A version is a state of a program's source.
type version struct {
	fixed  bool
	edited bool // in a way that has nothing to do with its bug
}

// Each subject has a planted bug that needs one kind of fault.
var subjects = []struct {
	name    string
	body    func(*dst.World, version)
	failure string
	report  []string
	step    string // in the saved failure
	avoid   string
}{
	{
		"revoked", revokedKey, "the app has a key",
		[]string{`It fails because the fault "revoked key" hit vault`, `.Inject("revoked key")`, "(fails under seed"},
		`as "revoked key"`, "custom revoked key",
	},
	{
		"overload", overloadedAPI, "was not charged",
		[]string{`It fails because the fault "overload" hit "POST /charge/`, `InRequest("POST /charge/*")`, "(fails under seed"},
		`handles "POST /charge/*"`, "custom overload",
	},
	{
		"backup", backup, "is lost",
		[]string{"It fails because app lost its disk", ".LoseDisk().For(", "its last successful uploads before that"},
		`do lose-disk on app`, "lost-disk",
	},
	{
		"zones", threeZones, "cannot be read",
		[]string{"zone "},
		`as "zone `, "",
	},
	{
		"lease", lease, "two holders",
		[]string{`It fails because the fault "s3 `, `.Inject("s3 `},
		`as "s3 `, "custom",
	},
}

func init() {
	for _, s := range subjects {
		child.Tests[s.name] = func(t *testing.T) {
			v := version{fixed: os.Getenv("FIXED") != "", edited: os.Getenv("EDITED") != ""}
			dst.Run(t, func(w *dst.World) { s.body(w, v) }, dst.Seeds(60))
		}
	}
}

func TestTwins(t *testing.T) {
	for _, s := range subjects {
		t.Run(s.name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { s.body(w, version{fixed: true}) }, dst.Seeds(8))
		})
	}
}

func TestBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	for _, s := range subjects {
		t.Run(s.name, func(t *testing.T) {
			dir := t.TempDir()
			child.RunIn(t, dir, s.name, []string{"DST_SHRINK=1m"}, "-test.failfast").Has(t, s.failure).Says(t, s.report...)
			files, _ := filepath.Glob(filepath.Join(dir, "testdata/dst/TestChild/*"))
			if len(files) == 0 {
				t.Fatal("no failure was saved")
			}
			saved := child.ReadFile(t, files[0])
			faults := strings.Count(saved, " do ") + strings.Count(saved, "keep fault")
			if !strings.Contains(saved, s.step) || faults > 2 {
				t.Errorf("want a step with %s and at most one other fault, found:\n%s", s.step, saved)
			}
			child.RunIn(t, dir, s.name, []string{"EDITED=1"}, "-dst.seeds=kept").Has(t, s.failure).HasNot(t, "out of date")
			child.RunIn(t, dir, s.name, []string{"FIXED=1"}, "-dst.seeds=kept").Passes(t)
			child.RunIn(t, t.TempDir(), s.name, []string{"FIXED=1"}, "-dst.seeds=5", "-dst.check").Passes(t)
			if s.avoid != "" {
				child.RunIn(t, t.TempDir(), s.name, nil, "-dst.seeds=16", "-dst.avoid="+s.avoid).Passes(t)
			}
		})
	}
}
