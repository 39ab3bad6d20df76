//go:build dst

package commands_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func TestChild(t *testing.T) { child.Main(t) }

func init() {
	child.Tests["cached notice"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").CacheDir("/var/lib", "", func(w *dst.World, _ *dst.Host) {
				loader := w.Host("loader")
				nothing := dst.Op{Name: "nothing", Do: func(context.Context, dst.Call) error { return nil }}
				loader.Clients(dst.Workload{Checks: dst.NoLeaks, Until: time.Second}, nothing).Wait()
				for range 10 {
					loader.Do(func() { go time.Sleep(time.Hour) })
				}
			})
		}, dst.Seeds(1))
	}
	child.Tests["cache"] = func(t *testing.T) {
		key, program, nested := os.Getenv("KEY"), os.Getenv("PROGRAM"), os.Getenv("NESTED") != ""
		dst.Run(t, func(w *dst.World) {
			build := func(w *dst.World, h *dst.Host) {
				fmt.Println("building")
				h.Do(func() {
					if err := os.MkdirAll("/data/sub", 0o700); err != nil || os.WriteFile("/data/sub/f", []byte(key), 0o600) != nil || os.Symlink("sub/f", "/data/link") != nil {
						w.Fatalf("cannot create the files")
					}
					if program != "" && dst.Command(program, "handler_flags")() != nil {
						w.Fatalf("the program failed")
					}
				})
			}
			h := w.Host("a").CacheDir("/data", key, build)
			if nested { // its build finds the inner directory in memory
				h.CacheDir("/outer", "", func(w *dst.World, h *dst.Host) {
					fmt.Println("building")
					if err := h.CacheDir("/data", key, build).Disk().MkdirAll("/outer"); err != nil {
						w.Fatalf("%v", err)
					}
				})
			}
			h.PowerLoss()
			content, err := h.Disk().ReadFile("/data/link")
			if info, _ := h.Disk().Stat("/data/sub/f"); err != nil || string(content) != key || info.Mode() != 0o600 {
				w.Fatalf("found %q, %v, %v", content, info, err)
			}
			// The next seed must not see this.
			h.Boot(nil).Do(func() {
				if f, err := os.OpenFile("/data/sub/f", os.O_WRONLY, 0); err != nil {
					w.Fatalf("%v", err)
				} else if _, err := f.WriteString("X"); err != nil {
					w.Fatalf("%v", err)
				}
			})
		}, dst.Seeds(3))
	}
}

// cacheRunner returns a function that runs the child "cache" and checks how often it has built.
func cacheRunner(t *testing.T, cache string) func(builds int, env ...string) (fingerprints string) {
	return func(builds int, env ...string) string {
		t.Helper()
		out := child.RunEnv(t, "cache", append([]string{"XDG_CACHE_HOME=" + cache, "KEY=one"}, env...), "-dst.v", "-dst.workers=0").Passes(t).Out
		if n := strings.Count(out, "building"); n != builds {
			t.Errorf("with %v: %d builds, want %d", env, n, builds)
		}
		return strings.Join(regexp.MustCompile(`fingerprint=\S+`).FindAllString(out, -1), " ")
	}
}

func TestCacheDir(t *testing.T) {
	cache := t.TempDir()
	run := cacheRunner(t, cache)
	cold, warm := run(1), run(0)
	files, _ := filepath.Glob(cache + "/dst/images/*") // the pattern is valid
	if cold == "" || cold != warm || len(files) != 1 {
		t.Fatalf("cold %s, warm %s, files %v", cold, warm, files)
	}
	whole := child.ReadFile(t, files[0])
	for _, damaged := range []string{"", whole[:len(whole)-1], whole[:len(whole)-1] + "?", strings.Replace(whole, `"Simulator":"`, `"Simulator":"0`, 1)} {
		if err := os.WriteFile(files[0], []byte(damaged), 0o666); err != nil {
			t.Fatal(err)
		}
		run(1)
	}
	run(1, "KEY=two")
	run(0)
	if uncached := run(1, "XDG_CACHE_HOME="+files[0]); uncached != cold {
		t.Errorf("without a cache %s, with one %s", uncached, cold)
	}
}

func TestCacheDirKeepsNotices(t *testing.T) {
	env := []string{"XDG_CACHE_HOME=" + t.TempDir()}
	for range 2 { // the second process reads the cache
		child.RunEnv(t, "cached notice", env).Passes(t).Says(t, "when /var/lib was built", "[leak-not-repeated]")
	}
}

func TestCacheDirFailures(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	empty := func(w *dst.World, h *dst.Host) {
		if err := h.Disk().MkdirAll("/d"); err != nil {
			w.Fatalf("%v", err)
		}
	}
	var circular func(*dst.World, *dst.Host)
	circular = func(_ *dst.World, h *dst.Host) { h.CacheDir("/d", "circular", circular) }
	attempts := 0
	for _, c := range []struct {
		want string
		use  func(h *dst.Host)
	}{
		{"cannot create /d on host a: .*broken", func(h *dst.Host) { h.CacheDir("/d", "fails", func(w *dst.World, _ *dst.Host) { w.Failf("broken") }) }},
		{"export /missing: no such file", func(h *dst.Host) { h.CacheDir("/missing", "", empty) }},
		{"needs the same directory and key", func(h *dst.Host) { circular(nil, h) }},
		{"a key must be the same each time", func(h *dst.Host) { attempts++; h.CacheDir("/d", fmt.Sprint(attempts), empty) }},
		{"expected /d to be empty", func(h *dst.Host) { h.WriteCertificate("/d/cert", "/d/key").CacheDir("/d", "", empty) }},
	} {
		dst.Run(t, func(w *dst.World) { c.use(w.Host("a")) }, dst.Seeds(1), dst.ExpectFailure(c.want))
	}
}
