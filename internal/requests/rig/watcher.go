package rig

import (
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/requests/wire"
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
	routines []string // the stored functions that may write

	process         *sched.Process  // of the service, once it has used the network
	requestMessages map[string]bool // the labels of the messages that requests have sent

	window   *window       // nil between trials
	messages []wire.Change // since the rows were restored
	active   time.Duration // when a request last did something

	unread    bool // the rows may have changed since they were read
	usedCache bool // since Redis was restored

	// Background jobs wait at their statements during a trial, so that they change nothing there.
	jobSites    map[wire.Site]bool
	jobTables   map[string]bool
	jobMessages map[string]bool
	unanswered  []string        // among those
	jobs        map[uint32]bool // goroutines that have been at those sites
	learning    bool
	holdsJobs   bool
	heldJobs    []func() // releases them
}

func newWatcher(setup *wire.Setup) watcher {
	w := watcher{kinds: map[string]customary.Server{}, places: map[placeKey]*place{}, queries: map[string]*event.Query{},
		jobSites: map[wire.Site]bool{}, jobMessages: map[string]bool{}, jobs: map[uint32]bool{},
		jobTables: map[string]bool{}, requestMessages: map[string]bool{}}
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
	cut       *session // that is reset when the service has read from it, or nil
	suspended func()   // releases the call at which it happens, or nil
}

func newWindow(t *wire.Trial, o *wire.Outcome) *window {
	return &window{trial: t, outcome: o, armed: t.Action != wire.Clean,
		counts: [2]map[wire.Site]int{{}, {}}, actors: map[uint32]int{}, pending: map[*session]int{}}
}

// visited is the hook for fault points.
func (w *watcher) visited(v *track.Visit, verdict *point.Verdict) {
	if v.Host == serviceHost && v.Op == point.Send {
		w.process = sched.CurrentProcess()
	}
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
		w.responding(s, v, verdict)
	case v.Op == point.Receive && v.Client && w.window != nil:
		if i, ok := w.window.pending[s]; ok {
			step := &w.window.outcome.Steps[i]
			step.Late, w.active = w.window.ended[step.Actor], v.At
			delete(w.window.pending, s)
		}
		if w.window.cut == s {
			w.window.cut = nil
			c.ResetClient()
		}
	}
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
		nameTables(&step, q)
		s.follow(&step, q, w.hidesWrite(step))
		if w.kinds[s.Server] == customary.MySQL {
			step.Locks = step.Writes || lockingRead.MatchString(step.SQL)
		}
		if s.job = w.isJob(&step, inTransaction && s.job); !s.job {
			w.unread, s.running, w.active = true, true, v.At
			if w.record(s, &step); step.Hit {
				w.act(s, v, i, verdict)
			}
		} else if i == 0 {
			w.delayJob(s, inTransaction, verdict)
		}
	}
}

var lockingRead = regexp.MustCompile(`(?i)\b(FOR\s+(UPDATE|SHARE)|IN\s+SHARE\s+MODE)\b`)

// opaqueWrites lists the statements that may write, although they are not parsed as writes of a table.
var opaqueWrites = []string{"CALL", "DO", "EXECUTE", "COPY", "TRUNCATE"}

// hidesWrite reports whether a step is one of those, or calls a stored function.
func (w *watcher) hidesWrite(step wire.Step) bool {
	if verb, _, _ := strings.Cut(step.Label, " "); slices.Contains(opaqueWrites, verb) {
		return true
	} else if len(w.routines) == 0 {
		return false
	}
	for text := range strings.SplitAfterSeq(strings.ToLower(step.SQL), "(") {
		words := strings.FieldsFunc(text, func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
		if strings.HasSuffix(text, "(") && len(words) > 0 && slices.Contains(w.routines, words[len(words)-1]) {
			return true
		}
	}
	return false
}

// record completes a step of a request, and adds it to the outcome.
func (w *watcher) record(s *session, step *wire.Step) {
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
	if s.actor = actor; step.Writes && step.Commits {
		step.Escapes = slices.ContainsFunc(w.sessions, func(t *session) bool { return t.inRequestsTransaction() && t.actor == actor })
	}
	if step.Hit = win.armed && actor == 0 && step.Point == win.trial.At; step.Hit {
		win.armed, win.outcome.Hit = false, true
	}
	win.outcome.Steps = append(win.outcome.Steps, *step)
}

// act starts the trial's action at the latest step, which is statement i of a visit.
func (w *watcher) act(s *session, v *track.Visit, i int, verdict *point.Verdict) {
	win := w.window
	switch step := win.outcome.Steps[len(win.outcome.Steps)-1]; {
	case win.trial.Action == wire.Hold:
		win.suspended = verdict.Suspend()
	case !win.trial.Action.Rejects():
		win.target = s
	case !v.Rejectable():
		win.outcome.Obstacle = v.Obstacle()
		s.ResetClient()
	case win.trial.Action == wire.Deadlock:
		v.Reject(verdict, point.Deadlock)
		s.begin = nil
	case step.Label == "COMMIT": // code that retries transactions does so after this error
		v.Reject(verdict, point.Deadlock)
	default:
		v.RejectFrom(verdict, point.Timeout, i)
		if step.Label == "BEGIN" {
			s.begin = nil
		}
	}
}

// responding is called before an SQL server writes to the service.
func (w *watcher) responding(s *session, v *track.Visit, verdict *point.Verdict) {
	win := w.window
	if s.running = false; win == nil {
		return
	}
	i, pending := win.pending[s]
	if !pending {
		return
	}
	read, write := protocol.MySQLResult, v.Call.Payload.Peek(v.Size)
	if w.kinds[s.Server] == customary.Postgres {
		read = protocol.PostgresResult
	}
	result := read(write)
	if win.outcome.Steps[i].HasRows = result.SecondRow > 0; result.Error != "" && !win.trial.Action.Rejects() {
		win.outcome.SQLError, win.outcome.Deadlock = result.Error, win.outcome.Deadlock || result.Deadlock
	}
	if win.target != s {
		return
	}
	step := &win.outcome.Steps[i]
	step.Late = win.ended[step.Actor] // the service may never receive this response
	win.target = nil
	switch {
	case win.trial.Action == wire.Kill:
		win.suspended = verdict.Suspend()
	case win.trial.Action == wire.Cut && result.SecondRow > 0:
		verdict.Send, win.cut = slices.Clone(write[:result.SecondRow]), s
	default:
		s.ResetClient()
	}
}

func (w *watcher) query(sql string) *event.Query {
	if w.queries[sql] == nil {
		w.queries[sql] = protocol.ParseQuery(sql, nil)
	}
	return w.queries[sql]
}
