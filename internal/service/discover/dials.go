package discover

import (
	"cmp"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/observer"
	"github.com/dstkit/dst/simnet"
)

const maxExamined = 16 // destinations that get a stand-in

var hostName = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z]([a-z0-9-]{0,61}[a-z0-9])?$`)

// destinations returns the dials of o, and those that would follow if the names that the service
// looks up existed.
func (s *Search) destinations(o *Observation) []Dial {
	plan := o.Plan
	for _, name := range o.Lookups {
		host := service.HostFor(name)
		if _, known := s.revealed[host]; !known && hostName.MatchString(host) && host != simnet.NameServer && !hasHost(plan, host) {
			s.revealed[host], plan.Hosts = nil, append(slices.Clip(plan.Hosts), host)
			plan = withAlias(plan, o, host)
		}
	}
	if plan.Hosts != nil {
		for _, d := range s.observe(plan).Dials {
			if slices.Contains(plan.Hosts, d.Host) {
				s.revealed[d.Host] = append(s.revealed[d.Host], d)
			}
		}
	}
	dials := slices.Clone(o.Dials)
	for _, name := range o.Lookups {
		for _, d := range s.revealed[service.HostFor(name)] {
			dials = appendNew(dials, d)
		}
	}
	return dials
}

// withAlias returns a plan in which the names that o has looked up lead to a host that stands for them.
func withAlias(plan observer.Plan, o *Observation, host string) observer.Plan {
	for _, name := range o.Lookups {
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
func (s *Search) follow(o *Observation) *Observation {
	for _, dial := range s.destinations(o) {
		if dial.noDatabase() || slices.Contains(s.examined, dial) || len(s.examined) == maxExamined {
			continue
		}
		s.examined = append(s.examined, dial)
		named := dial.named(o.Plan)
		var next *Observation
		if server := s.identify(o, dial, named); server != "" && named {
			d, spare := serverAt(server, dial.Host, dial.Port), spareServer(o, server)
			if spare.GivenSchema { // the service expects it under another name
				d.Schema, d.Migrations, d.Setup, d.GivenSchema = spare.Schema, spare.Migrations, spare.Setup, true
			}
			next = s.observe(withAlias(withServer(o.Plan, d), o, dial.Host))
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

// noDatabase reports whether the destination is for datagrams, DNS, the web or mail.
func (d Dial) noDatabase() bool {
	return d.Network == "udp" || slices.Contains([]uint16{25, 53, 80, 443, 465, 587}, d.Port)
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
func (s *Search) expect(o *Observation) *Observation {
	for _, a := range addresses(o.Plan) {
		if slices.ContainsFunc(o.Plan.Servers, func(d service.Server) bool { return d.Kind == a.Kind }) {
			continue
		}
		dial := Dial{"tcp", a.Host, a.Port}
		d := serverAt(a.Kind, a.Host, a.Port)
		if a.Local() {
			d = spareServer(o, a.Kind)
			d.Forwards = []service.Forward{{From: fmt.Sprint("localhost:", a.Port), To: fmt.Sprint(d.Host, ":", d.Port)}}
		} else if !dial.named(o.Plan) {
			continue
		}
		if a.Kind == customary.Postgres {
			a.Password = ""
		}
		if a.User != "" || !a.Kind.SQL() && a.Password != "" {
			d = d.WithLogin(a.User, a.Password, a.Database)
		}
		s.given = append(s.given, d.Host)
		return s.observe(withServer(o.Plan, located(d)))
	}
	return nil
}

// addresses returns the servers whose URLs are among the user's variables and arguments.
func addresses(plan observer.Plan) (list []customary.Address) {
	for _, word := range slices.Concat(plan.Env, plan.Args) {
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
func (s *Search) identify(o *Observation, dial Dial, named bool) customary.Server {
	if dial.Network == "unix" {
		return customary.AtSocket(dial.Host)
	}
	d := serverAt("", dial.Host, dial.Port)
	if !named {
		d.Host = freeHost(o.Plan, "stand-in")
		d.Forwards = []service.Forward{{From: dial.address(), To: fmt.Sprint(d.Host, ":", d.Port)}}
	}
	if named || dial.local() {
		for _, c := range s.observe(withAlias(withServer(o.Plan, d), o, d.Host)).Contacts {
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
func (s *Search) redirect(o *Observation, dial Dial, server customary.Server) *Observation {
	d := spareServer(o, server)
	if !mentions(o.Plan, dial, server) {
		for _, st := range styles {
			if plan := s.withVariables(o, d, st); len(plan.Variables) > 0 && s.isNew(o, plan) {
				if next := s.observe(plan); next.Reached(d) && !slices.Contains(next.Dials, dial) {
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
	return s.observe(withServer(o.Plan, d))
}

// mentions reports whether the user has told the program where a server is. No variable may override
// that.
func mentions(plan observer.Plan, dial Dial, server customary.Server) bool {
	return slices.ContainsFunc(addresses(plan), func(a customary.Address) bool { return a.Kind == server }) ||
		slices.ContainsFunc(slices.Concat(plan.Env, plan.Args), func(word string) bool {
			return strings.Contains(word, dial.address()) || dial.Port != 0 && strings.Contains(word, fmt.Sprint(":", dial.Port))
		})
}

// spareServer returns a database of the plan that the service has not reached, or else a new one.
func spareServer(o *Observation, server customary.Server) service.Server {
	for _, d := range o.Plan.Servers {
		if d.Kind == server && !o.Reached(d) {
			return d
		}
	}
	name := "db"
	if !server.SQL() {
		name = "cache"
	}
	return serverAt(server, freeHost(o.Plan, name), server.Port())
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
