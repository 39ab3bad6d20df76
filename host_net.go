package dst

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/pki"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// listenTimeout is how long a program may take to open its port.
const listenTimeout = time.Minute

// WaitTCP blocks until the host listens on a TCP port, at any of its addresses. It inspects the
// host's sockets and sends no traffic.
//
// If the process has ended, or does not listen within a minute of virtual time, the seed ends as
// with [World.Fatalf]. The failure shows the host's open ports and its last output. It waits for a
// host that is about to restart: see [RestartPolicy]. While [World.Chaos] runs, WaitTCP also waits for a host that is down or paused.
func (h *Host) WaitTCP(port uint16) *Host { return h.awaitPort("TCP", port) }

// WaitUDP is like [Host.WaitTCP] for a UDP socket that is bound to the port and not connected.
func (h *Host) WaitUDP(port uint16) *Host { return h.awaitPort("UDP", port) }

func (h *Host) awaitPort(protocol string, port uint16) *Host {
	h.w.in()
	if port == 0 {
		panic(fmt.Sprintf("dst: Wait%s of host %q: expected a port from 1 to 65535, found 0", protocol, h.name))
	}
	h.serves(port)
	var waited time.Duration
	for pause := 100 * time.Microsecond; ; pause = min(2*pause, 50*time.Millisecond) {
		sched.Enter()
		open := h.listensOn(protocol, port)
		down, restarting := h.m.Process() == nil, h.current.Restarting()
		disrupted := h.w.faults.chaos.Running() && !h.current.Done() && (down || h.current.Stopping || h.m.Paused())
		sched.Leave()
		switch {
		case disrupted:
			waited = 0
		case open:
			return h
		case down && !restarting || waited >= listenTimeout:
			h.w.status.fatal(h.notListening(protocol, port))
		}
		time.Sleep(pause) //dst:ignore wallclock virtual: it runs in a world
		waited += pause
	}
}

// serves notes that the host is not up until it listens on a port that the test has waited for. Another port,
// such as that of its metrics, may open long before.
func (h *Host) serves(port uint16) {
	sched.Enter()
	defer sched.Leave()
	if !slices.Contains(h.m.Serves, port) {
		h.m.Serves = append(h.m.Serves, port)
	}
}

// repurpose notes that the host has another main. It is called in kernel context.
func (h *Host) repurpose() {
	h.service.Repurpose()
	h.m.Serves = nil
}

// listensOn reports whether the host serves a port. It is called in kernel context.
func (h *Host) listensOn(protocol string, port uint16) bool {
	return slices.ContainsFunc(h.listeners(), func(l Listener) bool { return strings.EqualFold(l.Network, protocol) && l.Addr.Port() == port })
}

// notListening returns the failure of a wait for a port.
func (h *Host) notListening(protocol string, port uint16) event.Failure {
	sched.Enter()
	defer sched.Leave()
	f := event.Failure{Kind: event.TimedOut, Host: h.name, Place: event.Innermost(event.Callers())}
	f.Message = fmt.Sprintf("%v: host %s is not listening on %s port %d", f.Place, h.name, protocol, port)
	if h.m.Process() == nil {
		h.current.Examined()
		f.Kind = event.EarlyExit
		f.Text = h.whyDown()
		f.Message += ": " + f.Text
	} else {
		f.Name = "is not listening"
		f.Message += fmt.Sprintf(" after %v; it listens on %s", listenTimeout, h.openPorts())
	}
	h.lastOutput().AddTo(&f)
	return f
}

// openPorts returns a list such as "TCP [::]:80, UDP 127.0.0.1:53".
func (h *Host) openPorts() string {
	var list []string
	for _, l := range h.listeners() {
		list = append(list, fmt.Sprint(strings.ToUpper(l.Network), " ", l.Addr))
	}
	return cmp.Or(strings.Join(list, ", "), "no port")
}

// A Listener is a listening TCP socket, or a UDP socket that is bound but not connected.
type Listener struct {
	Network string         // "tcp" or "udp", as for net.Dial
	Addr    netip.AddrPort // the address is unspecified if the socket listens on all of them
	Backlog int            // connections that the program has not accepted, or datagrams not read
}

// Listeners returns the host's listeners, sorted by network and address. Use it to find a port that
// the program chooses at run time, or to check that a service without responses reads its input.
func (h *Host) Listeners() []Listener {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	return h.listeners()
}

func (h *Host) listeners() (list []Listener) {
	streams, datagrams := h.m.Stack().Listening()
	for _, addr := range streams {
		backlog, _ := h.m.Stack().Backlog(addr)
		list = append(list, Listener{"tcp", addr, backlog})
	}
	for _, addr := range datagrams {
		_, backlog := h.m.Stack().Backlog(addr)
		list = append(list, Listener{"udp", addr, backlog})
	}
	return list
}

// Forward leads the host's connections to one of its own TCP ports or socket files to another host.
// It is for a program that expects a server on its own machine:
//
//	api.Forward("localhost:5432", "db:5432")
//	api.Forward("/tmp/mysql.sock", "db:/run/mysqld/mysqld.sock")
//
// A port is forwarded at all of the host's addresses, and its connections cross the network like
// any others. Those of a socket file do not, so only the faults of the two hosts affect them. A
// listener on the host itself takes precedence. Forwarding lasts through restarts.
//
// Forward panics if an address is invalid, or if the other host has not been declared.
func (h *Host) Forward(from, to string) *Host {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	local, source := "localhost", hook.Endpoint{Path: from}
	if !path.IsAbs(from) {
		local, source = splitEndpoint(from)
	}
	name, target := splitEndpoint(to)
	addr, _ := netip.ParseAddr(local) // a name gives an address that is not loopback
	var problem string
	switch other := h.w.net.Lookup(name); {
	case local != "localhost" && !addr.IsLoopback() || source.Port == 0 && !path.IsAbs(from):
		problem = fmt.Sprintf("expected localhost:PORT or an absolute path, found %q", from)
	case source.Port != 0 && target.Port == 0:
		problem = fmt.Sprintf("expected HOST:PORT as the destination of a port, found %q", to)
	case source.Port == 0 && target.Path == "":
		problem = fmt.Sprintf("expected HOST:PATH as the destination of a socket file, found %q", to)
	case other == nil || other == h.m.Stack():
		problem = fmt.Sprintf("expected the name of another host, found %q; declare that host first", name)
	default:
		h.forward(source, hook.Route{Host: h.w.hosts[other.ID()-1].name, To: target})
		return h
	}
	panic(fmt.Sprintf("dst: Forward of host %q: %s", h.name, problem))
}

// splitEndpoint parses HOST:PORT or HOST:PATH. The endpoint is zero if addr is neither.
func splitEndpoint(addr string) (host string, end hook.Endpoint) {
	if host, file, _ := strings.Cut(addr, ":"); path.IsAbs(file) {
		return host, hook.Endpoint{Path: file}
	}
	host, text, _ := net.SplitHostPort(addr) // an error leaves both empty
	if port, err := strconv.ParseUint(text, 10, 16); err == nil {
		end.Port = uint16(port)
	}
	return host, end
}

// forward puts a route before those that the network has. It is called in kernel context.
func (h *Host) forward(source hook.Endpoint, route hook.Route) {
	hooks := hook.Of(h.w.net)
	others := hooks.Router
	hooks.Router = func(from string, to hook.Endpoint, retry func()) hook.Route {
		switch {
		case from == h.name && to == source && !h.listensOn("TCP", to.Port):
			return route
		case others != nil:
			return others(from, to, retry)
		}
		return hook.Route{}
	}
}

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
