package seam

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// fakeMake makes the tree of a set without tools.
func fakeMake(s *set, tc *Toolchain, cache string) (*Tree, error) { return s.make(tc, cache, nil) }

// checkTree compares a tree on disk with the fake set's.
func checkTree(t *testing.T, tc *Toolchain, tree *Tree) {
	t.Helper()
	want := map[string]string{
		"src/runtime/proc.go": strings.Replace(fakeFile, "\trunqput(gp)", "\tif !held(gp) {\n\t\trunqput(gp)\n\t}", 1),
		"src/runtime/asm.s":   "TEXT y(SB)\n",
		"src/runtime/held.go": "package runtime\n\nfunc held(gp *g) bool { return false }\n",
		"src/runtime/same.go": "package runtime\n",
		"src/new/new.go":      "package new\n",
		"dst-origin":          tc.GOROOT + "\n",
	}
	for name, text := range want {
		if got := read(t, filepath.Join(tree.GOROOT, name)); got != text {
			t.Errorf("%s is\n%s\nwant\n%s", name, got, text)
		}
	}
	for name, isFolder := range map[string]bool{"VERSION": false, "bin": true, "src/fmt": true} {
		target, err := os.Readlink(filepath.Join(tree.GOROOT, name))
		if err != nil || target != filepath.Join(tc.GOROOT, name) {
			t.Errorf("%s is no link to the GOROOT's, but %q, %v", name, target, err)
		}
		if fi, err := os.Stat(target); err != nil || fi.IsDir() != isFolder {
			t.Errorf("%s: %v, %v", name, fi, err)
		}
	}
}

func TestMake(t *testing.T) {
	tc := fakeToolchain(t, t.TempDir(), "go1.26.8")
	tree, err := fakeMake(fakeSet(), tc, t.TempDir())
	must(t, err)
	checkTree(t, tc, tree)

	// In an environment of dst env, the GOROOT is a tree.
	fakeGo(t, map[string]string{"GOROOT": tree.GOROOT, "GOVERSION": "go1.26.8", "GOOS": "linux", "GOARCH": "amd64"})
	found, err := Find("")
	must(t, err)
	if found.GOROOT != tc.GOROOT {
		t.Errorf("from within the tree, found %s, want %s", found.GOROOT, tc.GOROOT)
	}
}

// The go command indexes a package only if its directory has no links.
func TestLargePackagesAreCopies(t *testing.T) {
	tc, cache := fakeToolchain(t, t.TempDir(), "go1.26.8"), t.TempDir()
	for _, text := range []string{"package debug\n", "package debug // edited\n"} {
		write(t, filepath.Join(tc.GOROOT, "src/runtime/debug/stack.go"), text)
		tree, err := fakeMake(fakeSet(), tc, cache)
		must(t, err)
		entries, err := os.ReadDir(filepath.Join(tree.GOROOT, "src/runtime"))
		must(t, err)
		for _, e := range entries {
			if e.Type() == fs.ModeSymlink {
				t.Errorf("%s is a link", e.Name())
			}
		}
		if got := read(t, filepath.Join(tree.GOROOT, "src/runtime/debug/stack.go")); got != text {
			t.Errorf("the copy is %q, want %q", got, text)
		}
	}
}

// Debian keeps the sources in /usr/share, and links to them from the GOROOT in /usr/lib.
func TestMakeFromLinkedDirectories(t *testing.T) {
	tc := fakeToolchain(t, t.TempDir(), "go1.26.8")
	for _, dir := range []string{"src", "bin"} {
		must(t, os.Rename(filepath.Join(tc.GOROOT, dir), filepath.Join(tc.GOROOT, "..", dir)))
		must(t, os.Symlink(filepath.Join("..", dir), filepath.Join(tc.GOROOT, dir)))
	}
	tree, err := fakeMake(fakeSet(), tc, t.TempDir())
	must(t, err)
	checkTree(t, tc, tree)
}

// Tools are built once, and the tree leads to them.
func TestTools(t *testing.T) {
	tc := fakeToolchain(t, t.TempDir(), "go1.26.8")
	s := fakeSet()
	s.added["cmd/link/new.go"] = "package main\n"
	cache, dir := t.TempDir(), t.TempDir()
	built := 0
	tree, err := s.make(tc, cache, func(files map[string]file) (string, error) {
		built++
		if len(files) != 1 || files["src/cmd/link/new.go"].text != "package main\n" {
			t.Errorf("tools are built from %v", files)
		}
		return dir, nil
	})
	must(t, err)
	for _, tool := range toolNames {
		if target, err := os.Readlink(filepath.Join(tree.GOROOT, toolDir, tool)); err != nil || target != filepath.Join(dir, tool) {
			t.Errorf("%s is %q, %v", tool, target, err)
		}
	}
	if _, err := os.Stat(filepath.Join(tree.GOROOT, "src/cmd/link/new.go")); err == nil || built != 1 {
		t.Errorf("the tree has the source of tools, or they were built %d times", built)
	}
	for _, tool := range toolNames {
		write(t, filepath.Join(cache, "tools", keyOf(tc, map[string]file{}), tool), "a tool")
	}
	var said strings.Builder
	if _, err := tc.tools(cache, map[string]file{}, &said); err != nil || said.Len() != 0 {
		t.Errorf("tools that are there: %v, %q", err, &said)
	}
	if _, err := tc.tools(cache, map[string]file{"x": {text: "y"}}, &said); err == nil || !strings.Contains(err.Error(), "cannot build the compiler of go1.26.8") || strings.Count(said.String(), "\n") != 1 {
		t.Errorf("a GOROOT without a go command: %v, %q", err, &said)
	}
}

func TestLock(t *testing.T) {
	file := filepath.Join(t.TempDir(), "lock")
	unlock, err := lock(file, func() { t.Error("a free lock is waited for") })
	must(t, err)
	waits, got := make(chan bool), make(chan bool)
	go func() {
		unlock, err := lock(file, func() { close(waits) })
		if err == nil {
			unlock()
		}
		got <- err == nil
	}()
	<-waits
	select {
	case <-got:
		t.Error("two have the lock")
	default:
	}
	unlock()
	if !<-got {
		t.Error("the lock was not given on")
	}
}

func TestKey(t *testing.T) {
	dir := t.TempDir()
	tc := fakeToolchain(t, dir, "go1.26.8")
	key := func(s *set) string {
		t.Helper()
		o, err := fakeMake(s, tc, filepath.Join(dir, "cache"))
		if err != nil {
			t.Fatal(err)
		}
		return o.Key
	}
	base := key(fakeSet())
	if again := key(fakeSet()); again != base {
		t.Errorf("the same twice: %s and %s", base, again)
	}
	seen := map[string]string{base: "nothing"}
	differs := func(what string, s *set) {
		t.Helper()
		k := key(s)
		if other, ok := seen[k]; ok {
			t.Errorf("changing %s gives the key of changing %s", what, other)
		}
		seen[k] = what
	}

	s := fakeSet()
	s.patches[0].Edits[0].Replace = "$0 // changed"
	differs("an edit", s)
	s = fakeSet()
	s.added["runtime/held.go"] += "\n"
	differs("an added file", s)
	s = fakeSet()
	s.added["runtime/more.go"] = "package runtime\n"
	differs("the added files", s)
	s = fakeSet()
	s.patches = s.patches[:1]
	differs("the patches", s)

	proc := filepath.Join(tc.GOROOT, "src", "runtime", "proc.go")
	write(t, proc, fakeFile+"\n// changed\n")
	differs("a file of the GOROOT", fakeSet())
	write(t, proc, fakeFile)
	tc.Version = "go1.26.9"
	differs("the version", fakeSet())
	tc.Version = "go1.26.8"
	link := filepath.Join(dir, "link")
	if err := os.Symlink(tc.GOROOT, link); err != nil {
		t.Fatal(err)
	}
	tc.GOROOT = link
	differs("the place of the GOROOT", fakeSet())
}

func TestDamagedTree(t *testing.T) {
	tc := fakeToolchain(t, t.TempDir(), "go1.26.8")
	cache := t.TempDir()
	tree, err := fakeMake(fakeSet(), tc, cache)
	must(t, err)
	in := func(name string) string { return filepath.Join(tree.GOROOT, name) }
	for what, damage := range map[string]func(){
		"a file removed":   func() { must(t, os.Remove(in("src/runtime/proc.go"))) },
		"a file truncated": func() { must(t, os.Truncate(in("src/runtime/held.go"), 10)) },
		"a link removed":   func() { must(t, os.Remove(in("src/runtime/same.go"))) },
		"a folder removed": func() { must(t, os.RemoveAll(in("src/runtime"))) },
		"all removed":      func() { must(t, os.RemoveAll(in(""))) },
	} {
		damage()
		tree, err := fakeMake(fakeSet(), tc, cache)
		must(t, err)
		t.Log(what)
		checkTree(t, tc, tree)
	}
	before, err := os.Stat(in("src/runtime/proc.go"))
	must(t, err)
	_, err = fakeMake(fakeSet(), tc, cache)
	must(t, err)
	after, err := os.Stat(in("src/runtime/proc.go"))
	must(t, err)
	if !os.SameFile(before, after) {
		t.Error("a good file was written again")
	}
	must(t, os.Remove(in("VERSION")))
	write(t, in("VERSION"), "somebody's own")
	if _, err := fakeMake(fakeSet(), tc, cache); err == nil || !strings.Contains(err.Error(), "remove "+in("VERSION")) {
		t.Errorf("error is %v", err)
	}
}

// TestConcurrentMakers lets many make, and one damage, the same entry. A file
// that is there must always be whole.
func TestConcurrentMakers(t *testing.T) {
	dir := t.TempDir()
	cache := filepath.Join(dir, "cache")
	base := fakeToolchain(t, dir, "go1.26.8")
	s := fakeSet()
	s.added["runtime/large.go"] = "package runtime\n" + strings.Repeat("// large\n", 1<<15)
	first, err := fakeMake(s, base, cache)
	must(t, err)
	large := filepath.Join(first.GOROOT, "src", "runtime", "large.go")

	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			tc := *base
			for range 50 {
				if _, err := fakeMake(s, &tc, cache); err != nil {
					t.Error(err)
				}
				data, err := os.ReadFile(large)
				if err == nil && string(data) != s.added["runtime/large.go"] {
					t.Errorf("read %d bytes of a file of %d", len(data), len(s.added["runtime/large.go"]))
				}
			}
		})
	}
	wg.Go(func() {
		for range 50 {
			if err := os.Remove(large); err != nil && !errors.Is(err, fs.ErrNotExist) {
				t.Error(err)
			}
		}
	})
	wg.Wait()
	if _, err := fakeMake(s, base, cache); err != nil {
		t.Fatal(err)
	}
	if got := read(t, large); got != s.added["runtime/large.go"] {
		t.Errorf("the entry holds %d bytes, want %d", len(got), len(s.added["runtime/large.go"]))
	}
	must(t, filepath.WalkDir(cache, func(path string, d fs.DirEntry, err error) error {
		if strings.Contains(d.Name(), ".tmp-") {
			t.Errorf("left behind: %s", path)
		}
		return err
	}))
}

func TestUnwritableCache(t *testing.T) {
	tc := fakeToolchain(t, t.TempDir(), "go1.26.8")
	cache := filepath.Join(t.TempDir(), "file")
	write(t, cache, "no folder")
	if _, err := fakeMake(fakeSet(), tc, cache); err == nil || !strings.Contains(err.Error(), "XDG_CACHE_HOME") {
		t.Errorf("error %v does not tell what to do", err)
	}
}

func TestFirstBuild(t *testing.T) {
	tc := fakeToolchain(t, t.TempDir(), "go1.26.8")
	o, err := fakeMake(fakeSet(), tc, t.TempDir())
	must(t, err)
	for _, step := range []struct {
		gocache string
		race    bool
		want    bool
	}{{"/a", false, true}, {"/a", false, false}, {"/a", true, true}, {"/a", true, false}, {"/b", false, true}} {
		if got := o.FirstBuild(step.gocache, step.race); got != step.want {
			t.Errorf("%+v: got %t", step, got)
		}
	}

	// Older releases wrote a process ID into the marker. A live process with that ID means nothing.
	marks, err := filepath.Glob(filepath.Join(o.cache, "built", "*", "*-race=true"))
	if err != nil || len(marks) != 1 {
		t.Fatalf("markers: %q, %v", marks, err)
	}
	must(t, os.Remove(marks[0]))
	must(t, os.WriteFile(marks[0], []byte(strconv.Itoa(os.Getppid())+"\n"), 0o600))
	if o.FirstBuild("/a", true) {
		t.Error("a later build is reported as the first")
	}
}

func TestDiff(t *testing.T) {
	patch, err := exec.LookPath("patch")
	if err != nil {
		t.Skip("needs the patch command")
	}
	dir := t.TempDir()
	tc := fakeToolchain(t, dir, "go1.26.8")
	var diff bytes.Buffer
	must(t, fakeSet().diff(&diff, tc))
	for _, want := range []string{"--- a/src/runtime/proc.go\n+++ b/src/runtime/proc.go\n@@ ", "--- /dev/null\n+++ b/src/runtime/held.go\n@@ -0,0 +1,3 @@\n"} {
		if !strings.Contains(diff.String(), want) {
			t.Errorf("diff has no %q:\n%s", want, &diff)
		}
	}
	cmd := exec.Command(patch, "-p1")
	cmd.Dir = tc.GOROOT
	cmd.Stdin = &diff
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if got := read(t, filepath.Join(tc.GOROOT, "src/runtime/proc.go")); !strings.Contains(got, "if !held(gp) {") {
		t.Errorf("patched to\n%s", got)
	}
	if got := read(t, filepath.Join(tc.GOROOT, "src/runtime/held.go")); got != fakeSet().added["runtime/held.go"] {
		t.Errorf("added\n%s", got)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A distribution may link to files of a package that is not installed.
func TestMakeWithDanglingLink(t *testing.T) {
	tc := fakeToolchain(t, t.TempDir(), "go1.26.8")
	must(t, os.Symlink("missing", filepath.Join(tc.GOROOT, "src/runtime/race.syso")))
	tree, err := fakeMake(fakeSet(), tc, t.TempDir())
	must(t, err)
	checkTree(t, tc, tree)
}
