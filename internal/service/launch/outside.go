package launch

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/world"
)

// A Message is a mail or an HTTP request that another host has received.
type Message struct {
	To      []string // of a mail
	Subject string

	Request *http.Request // nil for a mail
	Body    []byte
	Fixed   bool // the description has its response
}

// A protocol is what the outside host speaks at a port.
type protocol struct{ mail, tls bool }

// usualPorts includes those of the mail sinks that developers run.
var usualPorts = map[string]protocol{
	"80": {}, "443": {tls: true},
	"25": {mail: true}, "587": {mail: true}, "1025": {mail: true}, "2525": {mail: true}, "465": {mail: true, tls: true},
}

// webPorts are those at which other services usually speak HTTP. At localhost, they are left to the service.
var webPorts = []uint16{3000, 4000, 5000, 8000, 8080, 8081, 8888, 9000}

// Outside declares [service.OutsideHost], which accepts all mail and returns the fixed responses of
// d. Other HTTP requests get status 200 and an empty JSON object. It is reached at [route.PublicAddr],
// which the names in the fixed responses have, and at the localhost of h. Received is called on that host.
func Outside(w *dst.World, h *dst.Host, d service.Description, received func(Message)) {
	ports := maps.Clone(usualPorts)
	for _, r := range d.Responses {
		if u, err := url.Parse(r.URL); err == nil && u.Port() != "" {
			ports[u.Port()] = protocol{tls: u.Scheme == "https"}
		}
	}
	config := &tls.Config{GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		return new(w.Certificate(cmp.Or(hello.ServerName, "localhost"), "127.0.0.1", "::1")), nil
	}}
	handler := http.HandlerFunc(func(rw http.ResponseWriter, req *http.Request) {
		body, err := io.ReadAll(req.Body)
		if err != nil {
			return
		}
		r, fixed := responseTo(req, d.Responses)
		received(Message{Request: req, Body: body, Fixed: fixed})
		rw.Header().Set("Content-Type", r.ContentType)
		rw.WriteHeader(r.Status)
		_, _ = rw.Write(r.Body) // the service may have gone
	})
	outside := w.Host(service.OutsideHost)
	for _, port := range slices.Sorted(maps.Keys(ports)) {
		h.Forward("localhost:"+port, service.OutsideHost+":"+port)
		outside.Do(func() {
			l, err := net.Listen("tcp", ":"+port)
			if err != nil {
				w.Fatalf("%v", err)
			}
			if ports[port].tls {
				l = tls.NewListener(l, config)
			}
			if ports[port].mail {
				go serveMail(l, config, received)
			} else {
				go http.Serve(l, handler) //nolint:errcheck,gosec // it serves until the world ends
			}
		})
	}
	for _, name := range d.OutsideNames() {
		w.Net().DNS().Add(fmt.Sprint(name, " A ", route.PublicAddr()))
	}
	(*world.World)(w).Routes().Public = func(_ string, to route.Endpoint, _ func()) route.Route {
		if _, served := ports[fmt.Sprint(to.Port)]; !served && slices.Contains(webPorts, to.Port) {
			to.Port = 80
		}
		return route.Route{Host: service.OutsideHost, To: to}
	}
}

// responseTo returns the fixed response with the longest URL that matches a request.
func responseTo(req *http.Request, all []service.FixedResponse) (best service.FixedResponse, found bool) {
	best = service.FixedResponse{Status: http.StatusOK, ContentType: "application/json", Body: []byte("{}")}
	target := url.URL{Host: req.Host}
	for _, r := range all {
		u, err := url.Parse(r.URL)
		if err == nil && cmp.Or(r.Method, req.Method) == req.Method && strings.EqualFold(u.Hostname(), target.Hostname()) &&
			strings.HasPrefix(req.URL.Path+"/", strings.TrimSuffix(u.Path, "/")+"/") && len(r.URL) > len(best.URL) {
			best, found = r, true
		}
	}
	return best, found
}
