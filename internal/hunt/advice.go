package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/inhost/wire"
)

// advice is what the tests that never passed would need, as far as servers go.
type advice struct {
	given   []wire.Server
	missing []customary.Address // servers to add
	env     []string            // variables to add, as NAME=value
	reasons []string
}

// adviseServers prints a command with -with if tests failed or were skipped for want of a server.
func (r *Result) adviseServers() {
	var unserved []hook.Endpoint
	var unset []string
	var example *pkg
	for _, t := range r.tests {
		// A test that asks for a container brings its own server, although its driver may read variables.
		if !t.lacking() || len(t.notes.Substitutions)+len(t.notes.Unsupported) > 0 {
			continue
		}
		if t.pkg != example {
			unset = merge(unset, t.pkg.unsetAtInit())
		}
		unserved, unset, example = extend(unserved, t.notes.Unserved), merge(unset, t.unset), t.pkg
	}
	if example == nil {
		return
	}
	a := &advice{given: example.settings.With.Servers}
	otherPorts := a.addDialed(unserved)
	a.addRead(unset, example.sqlServer)
	if len(a.reasons) > 0 {
		r.warnings = append(r.warnings, "Tests that failed or were skipped "+strings.Join(a.reasons, ", and ")+
			".\nTo run them with real servers in the simulation:\n    "+example.commandWith(a))
	}
	if len(otherPorts) > 0 {
		r.warnings = append(r.warnings, fmt.Sprintf("Tests that failed or were skipped found nothing at localhost's %s.\nIf they expect a server there, say so: -with '%s port=%s'",
			listOf("port", otherPorts), a.given[0].Host, otherPorts[0]))
	}
}

// lacking reports whether the test, or one of its subtests, has passed under no seed.
func (t *Test) lacking() bool {
	for _, n := range t.cases {
		if n.passed == 0 {
			return true
		}
	}
	return t.ran > 0 && t.passed == 0
}

// addDialed adds the servers that have the endpoints, and returns the ports that none has.
func (a *advice) addDialed(endpoints []hook.Endpoint) (otherPorts []string) {
	var places []string
	for _, e := range endpoints {
		switch kind := cmp.Or(customary.AtPort(e.Port), customary.AtSocket(e.Path)); {
		case kind == "":
			otherPorts = append(otherPorts, fmt.Sprint(e.Port))
		case !a.has(kind):
			a.address(kind)
			places = append(places, cmp.Or(e.Path, fmt.Sprint("localhost:", e.Port)))
		}
	}
	if len(places) > 0 {
		a.reasons = append(a.reasons, "found nothing at "+text.List(places))
	}
	return otherPorts
}

// addRead adds what the variables ask for. A name such as DATABASE_URL stands for the server sql.
func (a *advice) addRead(names []string, sql func() customary.Server) {
	var read []string
	for _, name := range names {
		kind, part := customary.Variable(name)
		// The other parts mostly have defaults, and drivers read some of them whatever the test needs.
		if part != customary.URL && part != customary.DSN && part != customary.HostPort && part != customary.Host {
			continue
		}
		if kind == "" {
			kind = sql()
		}
		address := a.address(kind)
		if read = append(read, name); !slices.ContainsFunc(customary.Variables([]customary.Address{address}), func(v string) bool { return strings.HasPrefix(v, name+"=") }) {
			a.env = append(a.env, name+"="+address.Value(part))
		}
	}
	if len(read) > 0 {
		a.reasons = append(a.reasons, "lacked the "+listOf("variable", read))
	}
}

func (a *advice) has(kind customary.Server) bool {
	return slices.ContainsFunc(a.given, func(s wire.Server) bool { return s.Kind == kind })
}

// address returns that of a server, which it adds if the user has not given it.
func (a *advice) address(kind customary.Server) customary.Address {
	if i := slices.IndexFunc(a.given, func(s wire.Server) bool { return s.Kind == kind }); i >= 0 {
		return a.given[i].Published()
	}
	var s wire.Server
	s.Kind = kind
	complete(&s)
	a.missing = extend(a.missing, []customary.Address{s.Published()})
	return s.Published()
}

func listOf(noun string, items []string) string {
	if len(items) > 1 {
		noun += "s"
	}
	return noun + " " + text.List(items)
}

// sqlServer returns the SQL server that the user has given, or else the one whose driver the
// package's module requires. The default is PostgreSQL.
func (p *pkg) sqlServer() customary.Server {
	for _, s := range p.settings.With.Servers {
		if s.Kind.SQL() {
			return s.Kind
		}
	}
	drives := func(s customary.Server) bool {
		return requires(p.Module.Dir, func(module string) bool { return customary.Driven(module) == s })
	}
	if !drives(customary.Postgres) && drives(customary.MySQL) {
		return customary.MySQL
	}
	return customary.Postgres
}
