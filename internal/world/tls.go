package world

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

// CAFile is the path of the system roots on every host.
const CAFile = "/etc/ssl/certs/ca-certificates.crt"

// installRoots adds CAFile to /etc. Its content is generated on first use.
func installRoots(etc *simfs.Inode) {
	etc.PresetAddition(strings.TrimPrefix(CAFile, "/etc/"), pki.Root)
}

func (w *World) CertPool() *x509.CertPool {
	w.in()
	sched.Enter()
	defer sched.Leave()
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(pki.Root())
	return pool
}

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

func (h *Host) WriteCertificate(certFile, keyFile string, names ...string) {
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

func (w *World) HTTPS(name string, handler http.Handler) *Host {
	if handler == nil {
		panic(fmt.Sprintf("dst: HTTPS(%q): expected a handler, found nil", name))
	}
	h := w.Host(name, func() error {
		cert := w.Certificate(name, w.Host(name).aliases()...)
		server := &http.Server{Addr: ":443", Handler: handler, TLSConfig: &tls.Config{Certificates: []tls.Certificate{cert}}}
		return server.ListenAndServeTLS("", "")
	})
	h.WaitTCP(443)
	return h
}
