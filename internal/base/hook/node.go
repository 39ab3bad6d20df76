package hook

import (
	"time"

	"github.com/dstkit/dst/internal/base/generation"
	"github.com/dstkit/dst/internal/base/notice"
)

// A Node is what package cluster needs of a dst.Host beyond its exported methods. They are called
// outside kernel context.
type Node interface {
	// AppendArgs adds arguments to those that the host's programs have from dst.Main, if they have any.
	AppendArgs(args []string)

	// Exit describes the last process of the host that has ended.
	Exit() Exit

	// Notice gives a notice with a detail, which may be empty, and the arguments of its format.
	Notice(kind *notice.Kind, detail string, args ...any)

	// Retry notes the error of an attempt within the function of dst.World.Eventually, which may be
	// the last one: see trial.Input.Patience.
	Retry(err error)

	// TakeChaos notes that the caller, and not the test, is about to call dst.World.Chaos. It returns
	// the result of trial.Input.LoadEnd.
	TakeChaos() (loadEnd time.Duration)

	// Quiet returns trial.Terms.Quiet, and NoteTraffic sets trial.Facts.Traffic.
	Quiet() Quiet
	NoteTraffic(Traffic)

	// LastError returns the message of the error among the host's last lines of output, or "".
	LastError() string

	// Generation returns that of the run.
	Generation() generation.Generation

	// Healing reports whether a function of a dst.Fault is running.
	Healing() bool

	Zone() string // or ""; it may also be called in kernel context
	GuardDisk(DiskGuard)
}

// A DiskGuard supervises the loss of a host's disk. Its methods are called in kernel context.
type DiskGuard interface {
	MayLose() bool        // Chaos may take the disk now
	Lost() (retires bool) // the host then comes back without its main
}

// An Exit is the end of a process.
type Exit struct {
	At     time.Duration // since the world began
	Failed bool          // dst.Host.Err returns an error for it
}

// A Quiet says how a run treats the traffic of an idle cluster.
type Quiet uint8

const (
	DemandQuiet   Quiet = iota
	AllowNoise          // a control run has explained it
	SurveyTraffic       // as that control run, it measures the busiest of many windows
)

// Traffic is what an idle cluster sends in a window after its load, with the limits from before the load.
type Traffic struct {
	Packets, Bursts       int
	MaxPackets, MaxBursts int
	Growing               bool // which has ended the run
}
