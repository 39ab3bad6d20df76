package firsttest

import (
	"cmp"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/firsttest/observer"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/simnet"
)

const maxExamined = 16 // destinations that get a stand-in

var hostName = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z]([a-z0-9-]{0,61}[a-z0-9])?$`)

// destinations returns the dials of o, and those that would follow if the names that the service
// looks up existed.
func (s *search) destinations(o *observation) []Dial {
	plan := o.plan
	for _, name := range o.lookups {
		host := service.HostFor(name)
		if _, known := s.revealed[host]; !known && hostName.MatchString(host) && host != simnet.NameServer && !hasHost(plan, host) {
			s.revealed[host], plan.Hosts = nil, append(slices.Clip(plan.Hosts), host)
			plan = withAlias(plan, o, host)
		}
	}
	if plan.Hosts != nil {
		for _, d := range s.observe(plan).dials {
			if slices.Contains(plan.Hosts, d.Host) {
				s.revealed[d.Host] = append(s.revealed[d.Host], d)
			}
		}
	}
	dials := slices.Clone(o.dials)
	for _, name := range o.lookups {
		for _, d := range s.revealed[service.HostFor(name)] {
			dials = appendNew(dials, d)
		}
	}
	return dials
}

// withAlias returns a plan in which the names that o has looked up lead to a host that stands for them.
func withAlias(plan observer.Plan, o *observation, host string) observer.Plan {
	for _, name := range o.lookups {
		if name != host && service.HostFor(name) == host {
			plan.Aliases = appendNew(slices.Clip(plan.Aliases), name)
		}
	}
	return plan
}

func hasHost(plan observer.Plan, name string) bool {
	return slices.Contains([]string{observer.Server, observer.Client, observer.SocketHost, "localhost"}, name) || slices.Contains(plan.Hosts, name) ||
		slices.ContainsFunc(plan.Servers, func(d service.Server) bool { return d.Host == name })
}

// follow finds a database server among the destinations of the service, and provides it.
func (s *search) follow(o *observation) *observation {
	for _, dial := range s.destinations(o) {
		if dial.Network == "udp" || slices.Contains([]uint16{53, 80, 443}, dial.Port) || slices.Contains(s.examined, dial) || len(s.examined) == maxExamined {
			continue
		}
		s.examined = append(s.examined, dial)
		named := dial.named(o.plan)
		var next *observation
		if server := s.identify(o, dial, named); server != "" && named {
			next = s.observe(withAlias(withServer(o.plan, serverAt(server, dial.Host, dial.Port)), o, dial.Host))
		} else if server != "" {
			next = s.redirect(o, dial, server)
		}
		if next != nil {
			s.examined = s.examined[:len(s.examined)-1] // another connection may go there later
			return next
		}
	}
	return nil
}

// named reports whether the destination can be a new host of a plan.
func (d Dial) named(plan observer.Plan) bool {
	return d.Network == "tcp" && hostName.MatchString(d.Host) && d.Host != simnet.NameServer && !hasHost(plan, d.Host)
}

// serverAt returns a server with a stand-in. Its kind may be unknown.
func serverAt(kind customary.Server, host string, port uint16) service.Server {
	d := service.Server{Address: customary.Address{Kind: kind, Host: host, Port: port}}
	if port != kind.Port() {
		return d.WithSetting("port", fmt.Sprint(port))
	}
	return d
}

// expect provides a server whose URL the user has passed, although the service has not dialed it.
func (s *search) expect(o *observation) *observation {
	for _, a := range s.test.options.addresses() {
		if slices.ContainsFunc(o.plan.Servers, func(d service.Server) bool { return d.Kind == a.Kind }) {
			continue
		}
		dial := Dial{"tcp", a.Host, a.Port}
		d := serverAt(a.Kind, a.Host, a.Port)
		if a.Local() {
			d = spareServer(o, a.Kind)
			d.Forwards = []service.Forward{{From: fmt.Sprint("localhost:", a.Port), To: fmt.Sprint(d.Host, ":", d.Port)}}
		} else if !dial.named(o.plan) {
			continue
		}
		if a.Kind == customary.Postgres {
			a.Password = ""
		}
		if a.User != "" || !a.Kind.SQL() && a.Password != "" {
			d = d.WithLogin(a.User, a.Password, a.Database)
		}
		s.given = append(s.given, d.Host)
		return s.observe(withServer(o.plan, located(d)))
	}
	return nil
}

// addresses returns the servers whose URLs are among the user's variables and arguments.
func (o Options) addresses() (list []customary.Address) {
	for _, word := range slices.Concat(o.Env, o.Args) {
		_, value, _ := strings.Cut(word, "=")
		for _, text := range []string{value, word} {
			if a, ok := customary.Parse(text); ok {
				list = append(list, a)
				break
			}
		}
	}
	return list
}

// identify returns the server that the service expects at a destination, or "". What it sends
// there counts most, then the port, and then the host's name.
func (s *search) identify(o *observation, dial Dial, named bool) customary.Server {
	if dial.Network == "unix" {
		return customary.AtSocket(dial.Host)
	}
	d := serverAt("", dial.Host, dial.Port)
	if !named {
		d.Host = freeHost(o.plan, "stand-in")
		d.Forwards = []service.Forward{{From: dial.address(), To: fmt.Sprint(d.Host, ":", d.Port)}}
	}
	if named || dial.local() {
		for _, c := range s.observe(withAlias(withServer(o.plan, d), o, d.Host)).Contacts {
			if c.Host == d.Host && c.Kind != "" {
				return customary.Named(string(c.Kind))
			}
		}
	}
	server := customary.AtPort(dial.Port)
	for word := range strings.FieldsFuncSeq(dial.Host, func(r rune) bool { return r < 'a' || r > 'z' }) {
		server = cmp.Or(server, customary.Named(word))
	}
	return server
}

// redirect leads a connection elsewhere whose destination cannot be a host of the test. It prefers
// the program's variables. It returns nil if it finds no way.
func (s *search) redirect(o *observation, dial Dial, server customary.Server) *observation {
	d := spareServer(o, server)
	if !s.test.options.mention(dial, server) {
		for _, st := range styles {
			if plan := s.withVariables(o, d, st); len(plan.Variables) > 0 && s.isNew(o, plan) {
				if next := s.observe(plan); next.reached(d) && !slices.Contains(next.dials, dial) {
					return next
				}
			}
		}
	}
	if !dial.local() {
		return nil
	}
	forward := service.Forward{From: dial.address(), To: fmt.Sprint(d.Host, ":", d.Port)}
	if dial.Network == "unix" {
		d = d.WithSocket()
		forward.To = d.Host + ":" + d.Socket
	}
	d.Forwards = append(slices.Clip(d.Forwards), forward)
	return s.observe(withServer(o.plan, d))
}

// mention reports whether the user has told the program where a server is. No variable may override
// that.
func (o Options) mention(dial Dial, server customary.Server) bool {
	return slices.ContainsFunc(o.addresses(), func(a customary.Address) bool { return a.Kind == server }) ||
		slices.ContainsFunc(slices.Concat(o.Env, o.Args), func(word string) bool {
			return strings.Contains(word, dial.address()) || dial.Port != 0 && strings.Contains(word, fmt.Sprint(":", dial.Port))
		})
}

// spareServer returns a database of the plan that the service has not reached, or else a new one.
func spareServer(o *observation, server customary.Server) service.Server {
	for _, d := range o.plan.Servers {
		if d.Kind == server && !o.reached(d) {
			return d
		}
	}
	name := "db"
	if !server.SQL() {
		name = "cache"
	}
	return serverAt(server, freeHost(o.plan, name), server.Port())
}

func freeHost(plan observer.Plan, base string) string {
	name := base
	for n := 2; hasHost(plan, name); n++ {
		name = fmt.Sprint(base, n)
	}
	return name
}

// address returns the destination as for net.Dial.
func (d Dial) address() string {
	if d.Network == "unix" {
		return d.Host
	}
	return net.JoinHostPort(d.Host, fmt.Sprint(d.Port))
}

// local reports whether the destination is on the service's own host.
func (d Dial) local() bool { return d.Network == "unix" || d.Host == "localhost" }
