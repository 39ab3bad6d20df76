package shrink

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

var failed = event.Key{Kind: event.FailedCheck}

// minimize searches a model in which a run can make the decisions in all, and the first run made
// those in first. It also returns the number of batches.
func minimize(all, first []sched.Decision, width int, fails func([]sched.Decision) bool) (s *Search, batches int) {
	s = &Search{Plan: *sched.Whole(), Made: first, Target: trial.Summary{Key: failed}, Width: func() int { return width }}
	s.HasTime = func() bool { return true }
	s.RunAll = func(list []trial.Input) (results []trial.Summary) {
		batches++
		for _, req := range list {
			made := slices.DeleteFunc(slices.Clone(all), func(d sched.Decision) bool {
				return !req.Plan.Kinds[d.Choice] && !slices.Contains(req.Plan.Keep, d)
			})
			if fails(made) {
				results = append(results, trial.Summary{Key: failed, Decisions: made})
			} else {
				results = append(results, trial.Summary{Passed: true})
			}
		}
		return results
	}
	s.RunHere = func(trial.Request) *trial.Outcome { return &trial.Outcome{World: sched.New(1)} }
	s.Minimize()
	return s, batches
}

func decisions(n int, kinds ...sched.Choice) (list []sched.Decision) {
	for i := range n {
		list = append(list, sched.Decision{Choice: kinds[i%len(kinds)], Nth: uint64(i)})
	}
	return list
}

func TestFindsNeededDecisionsAtAnyWidth(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	serial, parallel := 0, 0
	for range 50 {
		all := decisions(4+rng.IntN(400), sched.ChooseLoss, sched.ChooseOperation, sched.ChooseFault)
		var needed []sched.Decision
		for _, i := range slices.Sorted(slices.Values(rng.Perm(len(all))[:rng.IntN(5)])) {
			needed = append(needed, all[i])
		}
		fails := func(made []sched.Decision) bool {
			return !slices.ContainsFunc(needed, func(d sched.Decision) bool { return !slices.Contains(made, d) })
		}
		one, n := minimize(all, all, 1, fails)
		eight, m := minimize(all, all, 8, fails)
		if !slices.Equal(one.Made, needed) {
			t.Fatalf("kept %v, want %v", one.Made, needed)
		}
		if !reflect.DeepEqual(one.Plan, eight.Plan) || one.Runs != eight.Runs {
			t.Fatalf("width 8: %+v after %d runs; width 1: %+v after %d", eight.Plan, eight.Runs, one.Plan, one.Runs)
		}
		serial, parallel = serial+n, parallel+m
	}
	if 3*parallel > 2*serial {
		t.Errorf("width 8 took %d batches, want at most two thirds of %d", parallel, serial)
	}
}

func TestIgnoresFaultsAfterTheFailure(t *testing.T) {
	all := decisions(200, sched.ChooseFault)
	s, _ := minimize(all, all[:150], 1, func(made []sched.Decision) bool {
		return slices.Contains(made, all[20]) && slices.Contains(made, all[149]) || slices.Contains(made, all[180])
	})
	if want := []sched.Decision{all[20], all[149]}; !slices.Equal(s.Made, want) {
		t.Errorf("kept %v, want %v", s.Made, want)
	}
}

func TestAnotherErrorIsAnotherFailure(t *testing.T) {
	summary := func(message string) trial.Summary { return trial.Summary{Key: failed, Message: message} }
	s := Search{Target: summary("get key7 from a: checksum mismatch")}
	if !s.Fails(summary("get key12 from b: checksum mismatch")) || s.Fails(summary("get key7 from a: connection refused")) {
		t.Error("want values to be ignored, and errors to be told apart")
	}
}

func TestCountIsValue(t *testing.T) {
	s := Search{Target: trial.Summary{Key: failed, Message: "v5 is not present (6 are missing in all)"}}
	if !s.Fails(trial.Summary{Key: failed, Message: "v2 is not present"}) {
		t.Error("the loss of one value counts as another failure than that of several")
	}
}

func TestNoTime(t *testing.T) {
	made := decisions(3, sched.ChooseLoss)
	s := &Search{Plan: *sched.Whole(), Made: made, Target: trial.Summary{Key: failed}, Width: func() int { return 1 }}
	s.HasTime = func() bool { return false }
	if s.Minimize(); !s.Expired || !s.Plan.Kinds[sched.ChooseLoss] || s.Plan.Calm != nil || !slices.Equal(s.Made, made) {
		t.Errorf("the run changed: %+v", s)
	}
}
