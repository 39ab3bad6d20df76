package trial

import (
	"fmt"
	"hash/maphash"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// An Input holds everything that determines a run of a test, apart from its seed.
type Input struct {
	Mode
	Once   bool // the body cannot start again once its hosts are running
	Extent Extent
	Watch  Watch
	Terms  Terms `json:"-"` // each process makes its own appeals

	Plan     *Plan           `json:"-"` // to follow, or nil
	Scenario *point.Scenario // for Chaos, or nil; the plan has a decision for each step to be taken
	Change   Change          // to the run's injections
	Bytes    []byte          // by which a fuzzing engine changes decisions
	Future   uint64          // if not 0, selects new random decisions after From
	From     time.Duration
	Mutation Mutation

	// Patience, if not 0, makes a check fail once it has waited this long, and a run that is too busy
	// fail without the experiments that tell a livelock from work. Until then the run is the same.
	Patience time.Duration `json:",omitempty"`

	// Paste, if set, replaces its call of Chaos as the lines of its Source would. A step without a
	// fault collects Outcome.Visits.
	Paste *point.Script `json:",omitempty"`

	// SpinLimit, if not 0, makes a goroutine count as spinning after less CPU time than usual.
	SpinLimit time.Duration `json:",omitempty"`

	Timeout time.Duration // if not 0, the real time after which the run is abandoned
	Horizon time.Duration `json:",omitempty"` // likewise, in virtual time, unless it has failed

	// FinishWaits lets the calls of Eventually that began before Horizon come to their end.
	FinishWaits bool `json:",omitempty"`
}

// Outlasts reports whether a check that has waited for d has used up the input's Patience.
func (in *Input) Outlasts(d time.Duration) bool { return in.Patience > 0 && d >= in.Patience }

var keySeed = maphash.MakeSeed() //dst:ignore globalrand keys are only compared

// Key is equal for inputs that give the same run, unless that exceeds its Timeout. It differs
// between processes.
func (in Input) Key() uint64 {
	var h maphash.Hash
	h.SetSeed(keySeed)
	if in.Plan != nil {
		maphash.WriteComparable(&h, planKey(in.Plan))
	}
	if in.Scenario != nil && len(in.Scenario.Steps)+len(in.Scenario.Cues) > 0 {
		fmt.Fprintf(&h, "%d %v %#v", in.Scenario.Chaos, in.Scenario.Steps, in.Scenario.Cues)
	}
	if in.Paste != nil {
		fmt.Fprintf(&h, "%#v", *in.Paste)
	}

	// The other fields are plain values, so a new one counts without a change here.
	in.Plan = nil
	in.Scenario = nil
	in.Paste = nil
	in.Timeout = 0
	fmt.Fprintf(&h, "%#v", in) //dst:ignore escape its pointers are nil by now
	return h.Sum64()
}

// planKey is equal for plans that keep the same decisions, in any order.
func planKey(p *Plan) uint64 {
	const factor = 31
	key := maphash.String(keySeed, fmt.Sprintf("%v %d %v %v %v", p.Kinds, p.Salt, p.Calm, p.LoadEnd, p.Inputs))
	key = key*factor + maphash.String(keySeed, p.Script.String())
	for _, list := range [][]sched.Decision{p.Keep, p.Drop} {
		key *= factor
		for _, d := range list {
			// A run may reach the decision at another time.
			d.At = 0
			d.About = ""
			if !p.ByMark {
				d.Mark = 0
				d.Again = 0
			}
			key += maphash.Comparable(keySeed, d)
		}
	}
	for _, d := range p.Deviations {
		key = key*factor + maphash.Comparable(keySeed, d)
	}
	return key
}

// A Watch looks for a livelock. It does not apply to a test that sets a limit on steps.
type Watch struct {
	Rush    uint64       // if not 0, a [sched.Rush] with more steps stops the run
	Retry   simnet.Rally // if not zero, the run is stopped at its Step
	Speedup Speedup
}

// A Speedup is the experiment for a busy run. From some time on the machines are far faster, which
// gives a loop the chance of more iterations, but does not add to any work.
type Speedup struct {
	From, Until time.Duration // since the world began; the run ends at the latter, or once the result is clear

	// If these are set, the network becomes instant too, and the test's own code is paused.
	Client, Server string
	RoundTrips     uint64 // of the two hosts, that make the result clear
}

// SpeedupFactor is how many times faster the machines are during a [Speedup].
const SpeedupFactor = 20

// AltersTiming reports whether the watch changes how long things take.
func (w Watch) AltersTiming() bool { return w.Speedup != Speedup{} }

// An Extent says how much of a run is needed.
type Extent uint8

// The extents.
const (
	Whole       Extent = iota
	ToFailure          // the first failure ends the run
	ToEndOfBody        // likewise, and the checks that follow the body are left out
)

// A Change alters the faults of a run that are no random decisions. It refers to them by their
// position in [event.Run.Injections], counted from 1; 0 means none.
type Change struct {
	Omit      int
	OmitFrom  int  // this injection and all later ones
	KeepLinks bool // the settings of links are never omitted
	Postpone  int
	By        time.Duration

	Stall     track.StallChange
	KeepPower bool // each power loss or lost disk is a mere crash

	Shift time.Duration // moves the start time of a run that has a [WallClock]
}

// A Mutation breaks the machines in a way that no service with data can survive, so a test that
// still passes checks too little.
type Mutation int

// The mutations.
const (
	None         Mutation = iota
	NoFileSync            // fsync of files does nothing
	NoDirSync             // fsync of directories does nothing, and entries are lost independently
	ResetDisk             // a host that restarts has its initial disk
	DuplicateUDP          // datagrams arrive twice
)
