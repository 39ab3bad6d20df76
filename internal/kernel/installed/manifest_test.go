package installed

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// put creates files below dir. A content that starts with "->" is the target of a link.
func put(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, content := range files {
		path := filepath.Join(dir, name)
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.RemoveAll(path))
		if target, isLink := strings.CutPrefix(content, "->"); isLink {
			err = errors.Join(err, os.Symlink(target, path))
		} else {
			err = errors.Join(err, os.WriteFile(path, []byte(content), 0o755))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// newInstallation returns the directory of a program, with a library, data and time zones.
func newInstallation(t *testing.T) string {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	put(t, dir, map[string]string{
		"bin/server": "\x7fELF server", "lib/libz.so.1": "->libz.so.1.2", "lib/libz.so.1.2": "\x7fELF z",
		"share/words": "a b", "share/size": "123", "share/unused": "", "plugins/a": "",
		"share/zoneinfo/UTC": "->Etc/UTC", "share/zoneinfo/Etc/UTC": "TZif2", "share/zoneinfo/zone.tab": "",
	})
	return dir
}

// observe uses an installation as a server would, and returns the manifest and the zones' names.
func observe(t *testing.T, dir string) (m Manifest, zones []string) {
	disk := simfs.New(sched.New(1), "a")
	if _, err := (&View{disk, &m}).Mount(dir + "/bin/server"); err != nil {
		t.Fatal(err)
	}
	lookup := func(name string) *simfs.Inode {
		n, _ := disk.Lookup(disk.Root(), dir+"/"+name, true) // some are absent
		return n
	}
	for _, name := range []string{"bin/server", "lib/libz.so.1", "share/words"} {
		if n := lookup(name); n != nil {
			_, _ = n.External().ReadAt(make([]byte, 1), 0)
		}
	}
	lookup("share/size")
	lookup("share/optional")
	lookup("plugins").Names()
	return m, lookup("share/zoneinfo").Names()
}

func TestChanged(t *testing.T) {
	for _, tt := range []struct {
		name          string
		files         map[string]string
		remove, chmod string
		want          string
	}{
		{name: "nothing"},
		{name: "unused files", files: map[string]string{"share/unused": "new", "share/other": "", "lib/libother.so": ""}},
		{name: "no zones", files: map[string]string{"share/zoneinfo/README": "text", "share/zoneinfo/right/UTC": "TZif2", "share/zoneinfo/Lost": "->none"}},
		{name: "library", files: map[string]string{"lib/libz.so.1": "->libz.so.1.3", "lib/libz.so.1.3": "\x7fELF new"}, want: "libz.so.1.2"},
		{name: "data", files: map[string]string{"share/words": "a c d"}, want: "DIR/share/words"},
		{name: "link", files: map[string]string{"share/words": "->copy", "share/copy": "a b"}, want: "DIR/share/words"},
		{name: "mode", chmod: "share/words", want: "DIR/share/words"},
		{name: "removed", remove: "share/words", want: "DIR/share/words"},
		{name: "size", files: map[string]string{"share/size": "1234"}, want: "DIR/share/size"},
		{name: "added", files: map[string]string{"share/optional": ""}, want: "DIR/share/optional (absent then)"},
		{name: "listing", files: map[string]string{"plugins/b": ""}, want: "the directory DIR/plugins"},
		{name: "zone", files: map[string]string{"share/zoneinfo/CET": "TZif2"}, want: "the directory DIR/share/zoneinfo"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := newInstallation(t)
			before, zones := observe(t, dir)
			if want := []string{"Etc", "UTC"}; !slices.Equal(zones, want) {
				t.Errorf("the zones are %q, want %q", zones, want)
			}
			saved := before.Essential()
			if put(t, dir, tt.files); tt.remove != "" {
				if err := os.Remove(filepath.Join(dir, tt.remove)); err != nil {
					t.Fatal(err)
				}
			}
			if err := os.Chmod(filepath.Join(dir, tt.chmod), map[bool]os.FileMode{true: 0o700, false: 0o600}[tt.chmod == ""]); err != nil {
				t.Fatal(err)
			}
			after, _ := observe(t, dir)
			if got := strings.ReplaceAll(strings.Join(saved.Changed(after), ", "), dir, "DIR"); got != tt.want {
				t.Errorf("changed: %q, want %q", got, tt.want)
			}
			if same := before.Digest() == after.Digest(); same != (tt.want == "") {
				t.Errorf("the digests are equal: %v\n%v\n%v", same, before, after)
			}
		})
	}
}

func TestMovedInstallation(t *testing.T) {
	first, _ := observe(t, newInstallation(t))
	second, _ := observe(t, newInstallation(t))
	if got, want := first.Essential().Changed(second), []string{"the path of server"}; !slices.Equal(got, want) {
		t.Errorf("changed: %q, want %q", got, want)
	}
}

// Disk faults are keyed by inode numbers.
func TestSystemDirectoriesKeepInodeNumbers(t *testing.T) {
	dir := newInstallation(t)
	defer func(dirs []string) { systemDirs = dirs }(systemDirs)
	numbers := map[uint64][]string{}
	for _, name := range []string{"absent", "plugins", "lib/libz.so.1"} {
		disk := simfs.New(sched.New(1), "a")
		systemDirs = []string{filepath.Join(t.TempDir(), "sbin")}
		if name != "absent" {
			if err := os.Rename(filepath.Join(dir, name), systemDirs[0]); err != nil {
				t.Fatal(err)
			}
		}
		(&View{disk, new(Manifest)}).mountSystem()
		if errno := disk.Mkdir(disk.Root(), "/data", 0o755); errno != 0 {
			t.Fatal(errno)
		}
		n, _ := disk.Lookup(disk.Root(), "/data", true)
		numbers[n.Number()] = append(numbers[n.Number()], name)
	}
	if len(numbers) != 1 {
		t.Errorf("the next inode's number depends on the machine: %v", numbers)
	}
}
