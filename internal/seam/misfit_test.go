package seam

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestTryListsEveryMisfit(t *testing.T) {
	root := fakeToolchain(t, t.TempDir(), "go1.99rc1").GOROOT
	write(t, filepath.Join(root, "src", "new", "new.go"), "package new\n")
	s := fakeSet()
	s.patches = append(s.patches,
		Patch{File: "runtime/proc.go", Edits: []Edit{
			{In: "func gone(", Find: "x"},
			{Find: "runqput("},
			{Find: "held(gp)", Replace: "$0"}, // fits the result of an earlier edit
		}},
		Patch{File: "runtime/gone.go", Edits: []Edit{{Find: "y"}}})
	got, err := s.try(root)
	must(t, err)
	want := &Fit{Version: "go1.99rc1", Anchors: 6, Occupied: []string{"new/new.go"}, Misfits: []AnchorError{
		{File: "runtime/proc.go", In: "func gone(", Anchor: "x", Want: 1, Got: -1},
		{File: "runtime/proc.go", Anchor: "runqput(", Want: 1, Got: 2},
		{File: "runtime/gone.go", Anchor: "y", Want: 1, Got: 0},
	}}
	got.Patched = nil
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if _, err := TryPatches("1.99", root); err == nil {
		t.Error("the patches of an unsupported release were tried")
	}
	if _, err := s.try(t.TempDir()); err == nil {
		t.Error("an empty directory counts as a GOROOT")
	}
}
