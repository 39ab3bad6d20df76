package requests

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
)

// The times for which the survey watches an idle service for background jobs.
const (
	idleBefore = 2 * time.Second
	idleAfter  = 6 * time.Minute
)

// A Request is one of the list, with what the hunt has learned about it.
type Request struct {
	*httpfile.Request
	Index   int
	Title   string        // such as "POST /users", and "POST /users #2" for the second one
	Clean   *wire.Outcome // in the survey; nil if it could not be sent
	Problem string        // why it was not judged, or not wholly; starts with its file and line
	Coverage

	ok      bool
	sent    wire.Request    // in the survey
	class   string          // equal for requests with the same statements
	uses    map[string]bool // the tables in those
	reads   map[string]bool // those of them that it reads
	changes []wire.Change   // without those that any request makes

	fingerprint uint64 // of every world in the state before it
	sightings   []*Sighting
	racer       *profile              // nil if it has no races
	met         []*Request            // the later ones that work in the state before it
	hasMet      [rounds]chan struct{} // closed when a round has added to met; nil if it gets no trials
}

// Coverage counts what the hunt has tried for a request.
type Coverage struct {
	Judged     bool     // it has had all of its trials
	Like       *Request // or nil; it has had no faults, since two earlier ones have the same statements
	Statements int      // that have had faults
	Pairs      int      // that have raced, including it with itself
	Missed     int      // trials whose statement was not reached
	Trials     int
	Worlds     int
	Resets     int    // errors that could only be resets
	Obstacle   string // the reason for one of those
}

// titleOf returns the method and the path as the file has them, with only the last part of each capture.
func titleOf(r *httpfile.Request) string {
	target := r.URL
	if _, rest, ok := strings.Cut(target, "://"); ok {
		target = rest
	}
	if i := strings.IndexByte(target, '/'); i >= 0 {
		target = target[i:]
	}
	target, _, _ = strings.Cut(target, "?")
	return r.Method + " " + capturePath.ReplaceAllString(target, "{{$1}}")
}

var capturePath = regexp.MustCompile(`\{\{[^{}]*\.(\w+)\s*\}\}`)

// OK reports whether the request has succeeded in the survey.
func (r *Request) OK() bool { return r.ok }

// survey sends the list once to each port, until all of it works. It keeps the best port.
func (h *Hunt) survey() error {
	ports, best := h.service.setup.Ports, -1
	var setup wire.Setup
	for i := 0; i < len(ports) && best < len(h.file.Requests); i++ {
		h.service.setup.Ports = slices.Concat(ports[i:], ports[:i])
		list, background, err := h.sendList()
		if err != nil {
			return err
		}
		if n := len(slices.DeleteFunc(slices.Clone(list), func(r *Request) bool { return !r.OK() })); n > best {
			best, h.Requests, setup = n, list, h.service.setup
			setup.Background = background
		}
	}
	h.service.setup, h.helpers = setup, findHelpers(h.Requests)
	err := h.learnPolicy()
	for _, r := range h.Requests {
		if r.Clean != nil {
			r.summarize(h.policy, setup.Background)
		}
	}
	return err
}

func (h *Hunt) sendList() (list []*Request, background wire.Background, err error) {
	w, err := h.service.NewWorld()
	if err != nil {
		return nil, background, err
	}
	defer w.Close()
	if _, err := w.run(wire.Trial{Pause: idleBefore, Learn: true}); err != nil {
		return nil, background, err
	}
	session, titles := h.file.NewSession(), map[string]int{}
	for i, written := range h.file.Requests {
		r := &Request{Request: written, Index: i, Title: titleOf(written)}
		if titles[r.Title]++; titles[r.Title] > 1 {
			r.Title += fmt.Sprint(" #", titles[r.Title])
		}
		list = append(list, r)
		req, err := session.Bind(written)
		if err != nil {
			r.Problem = err.Error()
			continue
		}
		if r.Clean, err = w.run(wire.Trial{Request: &req, Keep: true, Learn: true}); err != nil {
			return nil, background, fmt.Errorf("%s: %w", h.locate(r), err)
		}
		r.sent = req
		session.Capture(written, req, r.Clean.Replies[0].Last)
		if r.ok = r.Clean.Replies[0].OK() && !judge.IsRefusal(r.Clean); !r.ok {
			r.Problem = fmt.Sprintf("%s: expected %s to succeed without faults, found %s", h.locate(r), r.Title, failure(r.Clean))
		} else if begin := r.Clean.Unended; begin != nil {
			r.Problem = fmt.Sprintf("%s: expected %s to end its transaction, found it still open, so it gets no faults; fix that first (%v)",
				h.locate(r), r.Title, event.Innermost(begin.Stack))
		}
	}
	o, err := w.run(wire.Trial{Pause: idleAfter, Learn: true})
	if err != nil {
		return nil, background, err
	}
	return list, o.Background, nil
}

func (h *Hunt) locate(r *Request) string { return fmt.Sprint(h.file.Path, ":", r.Line) }

// failure describes a request that has failed in a clean run, with the likely remedy.
func failure(o *wire.Outcome) string {
	reply, remedy := o.Replies[0], "correct the request, or remove it"
	switch call := slices.IndexFunc(o.Steps, func(s wire.Step) bool { return s.Unanswered }); {
	case reply.Hung:
		return "no whole response within two minutes; remove a stream or a long poll from the list, " +
			"or else look for a lock or a pooled connection that this request or an earlier one keeps"
	case o.Crash != nil:
		return text.FirstLine(o.Crash.Message) + "; " + remedy
	case call >= 0:
		method, url, _ := strings.Cut(o.Steps[call].Label, " ")
		remedy = fmt.Sprintf(`its call got the response {}, so add a line such as # @respond %s https://%s 200 {"id": 1}`, method, url)
	case reply.Last.Status == http.StatusUnauthorized || reply.Last.Status == http.StatusForbidden:
		remedy = "check its credentials, rights and CSRF token; the account must come from the list or the schema"
	case reply.Last.Status == http.StatusNotFound:
		remedy = "check the path, and create the object earlier in the list"
	case reply.Last.Status == 0 || reply.Last.Status >= http.StatusInternalServerError:
		remedy = "check the schema (-with) and the settings (-env)"
		if o.SQLError != "" {
			remedy += ", since the database returned " + text.Shorten(o.SQLError, 200)
		} else if len(o.Output) > 0 {
			remedy += "\nlast output: " + errlog.Reason(o.Output)
		}
	}
	return describeReply(reply) + "; " + remedy
}

// summarize notes what a request touches.
func (r *Request) summarize(policy judge.Policy, background wire.Background) {
	r.uses = map[string]bool{}
	r.reads = map[string]bool{}
	var sites []wire.Site
	for _, s := range r.Clean.Steps {
		if slices.Contains(background.Sites, s.Site) {
			continue
		}
		sites = append(sites, s.Site)
		for _, table := range s.Tables {
			r.uses[table] = true
			r.reads[table] = r.reads[table] || !slices.Contains(s.Written, table)
		}
	}
	r.class = fmt.Sprint(r.Method, sites)
	r.changes = policy.Work(r.Clean)
	for _, c := range r.changes { // foreign keys and triggers reach further tables
		r.uses[wire.BareName(c.Table)] = true
	}
}

// touches reports whether r changes a table that other uses.
func (r *Request) touches(other *Request) bool {
	return slices.ContainsFunc(r.changes, func(c wire.Change) bool { return other.uses[wire.BareName(c.Table)] })
}

// perClass is how many requests with the same statements get faults, and how many race with a request.
const perClass = 2

// rivals returns the other writing requests that may conflict with r, the nearest in the list first.
func (h *Hunt) rivals(r *Request) (list []*Request) {
	distance := func(other *Request) int { return max(other.Index-r.Index, r.Index-other.Index) }
	count := map[string]int{}
	for _, other := range slices.SortedStableFunc(slices.Values(h.Requests), func(a, b *Request) int { return cmp.Compare(distance(a), distance(b)) }) {
		if other != r && other.OK() && len(other.changes) > 0 && (r.touches(other) || other.touches(r)) && count[other.class] < perClass {
			count[other.class]++
			list = append(list, other)
		}
	}
	return list
}
