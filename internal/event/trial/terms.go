package trial

import (
	"time"

	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/recovery"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// Terms say how a run that package appeal requests differs from the ordinary run of its seed.
type Terms struct {
	Inexcusable []life.Exit // that a fault-free run has had
	Quiet       Quiet

	// These fields take back experiments of the ready-made checks, or apply what a control run has shown.
	FullMix         bool            // no workload is narrowed
	NoRepetitions   bool            // for NoLeaks
	CalmRepetitions bool            // they have no faults
	Finalizers      bool            // hosts have them; NoLeaks runs them, and knows who holds locks
	Spared          []string        // the hosts that Stops leaves running
	Usual           recovery.Errors // that a fault-free run has had

	// These fields are for control runs, which are only evidence about another run.
	FaultFree      bool          // see Input.FaultFree
	Limit          time.Duration // if not 0, replaces the limit on virtual time
	OperationsOnly bool          // the checks that follow the body are left out
	Alone          uint64        // if not 0, the workload with this number only tries its subset
	BatchRounds    int           // if not 0, Recovers runs all its batches, with at least so many rounds
	MakesUp        bool          // the operations outside a subset seem more frequent, and resume for Eventually
}

// FaultFree returns the input for a whole run of the same seed without faults. Chaos injects none,
// and the test's own are omitted. The test's surroundings stay, since errors that come from them are
// no damage: its links, its stalls, and what it does before its first workload.
func (in Input) FaultFree() Input {
	plan := WholePlan()
	plan.KeepAll(sched.ChooseFault, false)
	plan.Script = ScriptOf(in.Plan)
	terms := in.Terms
	terms.FaultFree = true
	return Input{Mode: in.Mode, Bytes: in.Bytes, Timeout: in.Timeout, Plan: plan, Terms: terms}
}

// Facts are what package appeal needs to know about a run. They do not keep its world alive.
type Facts struct {
	Exits  life.Exits
	Checks CheckFacts

	FirstFault    time.Duration // of Chaos or of the test, or 0
	OmittedFaults bool          // the run has left out a fault or a setting that the test has scripted

	BodySteps  uint64 // the steps before the checks that follow the body, or 0 if the run failed before them
	BatchSteps uint64 // the part of them that the load of the check Recovers took

	LongestWait time.Duration // of a check, apart from one that ran out of time
	WaitBegan   time.Duration // when the call of Eventually began that ran out of time, or 0
	Hurried     bool          // the run has failed early, because of Input.Patience or Input.SpinLimit
	Cluster     bool          // package cluster, and not the test, calls Chaos
	Traffic     Traffic

	Busy         bool         // the run was stopped by Input.Watch
	BusyInScript bool         // its body was busy then, or a host that was running Host.Do or Host.Go
	Livelock     bool         // it was stopped by the watch, or by its limit on steps
	BusyLine     string       // likewise, with its host, or ""
	Rush         sched.Rush   // in which the run has ended
	Rally        simnet.Rally // the longest one, unless the test sets a limit on steps
	RoundTrips   uint64       // of the hosts of Watch.Speedup, while that lasted
	Runaway      bool         // a resource limit ended the run, so repeating it is expensive
}

// CheckFacts say which experiments the ready-made checks have made, and what they have seen. Times
// count from the start of the world.
type CheckFacts struct {
	Violated bool // an oracle has found a violation
	Narrowed []NarrowedMix

	Resumed     bool // Terms.MakesUp has resumed operations
	GoalReached bool // the wait has then succeeded

	// DoubtfulLeak is set if a goroutine that NoLeaks has reported waits for a lock, or if a finalizer might end it.
	DoubtfulLeak bool

	RepeatedAt time.Duration  // when NoLeaks began to repeat the workload, or 0
	FailedStop *event.Failure // of one of the stops that Stops has made itself, or nil
	Stopped    []string       // the hosts that it has stopped before that

	// UntimelyFaults is set if the repetitions have faults that the test's checks may not expect. Either
	// the test has scripted them for another time, or it has added an invariant after those of Chaos.
	UntimelyFaults bool

	// These fields are about Recovers.
	Errors      recovery.Errors // of the operations
	Load        recovery.Batch  // the calls of all batches
	Loaded      Period          // in which it has last run its batches
	BatchRounds int             // of the longest of them
	Lasting     *LastingError   // that it has reported, or nil
	Complete    bool            // the run got as far as a control run has to
}

// A NarrowedMix is a workload that has ended with a subset of its operations.
type NarrowedMix struct {
	Workload uint64 // its number, from 1
	Subset   string // names the operations
	Counted  bool   // the test has asked how often another one succeeded
}

// A LastingError is an error that has recurred in every batch of load, with its failure.
type LastingError struct {
	recovery.Symptom
	Failure event.Failure
}

// A Period is a span of virtual time. The zero Period is empty.
type Period struct{ From, To time.Duration }

// Has reports whether a time is in the period.
func (p Period) Has(at time.Duration) bool { return p.From < at && at <= p.To }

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
