package shrink

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// A run lists what happened in a run of a fake, with a word for each decision or step:
//
//	loss:a      a decision of the kind loss about the subject a; a drawn fault crashes its subject,
//	            unless that is "paused"
//	stall:a=2ms a stall, with its length
//	crash@a     a step of a scenario, which crashes a
//	unplug@a    likewise, with a power loss
//	preempted   the schedule is not the default one
type run []string

// has reports whether the run has all of some words, which are separated by spaces.
func (r run) has(words string) bool {
	return !slices.ContainsFunc(strings.Fields(words), func(w string) bool { return !slices.Contains(r, w) })
}

// String joins the words, and writes one that comes N times in a row as word*N.
func (r run) String() string {
	var words []string
	for len(r) > 0 {
		n := slices.IndexFunc(slices.Concat(r, run{""}), func(w string) bool { return w != r[0] })
		words = append(words, strings.TrimSuffix(fmt.Sprint(r[0], "*", n), "*1"))
		r = r[n:]
	}
	return strings.Join(words, " ")
}

// needs returns the verdicts of a test that fails if a run has all the words of one alternative.
func needs(alternatives ...string) func(run) bool {
	return func(r run) bool { return slices.ContainsFunc(alternatives, r.has) }
}

// A fake is a test that makes the decisions that its plan keeps, and takes each step of its scenario.
type fake struct {
	decisions []sched.Decision // of the seed
	fails     func(run) bool
	message   func(run) string // of the failure, or nil
	power     bool             // its drawn faults are power losses
	width     int
	batches   int // the calls of RunAll
}

var _ trial.Rerunner = (*fake)(nil)

// parse returns the decisions for some words of a run. A word that ends in *N is repeated N times.
func parse(words string) (list []sched.Decision) {
	for word := range strings.FieldsSeq(words) {
		word, times, _ := strings.Cut(word, "*")
		word, delay, _ := strings.Cut(word, "=")
		kind, subject, _ := strings.Cut(word, ":")
		d := sched.Decision{About: subject, Key: sched.Thing(subject).Key()}
		for d.Choice.String() != kind {
			d.Choice++
		}
		d.Delay, _ = time.ParseDuration(delay) // it may be missing
		n := 1
		_, _ = fmt.Sscan(times, &n) // likewise
		for range n {
			d.Nth = uint64(1000 + len(list)) // no quirk has such a number
			d.At = sched.Epoch + int64(len(list))*int64(time.Second)
			list = append(list, d)
		}
	}
	return list
}

// search returns a search that starts from the fake's run under a plan and a scenario, or nil.
func (f *fake) search(p *trial.Plan, scenario *point.Scenario) *Search {
	p = p.Taking(scenario)
	target := f.summarize(trial.Input{Plan: p, Scenario: scenario})
	return New(Options{Rerunner: f, Target: target, Start: Variant{Plan: *p, Scenario: scenario}})
}

func (f *fake) Width() int { return max(f.width, 1) }

func (f *fake) RunAll(list []trial.Input) (results []trial.Summary) {
	f.batches++
	for _, in := range list {
		results = append(results, f.summarize(in))
	}
	return results
}

func (f *fake) Run(req trial.Request) *trial.Outcome {
	o := &trial.Outcome{World: sched.New(1), History: new(track.History)}
	summary := f.summarize(req.Input)
	if summary.Passed {
		return o
	}
	o.Failures = []event.Failure{{Kind: event.FailedCheck, Message: summary.Message, At: time.Hour}}
	o.RecordDecisions()
	draws := o.Stream("faults")
	for i, d := range Of(sched.ChooseFault, summary.Decisions) {
		action := f.action(d.About)
		if point.IsStepDecision(d) {
			action = summary.Taken.Steps[d.Nth].Action
			draws.On(sched.ChooseFault, point.StepSubject, d.Nth).Uint64()
		}
		v := track.Visit{Visit: point.Visit{Host: action.Victim(), After: true, Op: point.Sync, Subject: "/log"}, Site: new(track.Site)}
		v.Site.Subject = v.Subject
		o.History.Visits = append(o.History.Visits, v)
		o.History.Acts = append(o.History.Acts, &track.Act{Action: action, Decision: d, Visits: i + 1})
	}
	return o
}

// action returns the effect of a drawn fault on a host.
func (f *fake) action(host string) point.Action {
	a := point.Action{Kind: point.Crash, Origin: "crashes", Hosts: []string{host}, For: time.Second}
	if host == "paused" {
		a.Kind = point.Pause
		a.Origin = "pauses"
	} else if f.power {
		a.Kind = point.PowerLoss
	}
	return a
}

func (f *fake) summarize(in trial.Input) trial.Summary {
	made, taken, words := f.follow(in)
	if !f.fails(words) {
		return trial.Summary{Passed: true}
	}
	failure := event.Failure{Kind: event.FailedCheck, Message: "lost write"}
	if f.message != nil {
		failure.Message = f.message(words)
	}
	summary := failedWith(failure.Message)
	summary.Decisions, summary.Taken = made, taken
	return summary
}

// follow returns the decisions and the steps of an input's run, and its words.
func (f *fake) follow(in trial.Input) (made []sched.Decision, taken *point.Scenario, words run) {
	for _, d := range f.decisions {
		if time.Duration(d.At-sched.Epoch) >= in.LoadEnd(0) {
			break
		}
		i := slices.IndexFunc(in.Plan.Keep, func(kept sched.Decision) bool { return kept.Choice == d.Choice && kept.Nth == d.Nth })
		if i >= 0 {
			d.Delay = in.Plan.Keep[i].Delay
		} else if !in.Plan.KeepsAll(d.Choice) {
			continue
		}
		word := d.Choice.String() + ":" + d.About
		if d.Delay > 0 {
			word += "=" + d.Delay.String()
		}
		made = append(made, d)
		words = append(words, word)
	}
	taken = stepsOf(in.Scenario).Taken(in.Plan.Keep)
	if taken != nil {
		made = append(made, trial.Plan{}.Taking(taken).Keep...)
		verbs := map[point.Kind]string{point.Crash: "crash@", point.PowerLoss: "unplug@"}
		for _, step := range taken.Steps {
			words = append(words, verbs[step.Kind]+step.Victim())
		}
	}
	if !slices.Equal(in.Plan.Calm, DefaultSchedule()) {
		words = append(words, "preempted")
	}
	return made, taken, words
}

// stepsOf returns the steps that a scenario takes if each cue stays on its own host.
func stepsOf(s *point.Scenario) *point.Scenario {
	if s == nil || s.Cues == nil {
		return s
	}
	taken := &point.Scenario{Steps: slices.Clone(s.Steps)}
	for _, cue := range s.Cues {
		taken.Steps = append(taken.Steps, afterSync(cue.Action))
	}
	return taken
}

func afterSync(a point.Action) point.Step {
	return point.Step{Place: point.Place{Host: a.Victim(), After: true, Op: point.Sync, Pattern: "/log"}, Action: a}
}
