package rig

import (
	"fmt"
	"hash/fnv"
	"net/http"
	"net/url"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/service/launch"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// maxSteps bounds the steps that an outcome lists.
const maxSteps = 2000

// A watcher follows the statements of the service at its fault points, and acts on them.
type watcher struct {
	net      *simnet.Network
	kinds    map[string]customary.Server // by host
	sessions []*session
	places   map[placeKey]*place
	queries  map[string]*event.Query

	window   *window       // nil between trials
	messages []wire.Change // since the rows were restored
	active   time.Duration // when a request last did something

	unread    bool // the rows may have changed since they were read
	usedCache bool // since Redis was restored

	// Background jobs wait at their statements during a trial, so that they change nothing there.
	jobSites    map[wire.Site]bool
	jobMessages map[string]bool
	jobs        map[uint32]bool // goroutines that have been at those sites
	learning    bool
	holdsJobs   bool
	heldJobs    []func() // releases them
}

func newWatcher(setup *wire.Setup) watcher {
	w := watcher{kinds: map[string]customary.Server{}, places: map[placeKey]*place{}, queries: map[string]*event.Query{},
		jobSites: map[wire.Site]bool{}, jobMessages: map[string]bool{}, jobs: map[uint32]bool{}}
	for _, s := range setup.Servers {
		w.kinds[s.Host] = s.Kind
	}
	for _, site := range setup.Background.Sites {
		w.jobSites[site] = true
	}
	for _, table := range setup.Background.Messages {
		w.jobMessages[table] = true
	}
	return w
}

// A session is a connection of the service to an SQL server.
type session struct {
	*simnet.Connection
	begin   *wire.Step // of its transaction, or nil
	wrote   bool       // that transaction has a write
	job     bool       // its latest statement is a background job's
	running bool       // the server has yet to respond to that statement
	used    bool       // a request has sent a statement on it
}

// A window is the time in which the requests of a trial run.
type window struct {
	trial   *wire.Trial
	outcome *wire.Outcome

	// By actor.
	ended, redirected []bool
	counts            [2]map[wire.Site]int

	actor   int              // that was last started or released
	actors  map[uint32]int   // by goroutine
	pending map[*session]int // the index of the step whose result the service awaits

	armed     bool     // the action may still happen
	target    *session // on which it waits for the server's response, or nil
	suspended func()   // releases the call at which it happens, or nil
}

func newWindow(t *wire.Trial, o *wire.Outcome) *window {
	return &window{trial: t, outcome: o, armed: t.Action != wire.Clean,
		counts: [2]map[wire.Site]int{{}, {}}, actors: map[uint32]int{}, pending: map[*session]int{}}
}

// visited is the hook for fault points.
func (w *watcher) visited(v *track.Visit, verdict *point.Verdict) {
	c := v.Connection
	if c == nil || c.Client != serviceHost || w.kinds[c.Server] == "" {
		return
	} else if !w.kinds[c.Server].SQL() {
		w.usedCache = true
		return
	}
	s := w.session(c)
	switch {
	case v.Op == point.Send && !v.After && v.Client:
		w.sending(s, v, verdict)
	case v.Op == point.Send && !v.After:
		w.responding(s, verdict)
	case v.Op == point.Receive && v.Client && w.window != nil:
		if i, ok := w.window.pending[s]; ok {
			step := &w.window.outcome.Steps[i]
			step.Late, w.active = w.window.ended[step.Actor], v.At
			delete(w.window.pending, s)
		}
	}
}

func (w *watcher) session(c *simnet.Connection) *session {
	if i := slices.IndexFunc(w.sessions, func(s *session) bool { return s.Connection == c }); i >= 0 {
		return w.sessions[i]
	}
	w.sessions = append(slices.DeleteFunc(w.sessions, func(s *session) bool { return s.used && !s.Open() }), &session{Connection: c})
	return w.sessions[len(w.sessions)-1]
}

// housekeeping lists the statements that only concern a session. They come and go with connections.
var housekeeping = []string{"SET", "SHOW", "USE", "RESET", "DISCARD", "DEALLOCATE", "LISTEN", "UNLISTEN"}

// sending is called before the service writes to an SQL server.
func (w *watcher) sending(s *session, v *track.Visit, verdict *point.Verdict) {
	for i, statement := range v.Statements {
		q := w.query(statement.SQL)
		if slices.Contains(housekeeping, statement.Label) && len(q.Statements) < 2 {
			continue
		}
		if statement.Label == "START TRANSACTION" {
			statement.Label = "BEGIN"
		}
		p := w.place(statement)
		step := wire.Step{Point: wire.Point{Site: p.site}, Label: statement.Label, SQL: statement.SQL, Stack: p.stack}
		inTransaction := s.begin != nil
		s.follow(&step, q)
		if s.job = w.isJob(&step, inTransaction && s.job); !s.job {
			w.unread, s.running, w.active = true, true, v.At
			w.record(s, step, v, verdict)
		} else if i == 0 {
			w.delayJob(s, inTransaction, verdict)
		}
	}
}

// follow updates the session's transaction for a step, and notes what the step does.
func (s *session) follow(step *wire.Step, q *event.Query) {
	for _, statement := range q.Statements {
		writes := slices.ContainsFunc(statement.Tables, func(a event.Access) bool { return a.Verb != event.Select })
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

// isJob reports whether a step belongs to a background job. An ordinary executable has no stacks and
// shares its threads, so only the text of its statements can tell.
func (w *watcher) isJob(step *wire.Step, inJobsTransaction bool) bool {
	goroutine, opaque := sched.CurrentGoroutine(), step.Stack == nil
	if w.learning && (!opaque || strings.Contains(step.Label, " ")) {
		w.jobSites[step.Site] = true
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

// record adds a step of a request to the outcome, and starts the trial's action if this is its point.
func (w *watcher) record(s *session, step wire.Step, v *track.Visit, verdict *point.Verdict) {
	win := w.window
	if win == nil || len(win.outcome.Steps) == maxSteps {
		return
	}
	actor, known := win.actors[sched.CurrentGoroutine()]
	if !known || step.Stack == nil {
		actor = win.actor
	}
	step.Actor, step.Nth, step.Redirected = actor, win.counts[actor][step.Site], win.redirected[actor]
	win.actors[sched.CurrentGoroutine()], win.pending[s], s.used = actor, len(win.outcome.Steps), true
	win.counts[actor][step.Site]++
	step.Overtakes = win.actor == 1
	if step.Hit = win.armed && actor == 0 && step.Point == win.trial.At; step.Hit {
		win.armed, win.outcome.Hit = false, true
		w.act(s, step, v, verdict)
	}
	win.outcome.Steps = append(win.outcome.Steps, step)
}

func (w *watcher) act(s *session, step wire.Step, v *track.Visit, verdict *point.Verdict) {
	switch win := w.window; {
	case win.trial.Action == wire.Hold:
		win.suspended = verdict.Suspend()
	case win.trial.Action != wire.Error:
		win.target = s
	case !v.Rejectable():
		hook.Of(w.net).ResetClient(s.Connection)
	case step.Label == "COMMIT": // code that retries transactions does so after this error
		v.Reject(verdict, point.Deadlock)
	default:
		v.Reject(verdict, point.Timeout)
		if step.Label == "BEGIN" {
			s.begin = nil
		}
	}
}

// responding is called before an SQL server writes to the service.
func (w *watcher) responding(s *session, verdict *point.Verdict) {
	s.running = false
	if win := w.window; win != nil && win.target == s {
		if win.target = nil; win.trial.Action == wire.Kill {
			win.suspended = verdict.Suspend()
		} else {
			hook.Of(w.net).ResetClient(s.Connection)
		}
	}
}

// unended returns the start of a request's transaction that is still open, or nil.
func (w *watcher) unended() (begin *wire.Step) {
	server.Atomically(func() {
		if i := slices.IndexFunc(w.sessions, func(s *session) bool { return s.begin != nil && s.used && !s.job && s.Open() }); i >= 0 {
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

func (w *watcher) query(sql string) *event.Query {
	if w.queries[sql] == nil {
		w.queries[sql] = protocol.ParseQuery(sql, nil)
	}
	return w.queries[sql]
}

// A place is where the service sends a statement.
type place struct {
	site  wire.Site
	stack []event.Frame
}

type placeKey struct {
	label string
	pcs   [160]uintptr
}

// place returns the place of a statement that the calling goroutine sends. Frames of libraries are
// left out, since they differ with the state of a connection.
func (w *watcher) place(s protocol.Statement) *place {
	key := placeKey{label: s.Label}
	depth := runtime.Callers(1, key.pcs[:])
	if p := w.places[key]; p != nil {
		return p
	}
	p, hash := &place{stack: ownFrames(event.ProgramStack(slices.Clone(key.pcs[:depth])))}, fnv.New64()
	if p.stack == nil {
		fmt.Fprint(hash, point.Mask(s.SQL))
	} else {
		w.places[key] = p
	}
	for _, f := range p.stack {
		fmt.Fprint(hash, f.Function, f.Line)
	}
	fmt.Fprint(hash, s.Label)
	p.site = wire.Site(hash.Sum64())
	return p
}

// received is called when another host has got a message from the service.
func (w *watcher) received(m launch.Message) {
	sched.Enter()
	defer sched.Leave()
	c := wire.Change{Op: wire.Mail, New: []wire.Field{{Name: wire.MailTo, Value: strings.Join(m.To, ",")}, {Name: wire.MailSubject, Value: m.Subject}}}
	step := wire.Step{Label: "mail to " + c.New[0].Value, Writes: true}
	if req := m.Request; req != nil {
		c = wire.Change{Op: wire.Call, Table: req.Method + " " + req.Host, New: []wire.Field{
			{Name: wire.CallTarget, Value: req.RequestURI}, {Name: wire.CallBody, Value: string(m.Body)},
			{Name: wire.IdempotencyKey, Value: req.Header.Get(wire.IdempotencyKey)},
		}}
		step = wire.Step{Label: c.Table + req.URL.Path, Writes: hasEffect(req, m.Body), Unanswered: !m.Fixed}
	}
	kind := point.Mask(step.Label)
	if w.learning {
		w.jobMessages[kind] = true
	}
	if win := w.window; win != nil && !w.jobMessages[kind] && len(win.outcome.Steps) < maxSteps {
		step.Actor, step.Overtakes, w.active = win.actor, win.actor == 1, w.net.World().Elapsed()
		if win.outcome.Steps = append(win.outcome.Steps, step); step.Writes {
			w.messages = append(w.messages, c)
		}
	}
}

// hasEffect reports whether a request may change something at its server. Safe methods do not, and
// neither does a request for an OAuth token.
func hasEffect(req *http.Request, body []byte) bool {
	form, _ := url.ParseQuery(string(body)) // other bodies have no such field
	return !slices.Contains([]string{http.MethodGet, http.MethodHead, http.MethodOptions}, req.Method) && !form.Has("grant_type")
}
