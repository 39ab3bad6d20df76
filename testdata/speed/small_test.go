//go:build dst

// Package speed_test holds the workloads of benchmarks/speed that use dst.Main.
package speed_test

import (
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// TestBoots runs a small program to its end 100 times.
func TestBoots(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		for range 100 {
			h.Boot(dst.Main("../mains/second"))
			if time.Sleep(time.Second); h.Running() {
				w.Fatalf("the program has not finished")
			}
		}
	})
}

// TestRestarts starts two servers and kills and restarts each.
func TestRestarts(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		for _, name := range []string{"a", "b"} {
			h := w.Host(name, dst.Main("../../examples/udpservice", "-mode=naive", "-nodes="+name+":7000"))
			h.WaitUDP(7000)
			h.Restart()
			h.WaitUDP(7000)
		}
	})
}
