//go:build dst

package quirks

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
)

func write(path, content string) os.FileInfo {
	check(os.WriteFile(path, []byte(content), 0o600))
	return must(os.Stat(path))
}

// segments returns a directory with n files. About 35 of their names fit in the buffer of package os.
func segments(n int) *os.File {
	check(os.Mkdir("/wal", 0o700))
	for i := range n {
		write(fmt.Sprintf("/wal/%0200d", i), "")
	}
	return must(os.Open("/wal"))
}

func replaysSegments(v variant) bool {
	names := must(segments(8).Readdirnames(-1))
	if v == correct {
		slices.Sort(names)
	}
	return len(names) == 8 && slices.IsSorted(names)
}

func renamesOnce(v variant) bool {
	dir := segments(80)
	renamed := 0
	for {
		names, err := dir.Readdirnames(1)
		if err != nil {
			return renamed == 80
		}
		if v == buggy || !strings.HasSuffix(names[0], "~") {
			check(os.Rename("/wal/"+names[0], "/wal/"+names[0]+"~"))
			renamed++
		}
	}
}

func noticesChange(v variant) bool {
	before := write("/config", "1")
	after := write("/config", "2")
	if v == buggy {
		return after.ModTime().After(before.ModTime())
	}
	return !after.ModTime().Before(before.ModTime()) && string(must(os.ReadFile("/config"))) != "1"
}

func findsNewFile(v variant) bool {
	since := time.Now()
	if v == correct {
		since = write("/stamp", "").ModTime()
	}
	return !write("/output", "").ModTime().Before(since)
}

func noticesRotation(v variant) bool {
	old := write("/log", "1")
	if v == correct {
		must(os.Open("/log")) // an open file keeps its number
	}
	check(os.Remove("/log"))
	return !os.SameFile(old, write("/log", "2"))
}

func TestListingIsStable(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			dir := segments(80)
			first := must(dir.Readdirnames(-1))
			must(dir.Seek(0, io.SeekStart))
			if !slices.Equal(first, must(dir.Readdirnames(-1))) {
				w.Failf("an unchanged directory was listed in two orders")
			}
			check(os.RemoveAll("/wal"))
		})
	}, dst.Seeds(10))
}

func TestInodeNumbersStayUnique(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		if w.Seed()%2 == 0 {
			h.Disk().SetModel(simfs.Any)
		}
		for round := range 5 {
			h.Do(func() {
				path := func(name string) string { return fmt.Sprint("/tmp/", name, round) }
				write(path("a"), "")
				write(path("b"), "")
				syscall.Sync()
				check(os.Remove(path("a")))
				check(os.Remove(path("b")))
				write(path("c"), "")
				var seen []os.FileInfo
				for _, e := range must(os.ReadDir("/tmp")) {
					info := must(e.Info())
					if slices.ContainsFunc(seen, func(other os.FileInfo) bool { return os.SameFile(info, other) }) {
						w.Failf("%s shares its inode number", e.Name())
					}
					seen = append(seen, info)
				}
			})
			h.PowerLoss()
			h.Boot(nil)
		}
	}, dst.Seeds(seeds))
}
