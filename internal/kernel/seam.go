//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"runtime/debug"
	"syscall"

	"github.com/dstkit/dst/sched"
)

// The functions of this file run on the goroutine that made the call, outside
// of kernel context until they enter it. They are the only ones in the package
// that may park.
//
// The way of a system call, from the top:
//
//	os.File.Read, net.Conn.Write, …
//	syscall.Syscall, RawSyscall, …   std, patched at the beginning
//	syscall.dstSyscall               internal/seam/files: makes a Call on the stack
//	serveCall                        scheduling point, kernel context, waiting
//	Process.Syscall, serve           finds the call's row in the table
//	Process.sysRead, …               decodes the arguments, and does it

// current returns the process of the calling goroutine, or nil if its host has
// been killed and the goroutine is about to be destroyed.
func current() *Process { return Of(sched.CurrentProcess()) }

// serveCall serves one system call of a simulated goroutine.
//
// Every call is a scheduling point, before it is served: another goroutine may
// run first, whose calls then take effect first. On a real machine that is
// decided by which processor is faster.
func serveCall(c *Call) (r1, r2, errno uintptr) {
	sp, quiet := sched.BeginCall(!locked(c) && !looksForZone(c))
	// Process 0 is the test itself. It has no host, so no address to send from.
	// Its other calls go to the real machine; only socket(2) gets here
	// (trapWorld), so that a mistake is reported where it is made.
	if sp.ID() == 0 {
		sp.World().Stop(fmt.Errorf("%s: a network call of the test itself, outside of any host; make it inside Host.Do or Host.Go\n%s", Name(c.Trap), debug.Stack()))
		return ^uintptr(0), 0, uintptr(syscall.EPERM)
	}
	for {
		// Each round looks for the process anew. It may have been killed while
		// the goroutine was parked, or exec may have replaced the program that
		// the goroutine belongs to.
		sched.EnterCall()
		p := Of(sp)
		if p == nil {
			sched.LeaveCall()
			return ^uintptr(0), 0, uintptr(syscall.ESRCH)
		}
		var (
			errno syscall.Errno
			block *WaitPoint
		)
		if p.k.ObserveFile == nil && p.k.AtPoint == nil || quiet {
			r1, r2, errno, block = p.Syscall(c)
		} else {
			r1, r2, errno, block = p.Serve(c)
		}
		// A call that waits is noted once, when it is done, however often it
		// was woken.
		if !quiet && block == nil {
			p.Record(c, r1, errno)
		}
		ended := p.dead
		sched.LeaveCall()
		// exit_group(2) does not return, nor does kill(2) with a fatal signal
		// to oneself.
		if ended { // by this call
			sched.Exit()
		}
		if block == nil {
			return r1, r2, uintptr(errno)
		}
		block.Wait()
	}
}

// locked reports whether the call is one that package testing makes while it
// holds a lock that all hosts share. To write output is therefore no scheduling
// point: another goroutine could run into that lock and wait for ever, or this
// one could be destroyed while it holds it.
func locked(c *Call) bool { return c.Trap == syscall.SYS_WRITE && c.Arg[0] <= 2 }

// looksForZone is [Process.opensCachedZone] outside of kernel context. Such a call is a part of writing
// a line of a log, so it is no scheduling point either.
func looksForZone(c *Call) bool {
	if c.Trap != syscall.SYS_OPENAT {
		return false
	}
	sched.EnterCall()
	defer sched.LeaveCall()
	p := current()
	return p != nil && p.opensCachedZone(c)
}

// seamPoller is the poller that package internal/poll calls. Each method enters
// kernel context, and the two that wait park between attempts, as serveCall
// does.
type seamPoller struct{}

var _ fdPoller = seamPoller{}

// PollOpen finds the process by the calling goroutine; all others find the poll
// descriptor by ctx.
func (seamPoller) PollOpen(fd uintptr) (ctx uintptr, errno int) {
	sched.EnterCall()
	defer sched.LeaveCall()
	p := current()
	if p == nil {
		return 0, int(syscall.ESRCH)
	}
	ctx, e := p.PollOpen(int(fd))
	return ctx, int(e)
}

func (seamPoller) PollClose(ctx uintptr) {
	sched.EnterCall()
	if pd := pollOf(ctx); pd != nil {
		pd.k.reportCloseByTest(pd.p.m.sm)
	}
	PollClose(ctx)
	sched.LeaveCall()
}

// reportCloseByTest calls ClosedByTest if the calling goroutine belongs to the test, and not to a host.
func (k *Kernel) reportCloseByTest(owner *sched.Machine) {
	isTest := sched.Current() == k.w && sched.CurrentProcess().ID() == 0
	if isTest && k.ClosedByTest != nil {
		k.ClosedByTest(owner)
	}
}

func (seamPoller) PollReset(ctx uintptr, mode int) int {
	sched.EnterCall()
	res := PollReset(ctx, mode)
	sched.LeaveCall()
	return res
}

// PollWait parks until the descriptor is ready, or closed, or its deadline has
// passed.
func (seamPoller) PollWait(ctx uintptr, mode int) int {
	for {
		sched.EnterCall()
		res, waiter, why := PollTry(ctx, mode)
		sched.LeaveCall()
		if res >= 0 {
			return res
		}
		waiter.Wait(why)
	}
}

func (seamPoller) PollWaitCanceled(ctx uintptr, mode int) {
	for {
		sched.EnterCall()
		done, waiter := PollTryCanceled(ctx, mode)
		sched.LeaveCall()
		if done {
			return
		}
		waiter.Wait("cancelled I/O")
	}
}

func (seamPoller) PollSetDeadline(ctx uintptr, d int64, mode int) {
	sched.EnterCall()
	PollSetDeadline(ctx, d, mode)
	sched.LeaveCall()
}

func (seamPoller) PollUnblock(ctx uintptr) {
	sched.EnterCall()
	PollUnblock(ctx)
	sched.LeaveCall()
}
