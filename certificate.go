package dst

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"path"
	"strings"

	"github.com/dstkit/dst/internal/base/pki"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// CAFile is the path of the system roots on every host. The file holds the certificate of the
// simulation's certificate authority, so hosts trust [World.Certificate], [Host.WriteCertificate]
// and [World.HTTPS] without any setup. A test may overwrite it.
const CAFile = "/etc/ssl/certs/ca-certificates.crt"

// installRoots adds CAFile to /etc. Its content is generated on first use.
func installRoots(etc *simfs.Inode) {
	etc.PresetAddition(strings.TrimPrefix(CAFile, "/etc/"), pki.Root)
}

// CertPool returns a new pool with the certificate of the simulation's authority, for uses such
// as [tls.Config.ClientCAs].
func (w *World) CertPool() *x509.CertPool {
	w.in()
	sched.Enter()
	defer sched.Leave()
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(pki.Root())
	return pool
}

// Certificate returns a certificate that every host trusts, for both servers and clients. Each name
// is a host name, a wildcard such as "*.example.com", an IP address, a URI or an email address;
// Certificate panics on anything else. The first name is also the subject's common name.
//
// The certificate is valid from 2000 to 2100. Its ECDSA P-256 key is derived from the names, so it
// is the same in every seed, and is not secret.
func (w *World) Certificate(name string, more ...string) tls.Certificate {
	w.in()
	sched.Enter()
	defer sched.Leave()
	pair := issue("Certificate", append([]string{name}, more...))
	cert, err := tls.X509KeyPair([]byte(pair.Cert), []byte(pair.Key))
	if err != nil {
		panic("dst: Certificate: " + err.Error())
	}
	return cert
}

// WriteCertificate writes a [World.Certificate] and its key to the host's disk as durable PEM files,
// creating directories as needed. If the two paths are the same, one file holds both. Without names,
// the certificate covers the host's names and addresses, including localhost.
//
// WriteCertificate panics if a name is invalid or a file cannot be written.
func (h *Host) WriteCertificate(certFile, keyFile string, names ...string) *Host {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	if len(names) == 0 {
		names = append([]string{h.name}, h.aliases()...)
	}
	pair := issue("WriteCertificate", names)
	if path.Join("/", certFile) == path.Join("/", keyFile) {
		pair.Key = pair.Cert + pair.Key
	}
	err := cmp.Or(h.writeFile(certFile, []byte(pair.Cert), 0o644), h.writeFile(keyFile, []byte(pair.Key), 0o600))
	if err != nil {
		panic(fmt.Sprintf("dst: WriteCertificate(%q, %q) of host %q: %v", certFile, keyFile, h.name, err))
	}
	return h
}

// aliases returns the other names and the addresses by which clients reach the host.
func (h *Host) aliases() []string {
	list := []string{h.Addr().String(), h.m.Stack().Addr6().String(), "localhost", "127.0.0.1", "::1"}
	if !strings.Contains(h.name, ".") {
		list = append(list, h.name+"."+simnet.Domain)
	}
	return list
}

func issue(method string, names []string) pki.Pair {
	pair, err := pki.Issue(names)
	if err != nil {
		panic(fmt.Sprintf("dst: %s: %v", method, err))
	}
	return pair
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
	if handler == nil {
		panic(fmt.Sprintf("dst: HTTPS(%q): expected a handler, found nil", name))
	}
	return w.Host(name, func() error {
		cert := w.Certificate(name, w.Host(name).aliases()...)
		server := &http.Server{Addr: ":443", Handler: handler, TLSConfig: &tls.Config{Certificates: []tls.Certificate{cert}}}
		return server.ListenAndServeTLS("", "")
	}).WaitTCP(443)
}
