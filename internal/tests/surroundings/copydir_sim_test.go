//go:build dst

package surroundings

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// configDir returns a real directory whose modes are those of a checkout with the given umask.
func configDir(t *testing.T, umask fs.FileMode) string {
	dir := t.TempDir()
	check(os.MkdirAll(dir+"/conf.d/empty", 0o777&^umask))
	check(os.WriteFile(dir+"/conf.d/.app", []byte("port=80"), 0o666&^umask))
	check(os.WriteFile(dir+"/hook", []byte("#!"), 0o777&^umask))
	check(os.Symlink("conf.d/.app", dir+"/link"))
	return dir
}

// listTree describes the files below a directory of the calling host.
func listTree(dir string) (list string) {
	check(filepath.Walk(dir, func(name string, info fs.FileInfo, err error) error {
		check(err)
		list += fmt.Sprintf("\n%v %s", info.Mode(), name)
		if !info.IsDir() {
			list += " " + string(must(os.ReadFile(name)))
		}
		return nil
	}))
	return list
}

func TestCopyDir(t *testing.T) {
	const want = `
drwxr-xr-x /etc/app
drwxr-xr-x /etc/app/conf.d
-rw-r--r-- /etc/app/conf.d/.app port=80
drwxr-xr-x /etc/app/conf.d/empty
-rwxr-xr-x /etc/app/hook #!
-rw-r--r-- /etc/app/link port=80`
	verify := func() error {
		if got := listTree("/etc/app"); got != want {
			return fmt.Errorf("found %s\nwant %s", got, want)
		}
		return nil
	}
	for _, umask := range []fs.FileMode{0o022, 0o077} {
		dir := configDir(t, umask)
		dst.Run(t, func(w *dst.World) {
			w.Host("at-boot", verify).CopyDir(dir, "/etc/app")
			h := w.Host("power-loss")
			w.Host("operator").Do(func() { h.CopyDir(dir, "etc/app/") })
			h.PowerLoss()
			h.Boot(verify)
			time.Sleep(time.Second)
		}, dst.Seeds(20), dst.Twice())
	}
}

func TestCopyDirFailures(t *testing.T) {
	good, cycle, pipe, huge := configDir(t, 0), t.TempDir(), t.TempDir(), configDir(t, 0)
	check(os.Symlink(".", cycle+"/self"))
	check(syscall.Mkfifo(pipe+"/pipe", 0o600))
	check(os.Truncate(huge+"/hook", 1<<30))
	for _, c := range []struct{ from, to, want string }{
		{"missing", "/x", "no such file"},
		{good + "/hook", "/x", "for a single file"},
		{good, "/etc/hosts", "not a directory"},
		{cycle, "/x", "contains it"},
		{pipe, "/x", "expected a regular file"},
		{huge, "/x", "exceeds the disk limit"},
	} {
		failsWith(t, c.want, `copydir_sim_test.go:\d+: CopyDir.*`+c.want, func(w *dst.World) { w.Host("a").CopyDir(c.from, c.to) })
	}
}
