package openapi

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A World is a running service. Its methods also report whether a request has changed rows.
type World interface {
	Try(wire.Request) (wire.Response, bool, error)  // restores the rows
	Keep(wire.Request) (wire.Response, bool, error) // leaves the effects
	Close()
}

var errEndsSession = errors.New("it ends the session")

// attempt appends a request to the list, or returns why it does not belong there.
func (d *drafter) attempt(op *operation, r *httpfile.Request) error {
	req, err := d.session.Bind(r)
	if err != nil {
		return err
	} else if len(d.file.Requests) >= httpfile.MaxRequests {
		return errors.New("the list is full")
	}
	// An accepted update may remove its object, which later requests need.
	object := &httpfile.Request{Method: http.MethodGet, Header: d.header, URL: r.URL[:strings.LastIndex(r.URL, "}")+1]}
	guarded := op.phase == updates && object.URL != "" && d.succeeds(object)
	resp, changed, err := d.world.Keep(req)
	switch {
	case err != nil:
	case resp.Status == 0:
		err = errors.New("it got no response")
	case d.probe != nil && !d.succeeds(d.probe):
		err = errEndsSession
	case resp.Status/100 != 2:
		if err = errors.New(describe(resp)); !changed {
			return err
		}
	case !changed && op.method != http.MethodGet:
		return fmt.Errorf("status %d, but it changed no row", resp.Status)
	case guarded && !d.succeeds(object):
		err = errors.New("its object cannot be read afterwards")
	default:
		d.file.Requests = append(d.file.Requests, r)
		r.Name = fmt.Sprintf("%s_%s_%d", strings.ToLower(op.method), op.noun, len(d.file.Requests))
		d.session.Capture(r, req, resp)
		d.objects.add(op, r, req, resp)
		return nil
	}
	d.restart()
	return err
}

func describe(resp wire.Response) string {
	return strings.TrimSpace(fmt.Sprint("status ", resp.Status, " ", text.Shorten(strings.Join(strings.Fields(string(resp.Body)), " "), 120)))
}

// succeeds reports whether a request would succeed now, without a redirect to a login page.
func (d *drafter) succeeds(r *httpfile.Request) bool {
	req, err := d.session.Bind(r)
	if err != nil {
		return false
	}
	req.NoRedirect = true
	resp, _, err := d.world.Try(req)
	return err == nil && resp.Status/100 == 2
}

// restart replays the list in a new world, which undoes any other request, also in memory.
func (d *drafter) restart() {
	d.close()
	if d.world, d.err = d.newWorld(); d.err != nil {
		d.world = nil
		return
	}
	d.session = d.file.NewSession()
	for _, r := range d.file.Requests {
		req, err := d.session.Bind(r)
		var resp wire.Response
		if err == nil {
			resp, _, err = d.world.Keep(req)
		}
		if err == nil && !resp.OK() {
			err = errors.New(describe(resp))
		}
		if err != nil {
			d.err = fmt.Errorf("expected %s %s to succeed in a new world, found %w; check the login file and the service's flags", r.Method, r.URL, err)
			return
		}
		d.session.Capture(r, req, resp)
	}
}

func (d *drafter) close() {
	if d.world != nil {
		d.world.Close()
	}
}
