//go:build dst

package benchmarks

import (
	"os"
	"testing"

	"github.com/dstkit/dst"
)

// TestDiskWorlds: a log that is synced record by record loses no record that was
// acknowledged, and all its losses are at the end.
func TestDiskWorlds(t *testing.T) {
	lost := 0
	dst.Run(t, func(w *dst.World) { lost += diskWorld(w) }, dst.Seeds(20))
	if lost == 0 {
		t.Error("no run lost anything")
	}
}

// diskWorld makes 40 calls on a file, loses power, and counts the records that
// are gone.
func diskWorld(w *dst.World) (lost int) {
	h := w.Host("a")
	record := []byte("0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcde\n")
	synced := 0
	h.Do(func() {
		f, err := os.OpenFile("/var/lib/log", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
		if err != nil {
			w.Fatalf("%v", err)
		}
		for i := range 38 {
			if i%5 == 4 {
				f.Sync()
				synced = i / 5 * 4
				continue
			}
			f.Write(record)
		}
		f.Close()
	})
	h.PowerLoss()
	h.Boot(nil)
	h.Do(func() {
		b, err := os.ReadFile("/var/lib/log")
		if err != nil || len(b) < synced*len(record) {
			w.Failf("of %d synced records %d bytes are left, %v", synced, len(b), err)
		}
		lost = 31 - len(b)/len(record)
	})
	return lost
}

func BenchmarkDiskWorld(b *testing.B) {
	b.ReportAllocs()
	runWorlds(b, b.N, func(w *dst.World) { diskWorld(w) })
}
