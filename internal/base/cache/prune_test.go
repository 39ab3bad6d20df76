//go:build linux

package cache

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A fixture is a cache in a temporary directory.
type fixture struct {
	*testing.T
	root  string
	paths []string // of the entries added
}

func newFixture(t *testing.T) *fixture {
	home := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", home)
	t.Setenv(LimitVariable, "")
	return &fixture{T: t, root: filepath.Join(home, "dst")}
}

const megabyte = 1 << 20

// add writes an entry of a megabyte as released versions do, last used some days ago.
func (f *fixture) add(kind Kind, days int) string {
	format := map[Kind]string{
		GOROOTs: "go1.26.8-%020x", Tools: "go1.26.8-%020x", Built: "go1.26.8-%020x", Executables: "dst-%020x",
		Sources: "dst@v0.%d.0", Revisions: "0123456789ab-%012x", Versions: "%024x", Images: "%064x", Binaries: "%024x",
		Observations: "%024x",
		Digests:      "%024x",
	}[kind]
	return f.addNamed(kind, fmt.Sprintf(format, len(f.paths)), days)
}

func (f *fixture) addNamed(kind Kind, name string, days int) string {
	path := kind.Path(f.root, name)
	file := filepath.Join(path, "file")
	if kind == Images || kind == Binaries {
		file = path
	}
	must(f.T, errors.Join(os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, nil, 0o666), os.Truncate(file, megabyte)))
	f.age(path, days)
	f.paths = append(f.paths, path)
	return path
}

func (f *fixture) age(path string, days int) {
	must(f.T, os.Chtimes(path, time.Time{}, now().Add(-time.Duration(days)*day-time.Minute)))
}

// link makes a GOROOT refer to tools.
func (f *fixture) link(goroot, tools string, days int) {
	dir := filepath.Join(goroot, "pkg", "tool", "linux_amd64")
	must(f.T, errors.Join(os.MkdirAll(dir, 0o777), os.Symlink(filepath.Join(tools, "compile"), filepath.Join(dir, "compile"))))
	f.age(goroot, days)
}

// expect checks that only the given entries remain.
func (f *fixture) expect(want ...string) {
	f.Helper()
	got, _ := filepath.Glob(filepath.Join(f.root, "*", "*")) // the pattern is valid
	if slices.Sort(want); !slices.Equal(got, want) {
		f.Errorf("remaining:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestPruneByAge(t *testing.T) {
	f := newFixture(t)
	for _, p := range policies {
		f.add(p.kind, 31)
	}
	f.add(Images, 8)
	f.addNamed(Revisions, "incomplete-12-345", 2)
	f.addNamed(Versions, "removed-12-345", 0)
	want := []string{f.add(Revisions, 29), f.add(Images, 6), f.addNamed(Revisions, "incomplete-13-345", 0), f.addNamed(Tools, "unknown", 99)}
	must(t, Trim())
	f.expect(want...)
}

func TestPruneBySize(t *testing.T) {
	f := newFixture(t)
	f.add(Revisions, 5)
	f.add(Images, 4)
	older, recent, image := f.add(Versions, 3), f.add(GOROOTs, 1), f.add(Images, 0)
	t.Setenv(LimitVariable, "3500KiB")
	must(t, Trim())
	f.expect(older, recent, image)

	t.Setenv(LimitVariable, "1KiB")
	must(t, Trim())
	f.expect(recent) // an earlier release may be using it
}

func TestTrimIsRare(t *testing.T) {
	f := newFixture(t)
	kept := f.add(Revisions, 0)
	must(t, Trim())
	old := f.add(Revisions, 31)
	must(t, Trim())
	f.expect(kept, old)

	f.age(filepath.Join(f.root, stampFile), 1)
	t.Setenv(LimitVariable, "off")
	must(t, Trim())
	f.expect(kept, old)
	t.Setenv(LimitVariable, "")
	must(t, Trim())
	f.expect(kept)

	f.add(Revisions, 31)
	image, err := Open(Images, strings.Repeat("a", 64))
	must(t, err)
	must(t, errors.Join(image.Replace(func(io.Writer) error { return nil }), Trim(), image.Close()))
	f.expect(kept, image.Name())
}

func TestPruneKeepsWhatIsUsed(t *testing.T) {
	f := newFixture(t)
	f.add(Tools, 0)
	goroot, tools, reserved, read := f.add(GOROOTs, 0), f.add(Tools, 40), f.add(Executables, 40), f.add(Sources, 40)
	f.link(goroot, tools, 0)
	must(t, Use(goroot))
	image, err := Open(Images, filepath.Base(f.add(Images, 40)))
	must(t, err)
	later := now().Add(10 * day)
	must(t, os.Chtimes(reserved, time.Time{}, now().Add(reservation)))
	must(t, os.Chtimes(filepath.Join(read, "file"), later, time.Time{}))

	prune(f.root, 1, later)
	f.expect(goroot, tools, reserved, read, image.Name())
	must(t, image.Close())
	prune(f.root, 1, later.Add(99*day))
	f.expect(goroot, tools)
}

func TestUseAfterScanKeepsEntry(t *testing.T) {
	f := newFixture(t)
	path := f.add(Revisions, 40)
	entries := scan(f.root)
	f.age(path, 0)
	if err := entries[0].remove(); err != errInUse {
		t.Errorf("remove: %v, want %v", err, errInUse)
	}
}

func TestCleanFollowsNoLinks(t *testing.T) {
	f, outside := newFixture(t), newFixture(t)
	victim := outside.add(Revisions, 99)
	t.Setenv("XDG_CACHE_HOME", filepath.Dir(f.root))
	goroot := f.add(GOROOTs, 0)
	entryLink := GOROOTs.Path(f.root, "go1.26.8-"+strings.Repeat("f", 20))
	must(t, errors.Join(os.Mkdir(goroot+"/src", 0o777), os.Symlink(victim, goroot+"/src/fmt"), os.Chmod(goroot+"/src", 0o500), os.Chmod(goroot, 0o500),
		os.Symlink(victim, entryLink), os.Symlink(filepath.Dir(victim), filepath.Join(f.root, string(Revisions))), os.Chmod(victim, 0o755)))
	c, err := Clean(false)
	must(t, err)
	if got := c.Freed.String(); got != "1MiB (toolchains 1MiB)" {
		t.Errorf("freed %s", got)
	}
	f.expect(entryLink, Revisions.Path(f.root, filepath.Base(victim)))
	info, err := os.Stat(victim)
	if _, missing := os.Stat(victim + "/file"); err != nil || missing != nil || info.Mode().Perm() != 0o755 {
		t.Errorf("the target of the links has changed: %v, %v, %v", info, err, missing)
	}
}

func TestFillBesideClean(t *testing.T) {
	newFixture(t)
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			for i := range 30 {
				dir, err := Fill(Versions, fmt.Sprintf("%024x", i), func(dir string) error { return os.WriteFile(dir+"/file", nil, 0o666) })
				if _, missing := os.Stat(dir + "/file"); err != nil || missing != nil {
					t.Errorf("Fill: %v, %v", err, missing)
				}
			}
		})
		wg.Go(func() {
			for range 30 {
				if _, err := Clean(true); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
}

func TestLimit(t *testing.T) {
	for value, want := range map[string]Size{"": 4 << 30, "off": Off, " 500MiB\r": 500 << 20, "1TiB": 1 << 40,
		"500": 0, "0GiB": 0, "-1GiB": 0, "1.5GiB": 0, "5GB": 0, "GiB": 0, "99999999TiB": 0} {
		t.Setenv(LimitVariable, value)
		if got, err := Limit(); got != want || (err != nil) != (want == 0) {
			t.Errorf("%s=%q: got %d, %v; want %d", LimitVariable, value, got, err, want)
		}
	}
}

func TestBinariesGoFirst(t *testing.T) {
	f := newFixture(t)
	image, _, newer := f.add(Images, 5), f.add(Binaries, 1), f.add(Binaries, 0)
	prune(f.root, 2*megabyte, now())
	f.expect(image, newer)
}

func TestFreshBinaryOutlastsFullCache(t *testing.T) {
	f := newFixture(t)
	fresh := f.add(Binaries, 0)
	prune(f.root, 1, now())
	f.expect(fresh)
}
