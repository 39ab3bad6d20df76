package shrink

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// failedWith returns the summary of a run in which a check without a name has failed.
func failedWith(message string) trial.Summary {
	f := event.Failure{Kind: event.FailedCheck, Message: message}
	return trial.Summary{Symptom: cause.Of(&f), Kind: f.Kind, Message: message}
}

// minimize minimizes a run with the first n decisions of a fake.
func minimize(f *fake, n int) *Search {
	s := f.search(trial.WholePlan(), nil)
	s.made = s.made[:n]
	s.Minimize()
	return s
}

func TestFindsNeededDecisionsAtAnyWidth(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	serial, parallel := 0, 0
	for range 50 {
		var all, needed run
		for i := range 4 + rng.IntN(200) {
			all = append(all, fmt.Sprint([]string{"loss:", "operation:", "fault:"}[i%3], i))
		}
		for _, i := range slices.Sorted(slices.Values(rng.Perm(len(all))[:rng.IntN(5)])) {
			needed = append(needed, all[i])
		}
		narrow := &fake{decisions: parse(all.String()), fails: needs(needed.String()), width: 1}
		wide := &fake{decisions: narrow.decisions, fails: narrow.fails, width: 8}
		one := minimize(narrow, len(all))
		eight := minimize(wide, len(all))
		_, _, got := narrow.follow(trial.Input{Plan: &one.plan})
		if !slices.Equal(got, needed) {
			t.Fatalf("kept %v, want %v", got, needed)
		}
		if !reflect.DeepEqual(one.plan, eight.plan) || one.Statistics() != eight.Statistics() {
			t.Fatalf("width 8: %+v with %s; width 1: %+v with %s", eight.plan, eight.Statistics(), one.plan, one.Statistics())
		}
		serial += narrow.batches
		parallel += wide.batches
	}
	if 3*parallel > 2*serial {
		t.Errorf("width 8 took %d batches, want at most two thirds of %d", parallel, serial)
	}
}

func TestIgnoresFaultsAfterTheFailure(t *testing.T) {
	f := &fake{decisions: parse("fault:x*20 fault:a fault:x*128 fault:b fault:x*30 fault:late"), fails: needs("fault:a fault:b", "fault:late")}
	s := minimize(f, 150)
	if want := []sched.Decision{f.decisions[20], f.decisions[149]}; !slices.Equal(s.made, want) {
		t.Errorf("kept %v, want %v", s.made, want)
	}
}

func TestAnotherErrorIsAnotherFailure(t *testing.T) {
	s := New(Options{Target: failedWith("get key7 from a: checksum mismatch")})
	if !s.Fails(failedWith("get key12 from b: checksum mismatch")) || s.Fails(failedWith("get key7 from a: connection refused")) {
		t.Error("want values to be ignored, and errors to be told apart")
	}
}

func TestConsequenceOfAnotherBugIsNotTheFailure(t *testing.T) {
	own := failedWith("get: connection refused")
	afterPanic := own
	afterPanic.Follows = true
	if New(Options{Target: own}).Fails(afterPanic) || !New(Options{Target: afterPanic}).Fails(afterPanic) {
		t.Error("want a consequence to count only if the target is one too")
	}
}

func TestNoTime(t *testing.T) {
	f := &fake{decisions: parse("loss:a*3"), fails: needs("")}
	s := f.search(trial.WholePlan(), nil)
	s.limit.Deadline = time.Unix(1, 0)
	s.Minimize()
	if !s.expired || !s.plan.Kinds[sched.ChooseLoss] || s.plan.Calm != nil || !slices.Equal(s.made, f.decisions) {
		t.Errorf("the run changed: %+v", s)
	}
}
