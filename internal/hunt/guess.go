package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/text"
)

// A guess is what a test may need beyond the user's flags. It stands for further flags, so the
// commands that a hunt prints repeat exactly what it has run.
type guess []addition

// An addition is one part of a guess: a server with at most one option, a variable or a file.
type addition struct {
	server customary.Server
	port   uint16
	host   string
	schema schema

	variable string // as NAME=value; it may lead to the server
	envFile  string
	copy     Copy

	// A doubtful addition rests on little more than a linked driver. It counts only if the test then
	// speaks the server's protocol, since a test may also pass because something accepts its connection.
	doubtful bool
}

// A schema is an option of -with that creates tables.
type schema struct{ option, value string }

// plus returns a guess with further additions.
func (g guess) plus(additions ...addition) guess { return extend(slices.Clone(g), additions) }

func (g guess) hasSchema() bool {
	return slices.ContainsFunc(g, func(a addition) bool { return a.schema != schema{} })
}

// sharesDatabase reports whether the guess sets several variables to the same URL or DSN.
func (g guess) sharesDatabase() bool {
	names := map[string]string{} // by their value
	for _, a := range g {
		name, value, _ := strings.Cut(a.variable, "=")
		_, part := customary.Variable(name)
		if part != customary.URL && part != customary.DSN {
			continue
		}
		if names[value] != "" && names[value] != name {
			return true
		}
		names[value] = name
	}
	return false
}

// apply returns the settings with the flags of a guess. They have yet to be resolved.
func (g guess) apply(s Settings) (Settings, error) {
	items := slices.Clone(s.With.items)
	s.Env, s.EnvFiles, s.Copies = slices.Clone(s.Env), slices.Clone(s.EnvFiles), slices.Clone(s.Copies)
	for _, kind := range customary.Servers {
		parts := slices.DeleteFunc(slices.Clone(g), func(a addition) bool { return a.server != kind })
		i := slices.IndexFunc(items, func(it item) bool { return customary.Named(it.name) == kind })
		if i >= 0 {
			items[i] = items[i].with(parts, true)
		} else if len(parts) > 0 {
			items = append(items, item{name: string(kind)}.with(parts, false))
		}
	}
	for _, a := range g {
		if a.variable != "" && !defines(s.Env, nameOf(a.variable)) {
			s.Env = append(s.Env, a.variable)
		}
		if a.copy != (Copy{}) {
			s.Copies = extend(s.Copies, []Copy{a.copy})
		}
		if a.envFile != "" {
			s.EnvFiles = extend(s.EnvFiles, []string{a.envFile})
		}
	}
	s.With = With{}
	for _, value := range flagValues(items) {
		if err := s.With.Set(value); err != nil {
			return s, err
		}
	}
	return s, nil
}

// with returns the item of a server with the options of some additions. If the user has given the
// server, it keeps its port.
func (it item) with(additions []addition, given bool) item {
	usual := customary.Named(it.name).Port()
	var ports []uint16
	if given && !it.has("port") {
		ports = []uint16{usual}
	}
	it.words = slices.Clone(it.words)
	for _, a := range additions {
		switch {
		case a.port != 0:
			ports = extend(ports, []uint16{a.port})
		case a.host != "":
			it.words = extend(it.words, []string{"host=" + a.host})
		case a.schema != schema{}:
			it.words = extend(it.words, []string{a.schema.option + "=" + a.schema.value})
		}
	}
	if it.has("port") || !slices.Equal(ports, []uint16{usual}) {
		for _, port := range ports {
			it.words = extend(it.words, []string{fmt.Sprint("port=", port)})
		}
	}
	return it
}

// unite returns one guess for the tests of several. A server that they give different schemas gets
// none, so a hunt with its flags guesses those again.
func unite(guesses []guess) (all guess) {
	for _, g := range guesses {
		all = all.plus(g...)
	}
	return slices.DeleteFunc(slices.Clone(all), func(a addition) bool {
		return a.schema != schema{} && slices.ContainsFunc(all, func(b addition) bool {
			return b.server == a.server && b.schema != schema{} && b.schema != a.schema
		})
	})
}

// describe returns what a hunt does for a guess, as in "started Redis (port 7000) and set CACHE_URL".
// The user's own servers are mentioned only if they get further places.
func (g guess) describe(given With) string {
	var copied, read, started, applied, set []string
	for _, kind := range customary.Servers {
		if places := g.places(kind, given.server(kind) != nil); len(places) > 0 {
			started = append(started, kind.Title()+" ("+strings.Join(places, ", ")+")")
		} else if given.server(kind) == nil && slices.ContainsFunc(g, func(a addition) bool { return a.server == kind }) {
			started = append(started, kind.Title())
		}
	}
	for _, a := range g {
		switch {
		case a.copy != Copy{}:
			copied = extend(copied, []string{a.copy.From + " as " + a.copy.To})
		case a.envFile != "":
			read = extend(read, []string{a.envFile})
		case a.schema != schema{}:
			applied = extend(applied, []string{a.schema.value})
		case a.variable != "":
			set = extend(set, []string{nameOf(a.variable)})
		}
	}
	var clauses []string
	for _, c := range []struct {
		verb  string
		nouns []string
	}{{"provided", copied}, {"read", read}, {"started", started}, {"created tables with", applied}, {"set", set}} {
		if len(c.nouns) > 0 {
			clauses = append(clauses, c.verb+" "+text.List(abridged(c.nouns)))
		}
	}
	return text.List(clauses)
}

// places returns the host names and ports that a guess gives a server, other than its usual port.
func (g guess) places(server customary.Server, given bool) (list []string) {
	for _, a := range g {
		if a.server == server && a.host != "" {
			list = extend(list, []string{a.host})
		} else if a.server == server && a.port != 0 && (a.port != server.Port() || given) {
			list = extend(list, []string{fmt.Sprint("port ", a.port)})
		}
	}
	return list
}

// abridged returns the first few names of a list, and the number of the others.
func abridged(names []string) []string {
	if len(names) <= listed {
		return names
	}
	return append(names[:listed:listed], fmt.Sprint(len(names)-listed, " more"))
}
