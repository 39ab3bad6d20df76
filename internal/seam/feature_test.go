package seam

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOptionalFeature(t *testing.T) {
	for name, tt := range map[string]struct {
		last Patch
		fits bool
	}{
		"fits":      {Patch{File: "runtime/same.go", Edits: []Edit{{Find: "runtime", Replace: "$0 // fast"}}}, true},
		"no anchor": {Patch{File: "runtime/same.go", Edits: []Edit{{Find: "gone"}}}, false},
		"no file":   {Patch{File: "runtime/gone.go", Edits: []Edit{{Find: "runtime"}}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			stderr := captureNotices(t)
			s := fakeSet()
			s.added["runtime/fast.go"] = "package runtime\n"
			first := Patch{File: "runtime/proc.go", Edits: []Edit{{Find: "runqput(nil)", Replace: "fast()"}}}
			s.patches = append(s.patches, feature{"runs are slow", []string{"runtime/fast.go"}}.of(first, tt.last)...)
			tree, err := fakeMake(s, fakeToolchain(t, t.TempDir(), "go1.26.8"), t.TempDir())
			must(t, err)

			proc := read(t, filepath.Join(tree.GOROOT, "src/runtime/proc.go"))
			if !strings.Contains(proc, "held(gp)") || strings.Contains(proc, "fast()") != tt.fits {
				t.Errorf("proc.go is\n%s", proc)
			}
			if _, err := os.Stat(filepath.Join(tree.GOROOT, "src/runtime/fast.go")); (err == nil) != tt.fits {
				t.Errorf("the feature's file: %v", err)
			}
			notice := "does not fit src/" + tt.last.File + " of go1.26.8, so runs are slow"
			if got := read(t, stderr); strings.Contains(got, notice) == tt.fits {
				t.Errorf("the notices are %q", got)
			}
		})
	}
}

// captureNotices redirects standard error to a file, and returns its name.
func captureNotices(t *testing.T) string {
	f, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	must(t, err)
	saved := os.Stderr
	os.Stderr = f
	notified.Clear()
	t.Cleanup(func() {
		os.Stderr = saved
		must(t, f.Close())
	})
	return f.Name()
}

func TestFeaturesNameAddedFiles(t *testing.T) {
	s, err := setFor(Newest())
	must(t, err)
	for _, p := range s.patches {
		if p.optional == nil {
			continue
		}
		for _, file := range p.optional.files {
			if s.added[file] == "" {
				t.Errorf("the feature in %s names %s, which is not added", p.File, file)
			}
		}
	}
}
