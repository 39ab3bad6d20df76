//go:build dst

package diagnosis

import (
	"bufio"
	"bytes"
	"io"
	"os"
	"syscall"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
)

// acknowledging has a host that acknowledges each byte once it has written it through wrap.
func acknowledging(wrap func(*os.File) io.Writer, faults func(*dst.World)) func(*dst.World) {
	return func(w *dst.World) {
		acknowledged := 0
		w.Host("a", func() error {
			f := appendTo("/log")
			if len(must(os.ReadFile("/log"))) < acknowledged {
				w.Failf("an acknowledged byte is missing")
			}
			for log := wrap(f); ; time.Sleep(200 * time.Millisecond) {
				must(log.Write([]byte("x")))
				acknowledged++
			}
		})
		time.Sleep(time.Second)
		faults(w)
	}
}

// twoPowerLosses undoes a rename in the first, and only a status file in the second.
func twoPowerLosses(w *dst.World) {
	h := w.Host("a", func() error {
		must(os.ReadFile("/data/db"))
		must(os.ReadFile("/data/status"))
		must(must(os.OpenFile("/data/status", os.O_WRONLY, 0)).WriteString(time.Now().String()))
		select {}
	})
	check(h.Disk().WriteFile("/data/db", []byte("old")))
	check(h.Disk().WriteFile("/data/status", make([]byte, 100)))
	h.Do(func() {
		f := must(os.Create("/data/new"))
		must(f.WriteString("new"))
		check(f.Sync())
		check(os.Rename("/data/new", "/data/db"))
	})
	var status []byte
	for range 2 {
		time.Sleep(100 * time.Millisecond)
		status = must(h.Disk().ReadFile("/data/status"))
		h.PowerLoss()
		h.Restart()
	}
	reverted := string(status) != string(must(h.Disk().ReadFile("/data/status")))
	time.Sleep(time.Second)
	if reverted && string(must(h.Disk().ReadFile("/data/db"))) != "new" {
		w.Failf("the store has gone back")
	}
}

// replaceOpenFile undoes a rename over a file that is still open, and that is written before or after it.
func replaceOpenFile(writesLate bool) func(*dst.World) {
	return func(w *dst.World) {
		h := w.Host("a")
		check(h.Disk().WriteFile("/data/db", []byte("old")))
		check(h.Disk().WriteFile("/data/new", []byte("new")))
		h.Do(func() {
			old := must(os.OpenFile("/data/db", os.O_WRONLY|syscall.O_DSYNC, 0))
			must(old.WriteString("O"))
			check(os.Rename("/data/new", "/data/db"))
			if writesLate {
				must(old.WriteString("L"))
			}
		})
		h.PowerLoss()
		h.Boot(nil)
		h.Do(func() {
			if string(must(os.ReadFile("/data/db"))) != "new" {
				w.Failf("the store has gone back")
			}
		})
	}
}

// retrySync appends a block, and retries its failed fsync before a power loss.
func retrySync(w *dst.World) {
	h := w.Host("a")
	w.At(h.BeforeFile(dst.FileSync, "/log")).Fail(syscall.EIO)
	block := bytes.Repeat([]byte("x"), 4096)
	h.Do(func() {
		f := appendTo("/log")
		must(f.Write(block))
		if f.Sync() != nil {
			check(f.Sync())
		}
		must(f.WriteString("next"))
		check(f.Sync())
	})
	h.PowerLoss()
	h.Boot(nil)
	h.Do(func() {
		if !bytes.HasPrefix(must(os.ReadFile("/log")), block) {
			w.Failf("a synced block is missing")
		}
	})
}

// replaceTwice loses power after a rename. It fails if the temporary name is back, and if the next write
// under that name changes the target, or leaves it alone.
func replaceTwice(changesTarget bool) func(*dst.World) {
	return func(w *dst.World) {
		h := w.Host("a")
		h.Disk().SetModel(simfs.Any)
		check(h.Disk().WriteFile("/data/db", []byte("old")))
		check(h.Disk().WriteFile("/data/tmp", []byte("new")))
		h.Do(func() { check(os.Rename("/data/tmp", "/data/db")) })
		h.PowerLoss()
		h.Boot(nil)
		h.Do(func() {
			if _, err := os.ReadFile("/data/tmp"); err != nil {
				return
			}
			check(os.WriteFile("/data/tmp", []byte("next"), 0o600))
			content := string(must(os.ReadFile("/data/db")))
			if (content == "next") == changesTarget {
				w.Failf("the store has %s", content)
			}
		})
	}
}

// tearThroughOldName rewrites the temporary file after a power loss, and loses power again.
func tearThroughOldName(w *dst.World) {
	h := w.Host("a")
	h.Disk().SetModel(simfs.Any)
	check(h.Disk().WriteFile("/data/db", []byte("whole")))
	check(h.Disk().WriteFile("/data/tmp", []byte("whole")))
	h.Do(func() { check(os.Rename("/data/tmp", "/data/db")) })
	h.PowerLoss()
	h.Boot(nil)
	h.Do(func() { check(os.WriteFile("/data/tmp", []byte("whole"), 0o600)) })
	h.PowerLoss()
	h.Boot(nil)
	h.Do(func() {
		if string(must(os.ReadFile("/data/db"))) != "whole" {
			w.Failf("the store is torn")
		}
	})
}

func init() {
	const linked = "are now one file"
	add("half-a-rename", scenario{body: replaceTwice(true), want: []string{"data/tmp and …data/db " + linked}})
	add("torn-through-old-name", scenario{body: tearThroughOldName, want: []string{linked}})
	add("undone-rename", scenario{body: replaceTwice(false), want: []string{"brought back"}, not: []string{linked}})
	add("retried-sync", scenario{body: retrySync, want: []string{"because a power loss…had no effect", "later fsyncs skip"}})

	const changed = "the restored file has changed"
	add("replaced-and-written", scenario{body: replaceOpenFile(true), want: []string{changed + "…power_sim_test.go"}})
	add("written-and-replaced", scenario{body: replaceOpenFile(false), want: []string{"brought back"}, not: []string{changed}})

	buffered := func(f *os.File) io.Writer { return bufio.NewWriterSize(f, 16) }
	unsynced := func(f *os.File) io.Writer { return f }
	chaos := func(w *dst.World) { w.Chaos(dst.Chaos{Kinds: dst.PowerLosses}).Wait() }
	script := func(w *dst.World) {
		w.Host("a").PowerLoss()
		w.Host("a").Restart()
		time.Sleep(time.Second)
	}
	const suffices = "A crash suffices"
	add("buffered", scenario{body: acknowledging(buffered, chaos), want: []string{"because a crashed…" + suffices}, not: []string{"lost power"}})
	add("buffered-script", scenario{body: acknowledging(buffered, script), want: []string{suffices}})
	add("unbuffered", scenario{body: acknowledging(unsynced, chaos), want: []string{"because a power loss"}, not: []string{suffices}})
	add("unbuffered-script", scenario{body: acknowledging(unsynced, script), want: []string{"because a power loss"}, not: []string{suffices}})
	add("two-power-losses", scenario{body: twoPowerLosses, budget: "1ns", want: []string{"brought back the previous data/db", "of status"}})
}
