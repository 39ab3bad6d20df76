package harness

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/saved"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A console prints a test's messages and notices.
type console struct {
	*session
	general notice.List // see noticeOnce
}

// say prints a message at once. Without -v, package testing would hold it until the test ends.
func (co *console) say(t *testing.T, message string) {
	co.sweep.ClearProgress()
	switch {
	case co.opts.Tool != nil:
	case testing.Verbose():
		fmt.Fprintln(t.Output(), message)
	default:
		fmt.Printf("%s: %s\n", co.test.Name, message)
	}
}

// announce says that a seed has failed. Under -v its subtest gets the failure. Otherwise that is printed
// once, at the end, and the user hears of a new one only if that takes a while.
func (co *console) announce(t *testing.T, rep *report.Report, isNew bool) {
	switch endsNow := !co.sweeping() && co.set.Shrink == 0; {
	case testing.Verbose():
		co.say(t, rep.Result())
	case isNew && !endsNow:
		co.say(t, rep.Announcement())
	}
}

// show shows a result that the user has asked for, even if the test passes.
func (co *console) show(message string) {
	if testbin.ClaimNotice(co.test.Name, message) {
		return
	}
	if testing.Verbose() || testbin.OutputShown() {
		co.say(co.t, strings.ReplaceAll(text.Printable(message), "\n", "\n    "))
	}
	if !testbin.OutputShown() {
		testbin.Notice(fmt.Sprintf("%s %s: %s", testbin.Package(), co.test.Name, message))
	}
}

// print prints between two runs, since a parallel test's world must not block on os.Stdout.
func (co *console) print(output string) {
	if output != "" {
		running.Lock()
		defer running.Unlock()
		co.sweep.ClearProgress()
		fmt.Print(output)
	}
}

var verdictWords = map[report.Verdict]string{report.Passed: "ok", report.Failed: "FAIL", report.Skipped: "skip", report.Expected: "ok (expected failure)", report.Known: "ok (known failure)"}

// printLine prints a seed's line for -dst.v.
func (co *console) printLine(t *testing.T, r *run) {
	if co.set.Verbose < 1 || r.file != nil || co.fuzzing {
		return
	}
	o, verdict := r.out, verdictWords[r.result.Run.Verdict]
	if doubts := co.doubts(o); doubts != "" {
		verdict += " (" + doubts + ")"
	}
	fmt.Printf("seed=%d fingerprint=%#016x steps=%d virtual=%v %s\n", r.Seed, o.Fingerprint(), o.Steps(), o.Elapsed(), verdict)
	for _, gap := range o.Gaps {
		fmt.Fprintln(t.Output(), "not simulated:", gap)
	}
}

// progress returns a function that shows how far the diagnosis of a run has come. Without a terminal, it
// prints a line each minute.
//
//dst:ignore wallclock outside of worlds
func (co *console) progress(r *run) func(reruns, faults int) {
	printed := time.Now()
	return func(reruns, faults int) {
		line := fmt.Sprintf("diagnosing seed %d: %s, %s of Chaos left", r.Seed, text.Count(reruns, "rerun"), text.Count(faults, "fault"))
		if !co.sweep.ShowStatus(line) && time.Since(printed) >= time.Minute {
			printed = time.Now()
			co.say(co.t, line)
		}
	}
}

// notice gives the test a notice, and shows it at once.
func (co *console) notice(n notice.Notice) {
	co.sweep.Count.Notices.Add(n)
	if co.shows(n.ID) {
		co.show(n.Text())
	}
}

// noticeOnce is like notice, for a message that applies to all tests and is shown for only one.
func (co *console) noticeOnce(n notice.Notice) {
	co.general.Add(n)
	if co.shows(n.ID) {
		testbin.Notice(n.Text())
	}
}

// noticeBetweenRuns is like notice, for a caller that does not hold the lock running.
func (co *console) noticeBetweenRuns(n notice.Notice) {
	running.Lock()
	defer running.Unlock()
	co.notice(n)
}

// shows reports whether notices with an ID are shown as such. Those that fail a test are its errors.
func (co *console) shows(id notice.ID) bool { return co.set.Notices.Action(id) == notice.Show }

// action returns what becomes of a tally. A hint goes with a failure, and a seed's notice in a test with
// ExpectFailure may be an effect of its bug, so those count only if the user names them.
func (co *console) action(t *notice.Tally) notice.Action {
	mayBeEffect := co.opts.Expect != nil && t.Seeds > 0
	if (t.ID.IsHint() || mayBeEffect) && !co.set.Notices.Names(t.ID) {
		return notice.Hide
	}
	return co.set.Notices.Action(t.ID)
}

// showTallies shows those of some tallies that the user wants to see.
func (co *console) showTallies(tallies notice.Tallies) {
	for _, t := range tallies {
		if co.action(t) == notice.Show {
			co.show(t.Text())
		}
	}
}

// noticeUncounted shows what the summary of a sweep would, for the runs that none covers: saved
// failures, and the inputs of a fuzz test while the engine is off.
func (co *console) noticeUncounted(r *run) {
	subject := "the input"
	if r.file != nil {
		subject = r.file.Path
	} else if !co.fuzzing || testbin.Flag("fuzz") != "" {
		return
	}
	if r.out.Known {
		effect := ""
		if r.out.CutShort() {
			effect = ", and was not checked to its end"
		}
		co.notice(notice.KnownInInput.With(subject, effect, cause.Summary(r.out.Failures[0].Message)))
	}
	if r.out.Failed() {
		return
	}
	var tallies notice.Tallies
	for _, n := range r.out.Notices {
		n = n.Prefixed("in the run of " + subject + ", ")
		co.sweep.Count.Notices.Add(n)
		tallies.Add(n).AddDetail(r.Seed, n.Detail)
	}
	co.showTallies(tallies)
}

// noticeUnexpected shows the failures that have followed those of ExpectFailure, and do not match it.
func (co *console) noticeUnexpected() {
	_, later := co.sweep.Groups()
	for _, g := range later {
		if !co.opts.Expect.MatchString(g.Message) {
			co.notice(notice.UnexpectedFailure.With(g.Mildest, g.Message))
		}
	}
}

// failForNotices fails the test for the notices that -dst.notices forbids. It comes last, since a test
// that has failed gets fewer notices.
func (co *console) failForNotices() {
	co.t.Helper()
	for _, n := range co.general {
		co.sweep.Count.Notices.Add(n)
	}
	for _, t := range co.sweep.Count.Notices {
		t.Action = co.action(t)
		if t.Action != notice.Fail {
			continue
		}
		message := forbidden + t.Text()
		if t.Seeds > 0 && co.opts.Expect == nil { // one seed may lack the expected failure
			message += fmt.Sprintf("\nrerun: %s -dst.notices=%s=fail -dst.seed=%d", co.commands.Rerun, t.ID, t.Seed)
		}
		co.t.Logf("dst: %s", text.Printable(message))
		testbin.FailRecorded(co.t)
	}
}

const forbidden = "-dst.notices makes this a failure: "

// hintsOf returns the hints for the report of a run. Those that the user names are ordinary notices.
func (co *console) hintsOf(o *trial.Outcome) notice.List {
	return slices.DeleteFunc(o.Notices.Hints(), func(n notice.Notice) bool { return !co.shows(n.ID) || co.set.Notices.Names(n.ID) })
}

// checkPackage reports whether a package whose tests have all passed had its test data, and only
// notices that -dst.notices allows. It runs in the supervisor.
func checkPackage(all []*sweep.Sweep) (ok bool) {
	isRerun := setting.Last("seed") != "" // it replays no files
	if err := saved.CheckTestdata(); err != nil && !isRerun {
		fmt.Printf("dst: %s\n", text.Printable(err.Error()))
		return false
	}
	ok = true
	policy, _ := setting.Notices() // the tests have accepted it
	for _, n := range saved.Unclaimed(all) {
		switch policy.Action(n.ID) {
		case notice.Show:
			testbin.Notice(n.Text())
		case notice.Fail:
			fmt.Printf("dst: %s%s\n", forbidden, text.Printable(n.Text()))
			ok = false
		case notice.Hide:
		}
	}
	return ok
}
