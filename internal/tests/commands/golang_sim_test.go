//go:build dst && amd64

package commands_test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

func TestGoExecutable(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles a program")
	}
	for _, variant := range []struct {
		name, cgo, mode, link string
		slow                  bool
	}{
		{"stripped", "0", "exe", "-s", false},
		{"pie", "0", "pie", "", true},
		{"cgo", "1", "exe", "-s -linkmode=external", true},
		{"cgo-pie", "1", "pie", "-s -linkmode=external", true},
	} {
		t.Run(variant.name, func(t *testing.T) {
			if variant.slow {
				needSlow(t)
			}
			t.Setenv("CGO_ENABLED", variant.cgo)
			t.Setenv("GOAMD64", "v1")
			testGoExecutable(t, build(t, "go", "build", "-C", "testdata/gosample", "-buildmode="+variant.mode, "-ldflags="+variant.link, "-o"))
		})
	}
}

func testGoExecutable(t *testing.T, program string) {
	dst.Run(t, func(w *dst.World) {
		w.HTTPS("example.com", http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) { fmt.Fprint(rw, "hello") }))
		h := w.Host("a").Env("P=" + program)
		if _, err := run(h, program, "machine"); err != nil { // which makes it visible to the shell
			w.Fatalf("%v", err)
		}
		for _, c := range []struct{ script, want string }{
			{"$P get https://example.com/", "hello, runtime error: invalid memory address"},
			{"nproc; exec $P machine", "4\ncores=1 procs=1 avx=0\n"},
			{"GOMAXPROCS=2 $P machine", "cores=1 procs=2 avx=0\n"},
			{"$P child", "<nil> cores=1 procs=1 avx=0\n"},
			{"$P busy", "done\n"},
		} {
			if got := shell(w, h, c.script); !strings.HasPrefix(got, c.want) {
				w.Failf("%s: got %q, want %q", c.script, got, c.want)
			}
		}
		if w.Seed() == 1 && !strings.HasPrefix(shell(w, h, "cp $P /tmp/copy; /tmp/copy machine"), "cores=1 ") {
			w.Failf("a copy on the disk has several cores")
		}
	}, dst.Seeds(3))
	if os.Getenv("SLOW") != "" && strings.HasSuffix(t.Name(), "stripped") {
		t.Run("spin", func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				w.Host("a", dst.Command(program, "spin")).Env("GOMAXPROCS=2")
				time.Sleep(time.Second)
			}, dst.Seeds(1), dst.ExpectFailure("set GOMAXPROCS=1"))
		})
	}
}
