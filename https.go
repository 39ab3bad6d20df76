package dst

import (
	"crypto/tls"
	"fmt"
	"net/http"
)

// HTTPS declares a host that stands in for an external API. It serves handler on port 443, over
// HTTP/1.1 and HTTP/2, with a certificate that every host trusts:
//
//	w.HTTPS("api.example.com", handler) // for http.Get("https://api.example.com/") on any host
//
// HTTPS returns once the host listens. Other hosts run in the meantime, so call it before declaring
// the hosts that use the API.
//
// Faults apply as to any host with a main; list it in [Chaos.NetworkOnly] to keep it from crashing.
// Variables that the handler captures survive a crash, and so does a lock that it holds while it
// blocks. HTTPS panics if handler is nil, or as [World.Host] does.
func (w *World) HTTPS(name string, handler http.Handler) *Host {
	if handler == nil {
		panic(fmt.Sprintf("dst: HTTPS(%q): expected a handler, found nil", name))
	}
	return w.Host(name, func() error {
		cert := w.Certificate(name, w.Host(name).aliases()...)
		server := &http.Server{Addr: ":443", Handler: handler, TLSConfig: &tls.Config{Certificates: []tls.Certificate{cert}}}
		return server.ListenAndServeTLS("", "")
	}).WaitTCP(443)
}
