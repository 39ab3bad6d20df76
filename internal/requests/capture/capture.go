// Package capture turns recorded HTTP exchanges into a list of requests that can be sent again.
// Values that came from earlier responses, such as ids and tokens, become variables.
package capture

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/wire"
)

// An Exchange is a request with its own response. Each hop of a redirect is an exchange.
type Exchange struct {
	Request  wire.Request
	Response wire.Response
}

var uuid = regexp.MustCompile(`(?i)^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$`)

var credential = regexp.MustCompile(`(?i)passw|pwd|secret|token|api.?key|auth(orization|$)|^cookie |credential|signature`)

// List returns the requests to the host with the most activity, without those that a hunt does not
// need. The exchanges are in the order in which their requests were sent.
func List(exchanges []Exchange) (f *httpfile.File, warnings []string) {
	steps, warnings := selectSteps(exchanges)
	w := &writer{file: &httpfile.File{}, index: newIndex(steps), warnings: warnings, taken: map[string]int{"base": 1}}
	// Only later steps can make a step necessary, so one pass from the end finds all.
	for _, s := range slices.Backward(steps) {
		if !s.kept() {
			continue
		}
		if s.follows != nil {
			s.follows.needed = true
		}
		rewrite(s, func(at slot) string {
			if src := w.index.find(s, at); src != nil {
				src.step.needed = true
			}
			return ""
		})
	}
	for _, s := range steps {
		if len(w.file.Requests) == httpfile.MaxRequests {
			w.warnings = append(w.warnings, fmt.Sprintf("the list ends at its limit of %d requests; record a shorter session", httpfile.MaxRequests))
			break
		}
		if s.kept() {
			w.add(s)
		}
	}
	return w.file, w.warnings
}

type writer struct {
	file     *httpfile.File
	index    *index
	taken    map[string]int // names of requests and variables, with the last suffix tried for each
	literals []string       // names of the credentials that have a warning
	warnings []string
}

func (w *writer) add(s *step) {
	if len(w.file.Requests) == 0 {
		w.file.Variables = []httpfile.Variable{{Name: "base", Value: s.url.Scheme + "://" + s.url.Host}}
	}
	s.written = rewrite(s, func(at slot) string {
		if src := w.index.find(s, at); src != nil {
			return w.variable(src)
		}
		if at.inPath && uuid.MatchString(at.value) && w.index.firstSent[at.value] == s.position && s.Request.Method != http.MethodPut {
			w.warnings = append(w.warnings, text.OneLine(fmt.Sprintf(
				"%s %s: no earlier response has this id where a capture can find it; add one, or remove the request", s.Request.Method, s.url.Path)))
		}
		if at.value != "" && !at.inPath && credential.MatchString(at.name) && !slices.Contains(w.literals, at.name) {
			w.literals = append(w.literals, at.name)
			w.warnings = append(w.warnings, text.OneLine(fmt.Sprintf(
				"%s %s: the recorded value of %q is in the list; check that it is no secret, and that it works on a new database",
				s.Request.Method, s.url.Path, at.name)))
		}
		return ""
	})
	s.written.NoRedirect = s.location != "" && (s.needed || !s.followed)
	w.file.Requests = append(w.file.Requests, s.written)
}

// variable returns the name of the variable for a value, and defines it on its first use.
func (w *writer) variable(src *source) string {
	if src.variable != "" {
		return src.variable
	}
	src.variable = w.unique(src.name)
	r := src.step.written
	if src.Pattern != "" || strings.HasPrefix(src.From, "response.cookies.") { // the editors have no syntax for these
		r.Captures = append(r.Captures, httpfile.Capture{Name: src.variable, From: src.From, Pattern: src.Pattern})
		return src.variable
	}
	if r.Name == "" {
		r.Name = w.unique(strings.ToLower(r.Method) + "_" + src.step.resource)
	}
	w.file.Variables = append(w.file.Variables, httpfile.Variable{Name: src.variable, Value: "{{" + r.Name + "." + src.From + "}}"})
	return src.variable
}

var notInName = regexp.MustCompile(`\W+`)

func (w *writer) unique(base string) string {
	base = cmp.Or(strings.Trim(notInName.ReplaceAllString(base, "_"), "_"), "value")
	name := base
	for w.taken[name] > 0 {
		w.taken[base]++
		name = fmt.Sprint(base, w.taken[base])
	}
	w.taken[name] = 1
	return name
}
