package dst

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"

	"github.com/dstkit/dst/internal/world"
)

// CAFile, /etc/ssl/certs/ca-certificates.crt, has the system roots of every host: the certificate of the
// simulation's certificate authority. So hosts trust [World.Certificate], [Host.WriteCertificate]
// and [World.HTTPS] without any setup. A test may overwrite it.
const CAFile = world.CAFile

// CertPool returns a new pool with the certificate of the simulation's authority, for uses such
// as [tls.Config.ClientCAs].
func (w *World) CertPool() *x509.CertPool { return w.impl().CertPool() }

// Certificate returns a certificate that every host trusts, for both servers and clients. Each name
// is a host name, a wildcard such as "*.example.com", an IP address, a URI or an email address;
// Certificate panics on anything else. The first name is also the subject's common name.
//
// The certificate is valid from 2000 to 2100. Its ECDSA P-256 key is derived from the names, so it
// is the same in every seed, and is not secret.
func (w *World) Certificate(name string, more ...string) tls.Certificate {
	return w.impl().Certificate(name, more...)
}

// WriteCertificate writes a [World.Certificate] and its key to the host's disk as durable PEM files,
// creating directories as needed. If the two paths are the same, one file holds both. Without names,
// the certificate covers the host's names and addresses, including localhost.
//
// WriteCertificate panics if a name is invalid or a file cannot be written.
func (h *Host) WriteCertificate(certFile, keyFile string, names ...string) *Host {
	h.impl().WriteCertificate(certFile, keyFile, names...)
	return h
}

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
	return (*Host)(w.impl().HTTPS(name, handler))
}
