package hunt

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/service/discover"
	"github.com/dstkit/dst/internal/textfile/dotenv"
)

// mostClues bounds the unusual ports, host names and variables of a test that are worth a guess each.
// A test with more of them is probably about failing connections.
const mostClues = 4

// A project is what a package and its module offer to guesses.
type project struct {
	drivers  func() []customary.Server       // that the tests link; it runs the go command
	initVars []string                        // variables that the test files may read during initialization
	examples []exampleFile                   // of variables
	missing  []Copy                          // examples of files that do not exist
	schemas  func(customary.Server) []schema // the most likely first
}

// An exampleFile is a file such as .env.example.
type exampleFile struct {
	path string // as in a flag
	env  []string
}

// examplesIn returns the valid example files of some directories, with paths relative to base.
func examplesIn(base string, dirs ...string) (list []exampleFile) {
	for _, path := range dotenv.Examples(slices.Compact(dirs)...) {
		if env, err := dotenv.Read(path); err == nil && len(env) > 0 {
			list = append(list, exampleFile{relativeTo(base, path), env})
		}
	}
	return list[:min(len(list), 2)]
}

// schemasIn returns the ways to create the tables of a server in a module, with paths relative to
// base. Files of SQL come before programs, which have to be built.
func schemasIn(base, module string, server customary.Server) (list []schema) {
	files, commands := discover.SchemaSources(module, server)
	for _, f := range files {
		if f.IsDir {
			list = append(list, schema{"migrations", relativeTo(base, f.Path)})
		} else {
			list = append(list, schema{"schema", relativeTo(base, f.Path)})
		}
	}
	for _, c := range commands {
		dir := filepath.ToSlash(relativeTo(base, c.Dir))
		if !strings.HasPrefix(dir, ".") {
			dir = "./" + dir
		}
		list = append(list, schema{"setup", joinWords(append([]string{dir}, c.Args...))})
	}
	return list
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

// made reports whether the test has made a kind of contact with one of a kind of server.
func (t *Test) made(kind wire.ContactKind, server customary.Server) bool {
	s := t.pkg.settings.With.server(server)
	return s != nil && slices.ContainsFunc(t.notes.Contacts, func(c wire.Contact) bool { return c.Kind == kind && c.Server == s.Host })
}

// additions returns the ways to provide what a test has lacked, the most likely first.
func (pr *project) additions(t *Test) []guess {
	// A test that asks for a container brings its own server, although its driver may read variables.
	contained := len(t.notes.Substitutions) > 0 && len(t.notes.Contacts) == 0
	if contained || len(t.notes.Unsupported) > 0 || len(pr.additionsFor(t, customary.Servers)) == 0 {
		return nil
	}
	return pr.additionsFor(t, pr.drivers())
}

var namedVariable = regexp.MustCompile(`\b[A-Z][A-Z0-9]*(_[A-Z0-9]+)+\b`)

// additionsFor is like additions, for a test that links the drivers of some servers.
func (pr *project) additionsFor(t *Test, drivers []customary.Server) (list []guess) {
	likely := slices.Clone(drivers)
	for _, s := range t.pkg.settings.With.Servers {
		likely = extend(likely, []customary.Server{s.Kind})
	}
	read := extend(slices.Clone(t.unset), pr.initVars)
	if len(t.failed) > 0 { // it may have used os.Environ
		read = extend(read, namedVariable.FindAllString(t.failed[0].Failure.Message, mostClues))
	}
	given := t.pkg.settings.allVariables()
	unset := slices.DeleteFunc(read, func(name string) bool {
		return describesMachine(name) || defines(given, name)
	})
	list = slices.Concat([]guess{atUsualPlaces(t)}, atOtherPorts(t, likely), atHostNames(t, likely), pr.withSchemas(t),
		pr.withFiles(t, true), behindVariables(t, unset, likely), behindSwitches(t, unset, likely), pr.withExamples(t, unset),
		byDrivers(t, drivers), pr.withFiles(t, false))
	return slices.DeleteFunc(list, func(g guess) bool { return len(g) == 0 })
}

// atUsualPlaces adds the servers whose usual port or socket file the test has dialed.
func atUsualPlaces(t *Test) (g guess) {
	for _, e := range t.notes.Unserved {
		if kind := cmp.Or(customary.AtPort(e.Port), customary.AtSocket(e.Path)); kind != "" {
			g = g.plus(addition{server: kind, port: kind.Port()})
		}
	}
	return g
}

// foundNoServer reports whether the test has dialed a server's usual port or socket file in vain.
func (t *Test) foundNoServer() bool { return len(atUsualPlaces(t)) > 0 }

// atOtherPorts tries each likely server at each unusual port. People derive such ports from the usual
// one, as in 15432 and 3307, so the servers with similar ports come first.
func atOtherPorts(t *Test, likely []customary.Server) (list []guess) {
	if len(t.notes.Unserved) > mostClues {
		return nil
	}
	for _, similar := range []bool{true, false} {
		for _, e := range t.notes.Unserved {
			for _, kind := range likely {
				if e.Port != 0 && customary.AtPort(e.Port) == "" && similar == strings.Contains(fmt.Sprint(e.Port), fmt.Sprint(kind.Port()/10)) {
					list = append(list, guess{{server: kind, port: e.Port, doubtful: true}})
				}
			}
		}
	}
	return list
}

var plainHost = regexp.MustCompile(`^[a-z0-9][a-z0-9_.-]*$`)

// atHostNames tries servers for the names that the test has looked up, as those of a compose file.
func atHostNames(t *Test, likely []customary.Server) (list []guess) {
	if len(t.notes.Unknown) > mostClues {
		return nil
	}
	for _, name := range t.notes.Unknown {
		if kind := customary.Named(name); kind != "" && t.pkg.settings.With.server(kind) == nil {
			list = append(list, guess{{server: kind, port: kind.Port()}}) // it has this name anyway
			continue
		}
		for _, kind := range likely {
			if plainHost.MatchString(name) {
				list = append(list, guess{{server: kind, host: name, doubtful: true}, {server: kind, port: kind.Port()}})
			}
		}
	}
	return list
}

// withSchemas tries the module's schemas on each server that has lacked a table.
func (pr *project) withSchemas(t *Test) (list []guess) {
	for _, kind := range customary.Servers {
		if t.made(wire.Undefined, kind) && !t.pkg.settings.With.server(kind).HasSchema() {
			for _, s := range pr.schemas(kind) {
				list = append(list, guess{{server: kind, schema: s}})
			}
		}
	}
	return list
}

// behindVariables lets the variables that the test has read lead to a server that it has not reached.
func behindVariables(t *Test, unset []string, likely []customary.Server) (list []guess) {
	kinds := slices.Clone(likely)
	for _, name := range unset {
		if kind, part := customary.Variable(name); kind != "" && part != 0 {
			kinds = extend(kinds, []customary.Server{kind})
		} else if part != 0 && !slices.ContainsFunc(kinds, customary.Server.SQL) {
			kinds = append(kinds, customary.Postgres)
		}
	}
	for _, kind := range kinds {
		if t.made(wire.Addressed, kind) {
			continue
		}
		s, port := t.pkg.settings.With.server(kind), uint16(0)
		if s == nil {
			s, port = new(wire.Server), kind.Port()
			s.Kind = kind
			complete(s)
		}
		automatic := customary.Variables([]customary.Address{s.Published()})
		ways := discover.Addresses(unset, s.Published(), slices.Contains(likely, kind))
		if len(ways) > 0 && !ways[0].Doubtful && slices.ContainsFunc(unset, func(name string) bool { return defines(automatic, name) }) {
			ways = slices.Insert(ways, 0, discover.Way{}) // the server's own variables may do
		}
		for _, way := range ways {
			g := guess{{server: kind, port: port, doubtful: way.Doubtful}}
			for _, v := range way.Variables {
				if !slices.Contains(automatic, v) {
					g = append(g, addition{server: kind, variable: v})
				}
			}
			list = append(list, g)
		}
	}
	return list
}

// switchName matches the variables that suites require before they use a server.
var switchName = regexp.MustCompile(`INTEGRATION|E2E|(DB|DATABASE|POSTGRES|PG|MYSQL|REDIS)_TEST`)

// behindSwitches turns on a variable such as INTEGRATION_TESTS. If the test fails, the variable may
// also be one that makes it return early.
func behindSwitches(t *Test, unset []string, likely []customary.Server) (list []guess) {
	doubtful := len(t.failed) > 0
	for _, name := range unset {
		if _, part := customary.Variable(name); len(likely) > 0 && part == 0 && switchName.MatchString(name) {
			list = append(list, guess{{variable: name + "=true", doubtful: doubtful}}, guess{{variable: name + "=1", doubtful: doubtful}})
		}
	}
	return list
}

// withExamples tries the module's example variables. A run does not see which variables are read
// through os.Environ or during initialization, so any failure is reason enough.
func (pr *project) withExamples(t *Test, unset []string) (list []guess) {
	for _, f := range pr.examples {
		if len(t.pkg.settings.EnvFiles) == 0 && (len(t.failed) > 0 || slices.ContainsFunc(unset, func(name string) bool { return defines(f.env, name) })) {
			list = append(list, guess{{envFile: f.path}})
		}
	}
	return list
}

// withFiles gives a failing test the examples of missing files: those that its failure names, or the
// others.
func (pr *project) withFiles(t *Test, named bool) (list []guess) {
	for _, c := range pr.missing {
		provided := slices.ContainsFunc(t.pkg.settings.Copies, func(other Copy) bool { return other.To == c.To })
		if len(t.failed) > 0 && !provided && named == strings.Contains(t.failed[0].Failure.Message, filepath.Base(c.To)) {
			list = append(list, guess{{copy: c}})
		}
	}
	return list[:min(len(list), mostClues)]
}

// byDrivers adds the servers of the linked drivers to a failing test, for the sake of their customary
// variables, which it may have read unseen.
func byDrivers(t *Test, drivers []customary.Server) (list []guess) {
	for _, kind := range drivers {
		if len(t.failed) > 0 && t.pkg.settings.With.server(kind) == nil {
			list = append(list, guess{{server: kind, port: kind.Port(), doubtful: true}})
		}
	}
	return list
}
