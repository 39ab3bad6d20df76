package world

import (
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// This file has what package cluster needs beyond the API of package dst.

// AppendArgs adds arguments to those that the host's programs have from Main, if they have any.
func (h *Host) AppendArgs(args []string) {
	sched.Enter()
	defer sched.Leave()
	h.moreArgs = args
}

// An Exit is the end of a process.
type Exit struct {
	At     time.Duration // since the world began
	Failed bool          // Host.Err returns an error for it
}

// LastExit describes the last process of the host that has ended.
func (h *Host) LastExit() Exit {
	sched.Enter()
	defer sched.Leave()
	return h.lastExit
}

// A DiskGuard supervises the loss of a host's disk. Its methods are called in kernel context.
type DiskGuard interface {
	MayLose() bool        // Chaos may take the disk now
	Lost() (retires bool) // the host then comes back without its main
}

// GuardDisk sets the host's guard.
func (h *Host) GuardDisk(g DiskGuard) {
	sched.Enter()
	defer sched.Leave()
	h.diskGuard = g
}

// ZoneName returns the host's zone, or "". It may also be called in kernel context.
func (h *Host) ZoneName() string {
	sched.EnterCall()
	defer sched.LeaveCall()
	return h.zone
}

// Retry notes the error of an attempt within the function of Eventually, which may be the last one: see
// [trial.Input.Patience].
func (w *World) Retry(err error) { w.checks.retry(err) }

// TakeChaos notes that the caller, and not the test, is about to call Chaos. It returns the result of
// [trial.Input.LoadEnd].
func (w *World) TakeChaos() (loadEnd time.Duration) {
	sched.EnterCall()
	defer sched.LeaveCall()
	w.out.Cluster = true
	return w.request.LoadEnd(w.sw.Elapsed())
}

// Quiet returns [trial.Terms.Quiet].
func (w *World) Quiet() trial.Quiet { return w.request.Terms.Quiet }

// NoteTraffic sets [trial.Facts.Traffic].
func (w *World) NoteTraffic(t trial.Traffic) {
	sched.EnterCall()
	defer sched.LeaveCall()
	w.out.Traffic = t
}

// Notice gives the test a notice with a detail, which may be empty, and the arguments of its format.
func (w *World) Notice(kind *notice.Kind, detail string, args ...any) {
	sched.Enter()
	defer sched.Leave()
	w.warn(kind.With(args...).Detailed(detail))
}

// Healing reports whether a function of a [Fault] is running.
func (w *World) Healing() bool {
	sched.EnterCall()
	defer sched.LeaveCall()
	return w.faults.custom.Busy()
}
