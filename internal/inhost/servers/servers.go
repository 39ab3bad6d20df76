//go:build dstsim

// Package servers provides the database servers of dst hunt -with. A server boots when the test
// first connects to it, so a test that uses none pays for none.
package servers

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/inhost/stage"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/postgres"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/launch"
	"github.com/dstkit/dst/sched"
)

func init() { stage.Register(prepare) }

// An instance is a server in one run. Its fields from host on are used in kernel context.
type instance struct {
	wire.Server
	stage *stage.Stage

	host             *dst.Host // nil until it is ready
	chores           []chore   // the first is in progress
	roles, databases []string  // that have been looked for
	provided         []string  // the roles that accept any password
	used             bool      // the initial database has had a login, or has been renamed
}

// A chore is work for which a call of the test waits.
type chore struct{ do, retry func() }

func prepare(s *stage.Stage) {
	var addresses []customary.Address
	for _, requested := range s.Request.With.Servers {
		in := &instance{Server: requested, stage: s}
		first := !slices.ContainsFunc(addresses, func(a customary.Address) bool { return a.Kind == in.Kind })
		in.publish(first)
		if addresses = append(addresses, in.Published()); s.Request.With.Warm {
			in.start()
		}
	}
	s.Setenv(append(customary.Variables(addresses), "PATH="+searchPath)...)
}

// publish leads the server's ports to it. The first of its kind also gets the usual names and files.
func (in *instance) publish(first bool) {
	kind, s := in.Kind, in.stage
	ports := append([]uint16{in.Port}, in.Ports...)
	for _, port := range ports {
		s.Publish(route.Endpoint{Port: port}, in.route(port, route.Endpoint{Port: in.Port}))
	}
	if s.Alias(in.Hosts...); !first {
		return
	}
	installClients(s.World, in.Clients)
	s.Alias(kind.Names()...)
	if kind.SQL() {
		s.Alias("db", "database")
	}
	for _, path := range kind.Sockets() {
		for _, port := range ports { // PostgreSQL's file has the port in its name
			path := strings.Replace(path, fmt.Sprint(".", kind.Port()), fmt.Sprint(".", port), 1)
			s.Publish(route.Endpoint{Path: path}, in.route(0, route.Endpoint{Path: in.Socket}))
		}
	}
}

// route leads connections from a port of the test's host, or with 0 from a socket file, to the server.
func (in *instance) route(from uint16, to route.Endpoint) stage.Route {
	return func(retry func()) route.Route {
		if in.host == nil {
			in.await(in.start, retry)
			return route.Route{Wait: true}
		}
		return in.watch(from, route.Route{Host: in.host.Name(), To: to, Screen: in.screen()})
	}
}

// start boots the server, unless an earlier chore has, and waits until it is ready.
func (in *instance) start() {
	var h *dst.Host
	if server.Atomically(func() { h = in.host }); h != nil {
		return
	}
	s := in.Server.Server
	if s.HasSchema() && (in.Kind == customary.Postgres || !in.Strict.Database) {
		s.Template = template
	}
	if in.Kind == customary.Postgres {
		s = in.withImageLocale(s)
	}
	h = launch.Server(in.stage.World, s, linkedProgram, in.stage.Request.Env)
	server.Atomically(func() {
		in.host, in.databases = h, []string{in.Database}
		if in.Kind == customary.Postgres {
			in.roles, in.databases = []string{in.User}, append(in.databases, "postgres", "template1")
		}
	})
}

// withImageLocale returns a server with the locale of the official image, unless it has another.
func (in *instance) withImageLocale(s service.Server) service.Server {
	server.Atomically(func() {
		s = s.WithSetting("locale", postgres.ImageLocale)
		if asked, ran, ok := postgres.NewInitdb(s.Settings["locale"], s.Settings["initdb"], false).Approximation(); ok {
			in.stage.Substitute(asked, ran)
		}
	})
	return s
}

func linkedProgram(p service.Program) func() error { return stage.Program(p.LinkedName(), p.Args...) }

// await has the body call do, after the earlier chores, and then retry. It is called in kernel context.
func (in *instance) await(do, retry func()) {
	if in.chores = append(in.chores, chore{do, retry}); len(in.chores) == 1 {
		in.stage.Go(in.work)
	}
}

func (in *instance) work() {
	sched.Enter()
	defer sched.Leave()
	for len(in.chores) > 0 {
		c := in.chores[0]
		server.Blocking(c.do)
		in.chores = in.chores[1:]
		c.retry()
	}
}
