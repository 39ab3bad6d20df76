//go:build dst

package diagnosis

import (
	"os"
	"path"
	"time"

	"github.com/dstkit/dst"
)

// publish writes a temporary file, and gives it its name by a link or a rename.
func publish(temporary *os.File, give func(from, to string) error, name string) {
	must(temporary.WriteString("x"))
	check(temporary.Sync())
	check(temporary.Close())
	check(give(temporary.Name(), name)) // @give
	_ = os.Remove(temporary.Name())     // a rename has left nothing
	check(must(os.Open(path.Dir(name))).Sync())
}

// killedWhileStoring returns a test whose host is killed when it has created the nth temporary file.
func killedWhileStoring(nth int, store func(), broken func() bool) func(*dst.World) {
	return func(w *dst.World) {
		h := w.Host("a")
		h.Do(func() { check(os.Mkdir("/data", 0o700)); check(os.Mkdir("/index", 0o700)) })
		w.At(h.BeforeFile(dst.FileWrite, "/data/*").Nth(nth)).Crash().For(time.Second)
		h.Go(store)
		time.Sleep(time.Minute)
		h.Do(func() {
			if broken() {
				w.Failf("the store is broken")
			}
		})
	}
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

func init() {
	random := func() *os.File { return must(os.CreateTemp("/data", "new-*.tmp")) }
	fixed := func() *os.File { return must(os.Create("/data/next")) }
	pair := func(create func() *os.File, give func(from, to string) error) func(*dst.World) {
		return killedWhileStoring(2, func() {
			publish(create(), give, "/data/record")
			publish(create(), give, "/index/record")
		}, func() bool { return exists("/data/record") != exists("/index/record") })
	}
	add("between two links", scenario{want: []string{"a crashed after linking data/record (@give), before linking index/record (@give)"}, body: pair(random, os.Link)})
	add("between two renames", scenario{want: []string{"a crashed after renaming data/next to data/record (@give), before renaming data/next to index/record (@give)"}, body: pair(fixed, os.Rename)})
	add("between two renames of random names", scenario{want: []string{"a crashed after renaming a temporary file to data/record (@give), before renaming a temporary file to index/record"}, body: pair(random, os.Rename)})
	add("a leftover is listed", scenario{want: []string{"a crashed after creating new-"}, body: killedWhileStoring(2, func() {
		publish(random(), os.Rename, "/data/1")
		publish(random(), os.Rename, "/data/2")
	}, func() bool {
		list := must(os.ReadDir("/data"))
		return path.Ext(list[len(list)-1].Name()) == ".tmp"
	})})
	add("a leftover is in the way", scenario{want: []string{"a crashed after creating data/next"}, body: killedWhileStoring(2, func() {
		publish(fixed(), os.Rename, "/data/record")
		publish(fixed(), os.Rename, "/index/record")
	}, func() bool {
		_, err := os.OpenFile("/data/next", os.O_CREATE|os.O_EXCL, 0o600)
		return err != nil
	})})
}
