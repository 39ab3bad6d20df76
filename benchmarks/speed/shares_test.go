//go:build linux

package main

import (
	"testing"
	"time"
)

const traces = `Type: cpu
Duration: 2s, Total samples = 1.31s (65.50%)
-----------+-------------------------------------------------------
     1.00s   runtime.mallocgc
             example.com/service.handle (inline)
             github.com/dstkit/dst.(*Host).spawn.func1
-----------+-------------------------------------------------------
      10ms   memeqbody
             github.com/dstkit/dst/internal/fault/point/track.(*Tracker).Call
             github.com/dstkit/dst/internal/kernel.serveCall
             github.com/dstkit/dst/examples/etcd.put
-----------+-------------------------------------------------------
      20ms   fmt.Sprintf
             github.com/dstkit/dst/benchmarks/speed/testdata/turn_test.describe
             github.com/dstkit/dst/internal/fault/point/track.(*Tracker).Call
-----------+-------------------------------------------------------
      40ms   runtime.memmove
             github.com/dstkit/dst/internal/kernel.serveCall
-----------+-------------------------------------------------------
      80ms   runtime.execute
             runtime.dstHand
-----------+-------------------------------------------------------
     160ms   runtime.gcAssistAlloc
             github.com/dstkit/dst/internal/kernel.serveCall
-----------+-------------------------------------------------------
`

func TestParseTraces(t *testing.T) {
	const ms = time.Millisecond
	want := shares{program: 1020 * ms, points: 10 * ms, kernel: 40 * ms, scheduler: 80 * ms, collector: 160 * ms}
	if got := parseTraces(traces); got != want {
		t.Errorf("got %d, want %d", got, want)
	}
}
