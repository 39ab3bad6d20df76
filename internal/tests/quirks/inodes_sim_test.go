//go:build dst

package quirks

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

const (
	outer = "/srv"
	inner = "/srv/release"
	tool  = "/srv/release/tool"
)

// A holder uses something in the directory inner, until release is called.
type holder struct {
	name  string
	keeps []string // the paths whose numbers Linux does not reuse meanwhile
	hold  func() (release func())
}

func closing(f *os.File) func() { return func() { check(f.Close()) } }

func running(cmd *exec.Cmd) func() {
	check(cmd.Start())
	return func() { check(cmd.Wait()) }
}

var holders = []holder{
	{name: "working directory", keeps: []string{outer, inner}, hold: func() func() {
		check(os.Chdir(inner))
		return func() { check(os.Chdir("/")) }
	}},
	{name: "working directory of a child", keeps: []string{outer, inner}, hold: func() func() {
		cmd := exec.Command("/bin/nap")
		cmd.Dir = inner
		return running(cmd)
	}},
	{name: "executable", keeps: []string{outer, inner, tool}, hold: func() func() { return running(exec.Command(tool)) }},
	{name: "open directory", keeps: []string{outer, inner}, hold: func() func() { return closing(must(os.Open(inner))) }},
	{name: "open file", keeps: []string{outer, inner, tool}, hold: func() func() { return closing(must(os.Open(tool))) }},
	{name: "file without a name", keeps: []string{outer, inner}, hold: func() func() {
		const tmpfile = 0x400000 | syscall.O_DIRECTORY
		return closing(must(os.OpenFile(inner, tmpfile|os.O_RDWR, 0o600)))
	}},
}

// reused creates files, and returns the paths of old whose inode numbers they get.
func reused(prefix string, old map[string]os.FileInfo) (paths []string) {
	for i := range 8 {
		created := write(fmt.Sprint("/tmp/", prefix, i), "")
		for path, info := range old {
			if os.SameFile(info, created) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}

func statAll(paths ...string) map[string]os.FileInfo {
	infos := map[string]os.FileInfo{}
	for _, path := range paths {
		infos[path] = must(os.Stat(path))
	}
	return infos
}

func TestInodeInUseKeepsItsNumber(t *testing.T) {
	nap := func() int {
		time.Sleep(time.Second)
		return 0
	}
	for _, h := range holders {
		t.Run(h.name, func(t *testing.T) {
			freed := false
			dst.Run(t, func(w *dst.World) {
				w.Program("/bin/nap", nap)
				w.Program(tool, nap)
				w.Host("a").Do(func() {
					kept := statAll(h.keeps...)
					release := h.hold()
					check(os.RemoveAll(outer))
					if paths := reused("early", kept); paths != nil {
						w.Failf("new files have the numbers of %v", paths)
					}
					release()
					freed = freed || len(reused("late", kept)) == len(kept)
				})
			}, dst.Seeds(10))
			if !freed {
				t.Error("no seed reused the numbers after the use had ended")
			}
		})
	}
}

func TestBoundSocketKeepsItsNumber(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			const socket = inner + "/socket"
			check(os.MkdirAll(inner, 0o700))
			must(net.Listen("unix", socket))
			kept := statAll(outer, inner, socket)
			check(os.RemoveAll(outer))
			if paths := reused("new", kept); paths != nil {
				w.Failf("new files have the numbers of %v", paths)
			}
		})
	}, dst.Seeds(10))
}
