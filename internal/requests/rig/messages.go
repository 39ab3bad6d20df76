package rig

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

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
		step = wire.Step{Label: c.Table + req.URL.Path, Writes: hasEffect(req, m.Body), Unanswered: !m.Fixed}
	}
	kind := point.Mask(step.Label)
	if w.learning {
		if w.jobMessages[kind] = true; step.Unanswered && !slices.Contains(w.unanswered, kind) {
			w.unanswered = append(w.unanswered, kind)
		}
	}
	if win := w.window; win != nil && !w.jobMessages[kind] && len(win.outcome.Steps) < maxSteps {
		step.Actor, step.Overtakes, w.active = win.actor, win.actor == 1, w.net.World().Elapsed()
		if win.outcome.Steps = append(win.outcome.Steps, step); step.Writes {
			w.messages = append(w.messages, c)
		}
	}
}

var queryPath = regexp.MustCompile(`(?i)(verify|validate|validation|check|search|query|lookup|introspect|quotes?)/?$`)

// hasEffect reports whether a request may change something at its server. Safe methods do not. Neither
// does a request for an OAuth token, or one whose path says that it only asks.
func hasEffect(req *http.Request, body []byte) bool {
	form, _ := url.ParseQuery(string(body)) // other bodies have no such field
	return !slices.Contains([]string{http.MethodGet, http.MethodHead, http.MethodOptions}, req.Method) &&
		!form.Has("grant_type") && !queryPath.MatchString(req.URL.Path)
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
