package dst

import (
	"fmt"
	"net"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/sched"
)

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
		case from == h.name && to == source && !slices.ContainsFunc(h.listening(tcp), func(a netip.AddrPort) bool { return a.Port() == to.Port }):
			return route
		case others != nil:
			return others(from, to, retry)
		}
		return hook.Route{}
	}
}
