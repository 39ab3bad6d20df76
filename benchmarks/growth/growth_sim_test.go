//go:build dst

package main

import (
	"flag"
	"net"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

var (
	size    = flag.Int("size", 5, "the `size` of the workload, whose work is linear in it")
	failing = flag.Bool("failing", false, "fail at the end if an unrelated partition has occurred")
)

// run runs a workload. With -failing, the seed fails only after the workload has ended, so that each
// rerun of the diagnosis repeats all of it.
func run(t *testing.T, workload func(w *dst.World)) {
	dst.Run(t, func(w *dst.World) {
		lost := *failing && losesPing(w)
		workload(w)
		if lost {
			w.Failf("a ping was lost")
		}
	}, dst.Seeds(1), dst.Limit(1000*time.Hour))
}

// runOnHost is like run, for a workload that needs one host.
func runOnHost(t *testing.T, workload func()) {
	run(t, func(w *dst.World) { w.Host("a").Do(workload) })
}

// losesPing partitions two hosts of its own for ten seconds, and reports whether they noticed.
func losesPing(w *dst.World) (lost bool) {
	w.Host("echo", echoUDP).WaitUDP(7000)
	pinger := w.Host("pinger", func() error { select {} })
	faults := w.Chaos(dst.Chaos{
		Hosts:       []string{"echo", "pinger"},
		NetworkOnly: []string{},
		Kinds:       dst.Partitions,
		Until:       10 * time.Second,
	})
	pinger.Do(func() {
		conn := must(net.Dial("udp", "echo:7000"))
		for range 50 {
			if ping(conn) != nil {
				lost = true
			}
			time.Sleep(200 * time.Millisecond)
		}
		check(conn.Close())
	})
	faults.Wait()
	return lost
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
