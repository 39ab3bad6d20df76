package openapi

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/requests/httpfile"
)

// A Draft is a list of requests that have worked, and the operations that have not.
type Draft struct {
	File       *httpfile.File
	Failures   []Failure
	Operations int
}

// A Failure is an operation of which no variant has worked.
type Failure struct {
	op *operation
	result
}

func (f Failure) String() string {
	return text.OneLine(fmt.Sprintf("%s %s did not work: %v", f.op.method, f.op.path, f.err))
}

// Format returns the text of the list, which ends with the failures as comments.
func (d *Draft) Format() []byte {
	out := d.File.Format()
	for _, f := range d.Failures {
		out = fmt.Appendf(out, "\n###\n# %v\n", f)
		for line := range strings.Lines(string((&httpfile.File{Requests: []*httpfile.Request{f.failed}}).Format())) {
			if line != "###\n" {
				out = fmt.Appendln(out, strings.TrimSpace("# "+line))
			}
		}
	}
	return out
}

// A drafter extends a list, while its world is in the state after that list.
type drafter struct {
	file     *httpfile.File
	session  *httpfile.Session
	newWorld func() (World, error)
	world    World
	err      error // of the last restart, which ends the draft

	base    string
	probe   *httpfile.Request // succeeds while the session lasts; nil without a login
	header  []httpfile.Field  // of the probe
	objects objects
	results map[*operation]result
}

// A result holds the requests of an operation that are in the list, or else why there are none.
type result struct {
	kept   []*httpfile.Request
	failed *httpfile.Request
	err    error
}

// NewDraft appends requests to a login, which may be empty. Its last request must be a GET that needs
// the login: later requests have the same headers, and it shows which of them end the session.
func NewDraft(spec *Spec, login *httpfile.File, newWorld func() (World, error)) (*Draft, error) {
	d := &drafter{file: login, newWorld: newWorld, base: spec.base, results: map[*operation]result{}}
	defer d.close()
	if d.restart(); d.err != nil {
		return nil, d.err
	}
	if n := len(login.Requests); n > 0 {
		d.probe, d.header = login.Requests[n-1], login.Requests[n-1].Header
		if !d.succeeds(d.probe) {
			return nil, fmt.Errorf("%s:%d: expected a status of 2xx, found a redirect; check the login, or request another page", login.Path, d.probe.Line)
		}
		req, _ := d.session.Bind(d.probe) // restart has bound it
		u, _ := url.Parse(req.URL)
		if d.base = cmp.Or(d.base, spec.baseOf(u.Path)); u.Scheme != "http" || u.Host != "localhost" {
			d.base = u.Scheme + "://" + u.Host + d.base // cookies belong to a host
		}
	}
	if d.run(spec.operations); d.err != nil {
		return nil, d.err
	}
	draft := &Draft{File: d.file, Operations: len(spec.operations)}
	for _, op := range spec.operations {
		if r := d.results[op]; len(r.kept) == 0 {
			draft.Failures = append(draft.Failures, Failure{op, r})
		}
	}
	return draft, nil
}

// ReadLogin reads the login file for [NewDraft].
func ReadLogin(path string) (*httpfile.File, error) {
	f, err := httpfile.Read(path)
	if err != nil {
		return nil, err
	}
	if last := f.Requests[len(f.Requests)-1]; last.Method != http.MethodGet {
		return nil, fmt.Errorf("%s:%d: expected a GET as the last request, found %s; add one that needs the login, "+
			"such as GET /me, with the headers that all later requests should have", path, last.Line, last.Method)
	}
	return f, nil
}

// run drafts the operations, phase by phase.
func (d *drafter) run(operations []*operation) {
	in := func(p phase) []*operation {
		return slices.DeleteFunc(slices.Clone(operations), func(op *operation) bool { return op.phase != p })
	}
	// The second attempt has the objects that later operations have created or listed.
	for _, op := range slices.Concat(in(creates), in(lists), in(creates)) {
		if len(d.results[op].kept) == 0 {
			d.add(op)
		}
	}
	for _, op := range slices.Concat(in(updates), in(updates), in(reads)) {
		d.add(op)
	}
	// Later objects may depend on earlier ones. What is not an object, such as an avatar, comes first.
	order := in(deletes)
	slices.Reverse(order)
	slices.SortStableFunc(order, func(a, b *operation) int {
		return cmp.Compare(uint(d.objects.index(b.noun)), uint(d.objects.index(a.noun)))
	})
	deleted := map[string]bool{}
	for _, op := range order {
		i := slices.IndexFunc(operations, func(c *operation) bool { return c.phase == creates && c.noun == op.noun && len(d.results[c].kept) > 0 })
		if i >= 0 && deleted[op.noun] {
			d.add(operations[i])
		}
		deleted[op.noun] = d.add(op)
	}
	d.probe = nil
	for _, op := range operations {
		if r := d.results[op]; len(r.kept) == 0 && errors.Is(r.err, errEndsSession) {
			d.add(op)
		}
	}
}

// add appends the first variant of an operation that works, and reports whether there is one.
func (d *drafter) add(op *operation) bool {
	res := d.results[op]
	defer func() { d.results[op] = res }()
	serial, subject := len(res.kept)+1, op.noun
	variants := []variant{{allFields, serial}, {requiredFields, serial}, {allFields, 0}, {requiredFields, 0}, {asExample, 0}}
	switch op.phase {
	case creates:
		variants, subject = slices.Insert(variants, 0, variant{allFields, 3 * len(res.kept)}), ""
	case updates: // a lost update shows only if two updates set different fields
		variants = slices.Insert(variants, 0, variant{halfFields, serial})
	}
	var tried []*httpfile.Request
	if res.err = nil; op.phase == updates {
		tried = slices.Clone(res.kept)
	}
	for _, v := range variants {
		r, err := op.request(&generator{variant: v, objects: d.objects, subject: subject})
		r.URL = d.base + r.URL
		r.Header = slices.Concat(d.header, slices.DeleteFunc(r.Header, func(own httpfile.Field) bool {
			return slices.ContainsFunc(d.header, func(f httpfile.Field) bool { return strings.EqualFold(f.Name, own.Name) })
		}))
		if d.err != nil || slices.ContainsFunc(tried, func(t *httpfile.Request) bool { return t.URL == r.URL && t.Body == r.Body }) {
			continue
		}
		if tried = append(tried, r); err == nil {
			err = d.attempt(op, r)
		}
		switch {
		case err == nil:
			res.kept = append(res.kept, r)
			return true
		case errors.Is(err, errEndsSession):
			res.failed, res.err = r, err
			return false
		case res.err == nil:
			res.failed, res.err = r, err
		}
	}
	return false
}
