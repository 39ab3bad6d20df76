package rig

import (
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/simnet"
)

// A session is a connection of the service to an SQL server.
type session struct {
	*simnet.Connection
	begin   *wire.Step // of its transaction, or nil
	wrote   bool       // that transaction has a write
	job     bool       // its latest statement is a background job's
	running bool       // the server has yet to respond to that statement
	used    bool       // a request has sent a statement on it
	actor   int        // that has sent the latest of those
}

func (w *watcher) session(c *simnet.Connection) *session {
	if i := slices.IndexFunc(w.sessions, func(s *session) bool { return s.Connection == c }); i >= 0 {
		return w.sessions[i]
	}
	w.sessions = append(slices.DeleteFunc(w.sessions, func(s *session) bool { return s.used && !s.Open() }), &session{Connection: c})
	return w.sessions[len(w.sessions)-1]
}

// follow updates the session's transaction for a step, and notes what the step does. With hidden,
// it may write to tables that it does not name.
func (s *session) follow(step *wire.Step, q *event.Query, hidden bool) {
	for _, statement := range q.Statements {
		writes := hidden || slices.ContainsFunc(statement.Tables, func(a event.Access) bool { return a.Verb != event.Select })
		step.Writes, s.wrote = step.Writes || writes, s.wrote || writes
		switch {
		case statement.Verb == event.Begin:
			s.begin, s.wrote = new(*step), false
		case statement.Verb == event.Rollback:
			s.begin, s.wrote = nil, false
		case statement.Verb == event.Commit, s.begin == nil:
			step.Commits = step.Commits || s.wrote
			s.begin, s.wrote = nil, false
		}
	}
}

func (s *session) inRequestsTransaction() bool { return s.begin != nil && s.used && !s.job && s.Open() }

// unended returns the start of a request's transaction that is still open, or nil.
func (w *watcher) unended() (begin *wire.Step) {
	server.Atomically(func() {
		if i := slices.IndexFunc(w.sessions, (*session).inRequestsTransaction); i >= 0 {
			begin = w.sessions[i].begin
		}
	})
	return begin
}

func (w *watcher) countConnections() (open, used int) {
	server.Atomically(func() {
		for _, s := range w.sessions {
			if s.Open() && !s.job {
				if open++; s.used {
					used++
				}
			}
		}
	})
	return open, used
}
