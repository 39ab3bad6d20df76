//go:build dstsim

package inhost

import (
	"net/netip"
	"runtime"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A recording holds the connections that the tests make to their own host.
type recording struct {
	tap    *protocol.Tap
	byTest map[[2]netip.AddrPort]bool // for the local and remote address of each end that has written
}

// start is called in kernel context, before any host starts.
func (r *recording) start(n *simnet.Network, isS3 func(host string) bool) {
	r.tap, r.byTest = protocol.NewTap(n, isS3), map[[2]netip.AddrPort]bool{}
	n.ObserveStream = func(e simnet.StreamEvent) {
		end := [2]netip.AddrPort{e.Local, e.Remote}
		if _, known := r.byTest[end]; !known && e.Verb == simnet.StreamWritten {
			r.byTest[end] = writesForTest()
		}
	}
}

// writesForTest reports whether the calling goroutine sends a request of test code, as opposed to
// one of a handler or a background job. A mock is a server in the test's process, as the service may
// be, so only the client tells them apart. Package net/http writes on a descendant of its caller.
func writesForTest() bool {
	var stacks [][]uintptr
	for g := range sched.Current().Lineage {
		stacks = append(stacks, g.Stack)
		for _, a := range g.Ancestors {
			stacks = append(stacks, a.Stack)
		}
		break
	}
	for _, stack := range stacks {
		var test, caller bool
		for frames, more := runtime.CallersFrames(stack), true; more; {
			var f runtime.Frame
			if f, more = frames.Next(); strings.HasSuffix(f.Function, ".ServeHTTP") {
				return false
			}
			test = test || strings.HasSuffix(event.FrameOf(f).File, "_test.go")
			caller = caller || f.Function == "net/http.(*Transport).roundTrip"
		}
		if test || caller {
			return test
		}
	}
	return false
}

// finish returns the connections after the run, or nil if the recording has not started.
func (r *recording) finish() []protocol.Transcript {
	if r.tap == nil {
		return nil
	}
	return slices.DeleteFunc(r.tap.Transcripts(), func(t protocol.Transcript) bool {
		return !r.byTest[[2]netip.AddrPort{t.Client, t.Server}]
	})
}
