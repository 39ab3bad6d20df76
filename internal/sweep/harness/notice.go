package harness

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/coverage"
	"github.com/dstkit/dst/internal/sweep/saved"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// notice gives the test a notice, and shows it at once.
func (h *harness) notice(n notice.Notice) {
	h.sweep.Count.Notices.Add(n)
	if h.shows(n.ID) {
		h.show(n.Text())
	}
}

// noticeOnce is like notice, for a message that applies to all tests and is shown for only one.
func (h *harness) noticeOnce(n notice.Notice) {
	h.general.Add(n)
	if h.shows(n.ID) {
		testbin.Notice(n.Text())
	}
}

// noticeBetweenRuns is like notice, for a caller that does not hold the lock running.
func (h *harness) noticeBetweenRuns(n notice.Notice) {
	running.Lock()
	defer running.Unlock()
	h.notice(n)
}

// shows reports whether notices with an ID are shown as such. Those that fail a test are its errors.
func (h *harness) shows(id notice.ID) bool { return h.set.Notices.Action(id) == notice.Show }

// action returns what becomes of a tally. A hint goes with a failure, and a seed's notice in a test with
// ExpectFailure may be an effect of its bug, so those count only if the user names them.
func (h *harness) action(t *notice.Tally) notice.Action {
	mayBeEffect := h.opts.Expect != nil && t.Seeds > 0 && t.ID != notice.PacketsMissing.ID
	if (t.ID.IsHint() || mayBeEffect) && !h.set.Notices.Names(t.ID) {
		return notice.Hide
	}
	return h.set.Notices.Action(t.ID)
}

// showTallies shows those of some tallies that the user wants to see.
func (h *harness) showTallies(tallies notice.Tallies) {
	for _, t := range tallies {
		if h.action(t) == notice.Show {
			h.show(t.Text())
		}
	}
}

// noticeSeeds shows the notices of the seeds, and those that follow from their probes.
func (h *harness) noticeSeeds() {
	h.t.Helper()
	all := &h.sweep.Count.Notices
	pending := slices.DeleteFunc(slices.Clone(*all), func(t *notice.Tally) bool { return t.Seeds == 0 })
	if h.opts.Expect == nil { // failing runs end early, so they miss probes
		opts := coverage.Options{AllowMissed: h.opts.Missed, Merged: h.requested && h.set.JSON != ""}
		h.sweep.Count.Probes = coverage.Check(h.t, h.sweep.Probes, opts, func(n notice.Notice) {
			t := all.Add(n)
			if !slices.Contains(pending, t) {
				pending = append(pending, t)
			}
		})
	}
	h.showTallies(pending)
	if starved := report.EffectsOf(h.sweep.Probes).Starved(); starved != "" && h.isSearch() {
		h.notice(notice.Starved.With(starved))
	}
}

// isSearch reports whether the user has asked for seeds in order to find new failures.
func (h *harness) isSearch() bool { return h.requested && h.opts.Expect == nil && h.opts.Tool == nil }

// noticeUncounted shows what the summary of a sweep would, for the runs that none covers: saved
// failures, and the inputs of a fuzz test while the engine is off.
func (h *harness) noticeUncounted(r *run) {
	subject := "the input"
	if r.file != nil {
		subject = r.file.Path
	} else if !h.fuzzing || testbin.Flag("fuzz") != "" {
		return
	}
	if r.out.CutShort() {
		h.notice(notice.KnownEndsInput.With(subject, text.FirstLine(r.out.Failures[0].Message)))
	} else if r.out.Known {
		h.notice(notice.KnownInInput.With(subject, text.FirstLine(r.out.Failures[0].Message)))
	}
	if r.out.Failed() {
		return
	}
	var tallies notice.Tallies
	for _, n := range r.out.Notices {
		n = n.Prefixed("in the run of " + subject + ", ")
		h.sweep.Count.Notices.Add(n)
		tallies.Add(n).AddDetail(r.Seed, n.Detail)
	}
	h.showTallies(tallies)
}

// noticeUnexpected shows the failures that have followed those of ExpectFailure, and do not match it.
func (h *harness) noticeUnexpected() {
	_, later := h.sweep.Groups()
	for _, g := range later {
		if !h.opts.Expect.MatchString(g.Message) {
			h.notice(notice.UnexpectedFailure.With(g.Mildest, g.Message))
		}
	}
}

// failForNotices fails the test for the notices that -dst.notices forbids. It comes last, since a test
// that has failed gets fewer notices.
func (h *harness) failForNotices() {
	h.t.Helper()
	for _, n := range h.general {
		h.sweep.Count.Notices.Add(n)
	}
	for _, t := range h.sweep.Count.Notices {
		t.Action = h.action(t)
		if t.Action != notice.Fail {
			continue
		}
		message := forbidden + t.Text()
		if t.Seeds > 0 && h.opts.Expect == nil { // one seed may lack the expected failure
			message += fmt.Sprintf("\nrerun: %s -dst.notices=%s=fail -dst.seed=%d", h.commands.Rerun, t.ID, t.Seed)
		}
		h.t.Logf("dst: %s", text.Printable(message))
		testbin.FailRecorded(h.t)
	}
}

const forbidden = "-dst.notices makes this a failure: "

// hintsOf returns the hints for the report of a run. Those that the user names are ordinary notices.
func (h *harness) hintsOf(o *trial.Outcome) notice.List {
	return slices.DeleteFunc(o.Notices.Hints(), func(n notice.Notice) bool { return !h.shows(n.ID) || h.set.Notices.Names(n.ID) })
}

// checkPackage gives the notices about a package whose tests have all passed, and reports whether
// -dst.notices allows them. It runs in the supervisor.
func checkPackage(all []*sweep.Sweep) (ok bool) {
	ok = true
	policy, _ := setting.Notices() // the tests have accepted it
	for _, n := range slices.Concat(saved.Unclaimed(all), saved.MissingTestdata()) {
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
