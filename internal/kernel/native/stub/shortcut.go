//go:build linux && (amd64 || arm64)

package stub

import (
	"syscall"
	"unsafe"
)

// MaxAnswers bounds the calls that the stub answers between two stops, so that a loop of such calls
// still lets other threads run.
const MaxAnswers = 48

// Shortcuts let the stub answer system calls that come through [Entry], without a stop. No other
// code runs until the next stop, so the simulator can know their results beforehand. It must set
// Shortcuts before each [Space.Run], and give the [Space.Answered] calls their effects afterwards.
type Shortcuts struct {
	Offer

	Stat     syscall.Stat_t
	Expected [MaxAnswers]Call // of mmap and mprotect, which must have no effect on the real process
	Actions  [65]Action       // by signal
	Data     [16 << 10]byte
}

const statSize = unsafe.Sizeof(syscall.Stat_t{}) //nolint:unused // the assembly uses it

// An Offer says which [Shortcuts] apply. The stub keeps it up to date as it answers calls.
type Offer struct {
	PID      uintptr // for getpid
	Closable uint64  // has bit n if close(n) succeeds
	Mask     uint64  // of signals
	Expects  uintptr // the number of Expected calls

	// File is the descriptor for Stat and Data. Its next bytes are Data[Start:End].
	File, Start, End uintptr
	AtEOF            bool // after End
	HasStat          bool
	ReadKeepsStat    bool

	NoWaiters  bool // FUTEX_WAKE_PRIVATE finds no thread
	HasMask    bool // for rt_sigprocmask
	HasActions bool // for rt_sigaction
}

// An Answer is a call that the stub has answered.
type Answer struct {
	Call
	Input [unsafe.Sizeof(Action{})]byte // what the second argument points to, if the call reads that
}

// Shortcuts returns the shortcuts for the next Run.
func (s *Space) Shortcuts() *Shortcuts { return &s.box().shortcuts }

// Answered returns the calls that the stub has answered in the last Run, in order.
func (s *Space) Answered() []Answer { return s.box().answers[:min(s.box().answered, MaxAnswers)] }
