package rig

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"maps"
	"net/http"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/service/launch"
	"github.com/dstkit/dst/sched"
)

// received is called when another host has got a message from the service.
func (w *watcher) received(m launch.Message) {
	sched.Enter()
	defer sched.Leave()
	c := wire.Change{Op: wire.Mail, New: []wire.Field{{Name: wire.MailTo, Value: strings.Join(m.To, ",")}, {Name: wire.MailSubject, Value: m.Subject}}}
	step := wire.Step{Label: "mail to " + c.New[0].Value, Writes: true}
	if req := m.Request; req != nil {
		c = wire.Change{Op: wire.Call, Table: req.Method + " " + req.Host, New: []wire.Field{
			{Name: wire.CallTarget, Value: req.RequestURI}, {Name: wire.CallBody, Value: string(m.Body)},
			{Name: wire.IdempotencyKey, Value: idempotencyKey(req.Header, m.Body)},
		}}
		step = wire.Step{Label: c.Table + req.URL.Path, Unanswered: !m.Fixed}
		step.Writes = !slices.Contains([]string{http.MethodGet, http.MethodHead, http.MethodOptions}, req.Method)
	}
	kind := point.Mask(step.Label)
	senders := w.senders(c.Op)
	if w.learning {
		w.jobMessages[kind] = true
		for _, s := range senders {
			w.jobSites[s.site] = true
		}
		if step.Unanswered && !slices.Contains(w.unanswered, kind) {
			w.unanswered = append(w.unanswered, kind)
		}
	}
	win := w.window
	if win == nil || len(win.outcome.Steps) == maxSteps || w.isJobMessage(kind, senders) {
		return
	}
	if len(senders) == 1 {
		step.Stack = senders[0].stack
	}
	step.Actor = win.actor
	step.Overtakes = win.actor == 1
	win.outcome.Steps = append(win.outcome.Steps, step)
	w.active = w.net.World().Elapsed()
	w.requestMessages[kind] = true
	w.messages = append(w.messages, c)
}

// A sender is a goroutine of the service that is blocked until another host responds.
type sender struct {
	place
	goroutine uint32
}

// awaitsResponse has the function in which the sender of each kind of message blocks.
var awaitsResponse = map[wire.Op]string{
	wire.Call: "net/http.(*persistConn).roundTrip",
	wire.Mail: "net/textproto.(*Reader).ReadResponse",
}

// senders returns the goroutines that may have sent the message that has just arrived. The writer of
// its connection does not tell, since net/http shares that goroutine among all callers.
func (w *watcher) senders(op wire.Op) (list []sender) {
	if w.process == nil {
		return nil
	}
	parents := w.net.World().Parents()
	creators := map[uint32]uintptr{}
	awaits := func(pc uintptr) bool { return runtime.FuncForPC(pc-1).Name() == awaitsResponse[op] }
	for g := range w.process.Inspect() {
		creators[g.Number] = g.Creator
		if slices.ContainsFunc(g.Stack, awaits) {
			stack := ownFrames(event.ProgramStack(g.Stack))
			list = append(list, sender{place{stack: stack}, g.Number})
		}
	}
	for i, s := range list {
		// A job and a request may start goroutines with equal stacks.
		origin := event.ProgramStack([]uintptr{creators[s.goroutine], creators[parents[s.goroutine]]})
		hash := fnv.New64()
		fmt.Fprint(hash, s.stack, origin)
		list[i].site = wire.Site(hash.Sum64())
	}
	return list
}

// isJobMessage reports whether a background job has sent a message. Its label decides only if the
// sender is unknown, or if a job and a request are both sending.
func (w *watcher) isJobMessage(label string, senders []sender) bool {
	jobs := 0
	for _, s := range senders {
		if w.jobSites[s.site] || w.jobs[s.goroutine] {
			jobs++
		}
	}
	switch {
	case len(senders) == 0:
	case jobs == 0:
		return false
	case jobs == len(senders):
		return true
	case w.jobMessages[label] && w.requestMessages[label]:
		w.window.outcome.Disturbed = true
	}
	return w.jobMessages[label]
}

var keyName = regexp.MustCompile(`(?i)idempoten|deduplication|^paypal-request-id$|^client_?(request_?)?token$`)

// idempotencyKey returns the header or the JSON field by which a server recognizes a repetition, or "".
func idempotencyKey(header http.Header, body []byte) string {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(body, &fields) // other bodies have no fields
	for _, name := range slices.Concat(slices.Sorted(maps.Keys(header)), slices.Sorted(maps.Keys(fields))) {
		if keyName.MatchString(name) {
			return cmp.Or(header.Get(name), string(fields[name]))
		}
	}
	return ""
}
