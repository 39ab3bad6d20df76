package appeal

import (
	"time"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

func init() {
	examples = append(examples, livelockExamples()...)
	examples = append(examples, retryExamples()...)
}

// rushed returns a run that has ended at some time, in a rush.
func rushed(start, end time.Duration, steps uint64) evidence {
	return evidence{elapsed: end, Facts: trial.Facts{Rush: sched.Rush{Start: start, Steps: steps}}}
}

func livelockExamples() []example {
	const start, end = time.Second, 1500 * time.Millisecond
	stopped := rushed(start, end, rushSteps)
	stopped.Busy = true
	inScript := stopped
	inScript.BusyInScript = true
	watched := trial.Input{Watch: trial.Watch{Rush: rushSteps}}
	goesOn := &trial.Input{Watch: trial.Watch{Rush: workFactor * rushSteps}}
	return []example{{
		appeal: "livelock", name: "more steps in the same time",
		in: watched, run: stopped, control: always(rushed(start, end, 16*rushSteps)),
	}, {
		appeal: "livelock", name: "work that is done early",
		in: watched, run: stopped, control: always(rushed(end-time.Millisecond, end, 0)),
		want: goesOn,
	}, {
		appeal: "livelock", name: "work with which the test ends",
		in: watched, run: stopped, control: always(rushed(start, end-time.Millisecond, 10*rushSteps)),
		want: goesOn,
	}, {
		appeal: "livelock", name: "many timers",
		in: watched, run: stopped, control: always(rushed(start, end, rushSteps)),
		want: goesOn,
	}, {
		appeal: "livelock", name: "the test's own code, as in the first seed",
		in: watched, run: inScript, control: always(inScript),
		want: &trial.Input{Watch: trial.Watch{Rush: limit.Off}},
	}, {
		appeal: "livelock", name: "the test's own code, unlike the first seed",
		in: watched, run: inScript, control: always(rushed(start, end, 16*rushSteps)),
	}, {
		appeal: "livelock", name: "in a rerun without patience for experiments",
		in: trial.Input{Watch: watched.Watch, Patience: time.Minute}, run: stopped,
	}}
}

func retryExamples() []example {
	rally := simnet.Rally{Client: "api", Server: "db", Start: time.Second, At: 1100 * time.Millisecond, End: 2 * time.Second, Step: 7, RoundTrips: 1000}
	afterFault := evidence{Facts: trial.Facts{FirstFault: time.Second, Rally: rally}}
	controls := func(faster uint64, faultFree simnet.Rally) func(trial.Input) evidence {
		return func(in trial.Input) evidence {
			if in.Terms.FaultFree {
				return evidence{Facts: trial.Facts{Rally: faultFree}}
			}
			return evidence{Facts: trial.Facts{RoundTrips: faster}}
		}
	}
	return []example{{
		appeal: "retry", name: "grows with the outage",
		run: afterFault, control: controls(boundlessTrips, simnet.Rally{}),
		want: &trial.Input{Watch: trial.Watch{Retry: rally}},
	}, {
		appeal: "retry", name: "bounded",
		run: afterFault, control: controls(2*rally.RoundTrips, simnet.Rally{}),
	}, {
		appeal: "retry", name: "also without faults",
		run: afterFault, control: controls(boundlessTrips, rally),
	}, {
		appeal: "retry", name: "also without faults, but not under the first seed",
		run: afterFault, control: controls(boundlessTrips, rally), setup: func(h *hearing) { h.usual = new(trial.Facts) },
	}, {
		appeal: "retry", name: "before any fault",
		run: evidence{Facts: trial.Facts{FirstFault: time.Minute, Rally: rally}},
	}}
}
