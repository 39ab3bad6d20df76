//go:build dst

package diagnosis

import (
	"crypto/rand"
	"net"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
)

func firstKey(m map[string]int) string {
	for k := range m { // @range
		return k
	}
	return ""
}

func init() {
	add("map order", scenario{
		body: func(w *dst.World) {
			w.Host("a", func() error { select {} })
			w.Chaos(dst.Chaos{})
			w.Host("b").Do(func() {
				for range 5 {
					if c, err := net.DialTimeout("tcp", "a:80", time.Second); err == nil { // what follows draws by its outcome
						check(c.Close())
					}
					time.Sleep(time.Second)
				}
				firstKey(map[string]int{"x": 1, "y": 2})
				if firstKey(map[string]int{"a": 1, "b": 2}) != "a" { // @decisive
					w.Failf("b came first")
				}
			})
		},
		want: []string{"It fails because a map was iterated in a particular order in diagnosis.firstKey at @range (from @decisive)."},
		not:  []string{"required:"},
	})
	add("random bytes", scenario{
		body: func(w *dst.World) {
			var id, other [20]byte
			must(rand.Read(other[:]))
			must(rand.Read(id[:])) // @bytes
			must(rand.Read(other[:]))
			if id[19] < 16 {
				w.Failf("the ID ends in a small byte")
			}
		},
		want: []string{"It fails because a particular random number was drawn in … at @bytes"},
	})
	add("race among draws", scenario{
		body: func(w *dst.World) {
			w.Host("a").Do(func() {
				var n atomic.Int32
				done := make(chan bool)
				for k := range map[string]int{"a": 1, "b": 2} {
					go func() {
						for range len(k) + int(rand.Text()[0]%3) {
							n.Load()
						}
						n.Store(n.Load() + 1)
						done <- true
					}()
				}
				<-done
				<-done
				if n.Load() != 2 {
					w.Failf("lost an update")
				}
			})
		},
		want: []string{"It fails because "},
		not:  []string{"was iterated", "was drawn"},
	})
}
