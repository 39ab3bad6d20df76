package rig

import (
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/sched"
)

// isJob reports whether a step belongs to a background job. An ordinary executable has no stacks and
// shares its threads, so only the text of its statements can tell.
func (w *watcher) isJob(step *wire.Step, inJobsTransaction bool) bool {
	goroutine, opaque := sched.CurrentGoroutine(), step.Stack == nil
	if w.learning && (!opaque || strings.Contains(step.Label, " ")) {
		w.jobSites[step.Site] = true
		for _, table := range step.Tables {
			w.jobTables[table] = true
		}
	}
	if w.jobSites[step.Site] && !opaque {
		w.jobs[goroutine] = true
	}
	return w.jobSites[step.Site] || w.jobs[goroutine] || inJobsTransaction
}

// delayJob holds a job's statement during a trial, unless its transaction may have locks.
func (w *watcher) delayJob(s *session, inTransaction bool, verdict *point.Verdict) {
	if w.holdsJobs && !inTransaction {
		release, begin := verdict.Suspend(), s.begin
		s.begin = nil
		w.heldJobs = append(w.heldJobs, func() {
			w.unread, s.running, s.begin = true, true, begin
			release()
		})
		return
	}
	if w.unread, s.running = true, true; w.window != nil {
		w.window.outcome.Disturbed = true
	}
}

func (w *watcher) jobInProgress() (busy bool) {
	server.Atomically(func() {
		busy = slices.ContainsFunc(w.sessions, func(s *session) bool { return s.job && (s.running || s.begin != nil) && s.Open() })
	})
	return busy
}

func (w *watcher) releaseJobs() {
	server.Atomically(func() {
		for _, release := range w.heldJobs {
			release()
		}
		w.heldJobs, w.holdsJobs = nil, false
	})
}
