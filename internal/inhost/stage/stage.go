//go:build dstsim

// Package stage is what surrounds the host of a hunted test: other hosts, and the ports of its
// localhost that lead to them. Optional packages provide these, and are linked only into the test
// binaries that need them.
//
// Hosts that are declared during the run have the test host's wall time. They stall only as servers
// do, by waking late.
package stage

import (
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// A Stage belongs to one run. Its methods are called outside kernel context, unless noted.
type Stage struct {
	World   *dst.World
	Test    *dst.Host
	Request *wire.Request

	network *simnet.Network
	body    *sched.Process
	routes  map[route.Endpoint]Route
	aliases []string
	notes   wire.Notes
}

// A Route is asked in kernel context where a connection goes: see [route.Router].
type Route func(retry func()) route.Route

var providers []func(*Stage)

// Register is called by an init function. It has prepare called by the body of each run, before the
// test's process starts.
func Register(prepare func(*Stage)) { providers = append(providers, prepare) }

// New returns the stage of a run, whose test host has its clock and has not started the tests.
func New(w *dst.World, test *dst.Host, request *wire.Request) *Stage {
	s := &Stage{World: w, Test: test, Request: request, network: w.Net()}
	sched.Enter()
	defer sched.Leave()
	s.body = sched.CurrentProcess()
	(*world.World)(w).Routes().Local = s.route
	s.network.Unknown = s.unknown
	sw := sched.Current()
	sw.WallOf = sw.Machines()[s.network.Lookup(test.Name()).ID()-1]
	return s
}

// Prepare calls the registered functions.
func (s *Stage) Prepare() {
	for _, prepare := range providers {
		prepare(s)
	}
}

// Go runs f on a new goroutine of the body, which may declare hosts and wait for them. It may be
// called from any process, also in kernel context.
func (s *Stage) Go(f func()) { s.body.Go(f) }

// Setenv sets variables (NAME=value) for the tests, except for those that the user has set.
func (s *Stage) Setenv(vars ...string) {
	s.Test.Env(vars...).Env(s.Request.Env...)
}

// Alias makes names mean localhost on the test's host.
func (s *Stage) Alias(names ...string) {
	sched.Enter()
	s.aliases = append(s.aliases, names...)
	text := string(s.network.EtcHosts(s.Test.Name())) + "127.0.0.1\t" + strings.Join(s.aliases, " ") + "\n"
	sched.Leave()
	s.Test.Disk().AddGenerated("/etc/hosts", func() []byte { return []byte(text) })
}

// Publish leads connections to a port or socket file of the test's host along a route, unless a
// process of that host listens there itself. A nil route ends that.
func (s *Stage) Publish(at route.Endpoint, r Route) {
	disk := s.Test.Disk()
	if at.Path != "" && r != nil {
		_ = disk.MkdirAll(path.Dir(at.Path)) // the file is only for clients that look before they connect
	}
	sched.Enter()
	defer sched.Leave()
	if s.routes == nil {
		s.routes = map[route.Endpoint]Route{}
	}
	if s.routes[at] = r; at.Path != "" && r != nil {
		_, _ = disk.Mknod(disk.Root(), at.Path, simfs.Socket, 0o777) // likewise
	}
}

// route is the network's router.
func (s *Stage) route(from string, to route.Endpoint, retry func()) route.Route {
	r := s.routes[to]
	notable := to.Port != 0 || customary.AtSocket(to.Path) != ""
	switch {
	case from != s.Test.Name() || r == nil && !notable || s.listens(to.Port):
	case r != nil:
		return r(retry)
	default:
		note(&s.notes.Unserved, to)
	}
	return route.Route{}
}

// unknown notes a name that the name server lacks. Resolvers also try it with the search domain.
func (s *Stage) unknown(host, name string) {
	if host == s.Test.Name() && !strings.HasSuffix(name, ".arpa.") {
		note(&s.notes.Unknown, strings.TrimSuffix(strings.TrimSuffix(name, "."), "."+simnet.Domain))
	}
}

// Contact notes a contact with a server. It is called in kernel context.
func (s *Stage) Contact(c wire.Contact) { note(&s.notes.Contacts, c) }

// note adds a new element to a list, unless that is long already, as after a scan of ports.
func note[T comparable](list *[]T, v T) {
	const most = 64
	if len(*list) < most && !slices.Contains(*list, v) {
		*list = append(*list, v)
	}
}

func (s *Stage) listens(port uint16) bool {
	tcp, _ := s.network.Lookup(s.Test.Name()).Listening()
	return slices.ContainsFunc(tcp, func(a netip.AddrPort) bool { return a.Port() == port })
}

// Substitute tells the user that something ran in place of what the tests asked for.
func (s *Stage) Substitute(asked, ran string) {
	sched.Enter()
	defer sched.Leave()
	if sub := (wire.Substitution{Asked: asked, Ran: ran}); !slices.Contains(s.notes.Substitutions, sub) {
		s.notes.Substitutions = append(s.notes.Substitutions, sub)
	}
}

// Unsupported says in one sentence that the tests asked for something which is not simulated. That
// makes the hunt incomplete.
func (s *Stage) Unsupported(sentence string) {
	sched.Enter()
	defer sched.Leave()
	if !slices.Contains(s.notes.Unsupported, sentence) {
		s.notes.Unsupported = append(s.notes.Unsupported, sentence)
	}
}

// Notes returns what the run has noted. It is called after the run. The stage may be nil.
func (s *Stage) Notes() wire.Notes {
	if s == nil {
		return wire.Notes{}
	}
	return s.notes
}
