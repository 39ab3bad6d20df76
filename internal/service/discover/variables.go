package discover

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/observer"
)

// A style is one way to write a server's address. The name of a variable does not tell which one a
// program expects.
type style int

const (
	asNamed      style = iota // a URL, for MySQL a DSN, or host:port for a name such as REDIS_ADDR
	otherSyntax               // keywords for PostgreSQL, a URL for MySQL, host:port for Redis
	noParameters              // for a program that appends its own; HOST has the port too
	withScheme                // a URL in every address, and for MySQL a scheme before the DSN
)

// GuessedPassword is the value of a variable such as DB_PASSWORD. Programs refuse an empty one.
const GuessedPassword = "secret"

var styles = []style{asNamed, otherSyntax, noParameters, withScheme}

// value returns what a variable that holds a part of the address is set to, or "".
func (s style) value(a customary.Address, part customary.Part) string {
	whole := part == customary.URL || part == customary.DSN
	bare, _, _ := strings.Cut(a.Value(customary.DSN), "?")
	switch {
	case part == customary.Password && a.Kind.SQL():
		return cmp.Or(a.Password, GuessedPassword)
	case part == customary.Database && !a.Kind.SQL():
		return "0"
	case part == customary.Host && s == noParameters, whole && s == otherSyntax && !a.Kind.SQL():
		return a.Value(customary.HostPort)
	case !whole && (part != customary.HostPort || s != withScheme):
		return a.Value(part)
	case s == otherSyntax && a.Kind == customary.Postgres:
		return fmt.Sprintf("host=%s port=%d user=%s dbname=%s sslmode=disable", a.Host, a.Port, a.User, a.Database)
	case s == otherSyntax:
		return a.Value(customary.URL)
	case s == noParameters:
		return bare
	case s == withScheme && a.Kind == customary.MySQL:
		return "mysql://" + a.Value(customary.DSN)
	}
	return a.Value(customary.DSN)
}

func isAddress(name string) bool {
	_, part := customary.Variable(name)
	return part != 0
}

// unwanted lists the words of variables that describe a second server, or another way to connect.
var unwanted = strings.Fields("REPLICA REPLICAS SLAVE SECONDARY SENTINEL CLUSTER PROXY SSH TEST TESTS ROOT " +
	"SQLITE MONGO MONGODB INFLUX CLICKHOUSE MSSQL ORACLE DYNAMO CASSANDRA TABLE FILE EXPORTER")

// optionName matches the variables that turn TLS off, or select a driver.
var optionName = regexp.MustCompile(`^(.*?)(?:(SSL_?MODE)|DRIVER|DIALECT|ENGINE|TYPE)$`)

// valueFor returns the value with which a variable leads to a server, or "" if its name is about
// something else.
func valueFor(name string, a customary.Address, s style) string {
	words := strings.Split(name, "_")
	if slices.ContainsFunc(words, func(w string) bool { return slices.Contains(unwanted, w) }) {
		return ""
	}
	option := ""
	if m := optionName.FindStringSubmatch(name); m != nil && a.Kind.SQL() {
		if name, option = m[1]+"HOST", string(a.Kind); m[2] != "" { // the stem must be that of an address
			option = "disable"
		}
	}
	switch server, part := customary.Variable(name); {
	case part == 0, server != a.Kind && (server != "" || !a.Kind.SQL()):
		return ""
	case option != "":
		return option
	default:
		return s.value(a, part)
	}
}

// withVariables returns a plan in which all likely variables lead to a database, in one style. It
// leaves alone those that the user has set, or that lead to another database.
func (s *Search) withVariables(o *Observation, d service.Server, st style) observer.Plan {
	plan, a := withServer(o.Plan, d), d.Usual()
	var names []string
	if d.Kind == customary.Postgres && slices.Contains(s.Survey.Drivers, customary.Postgres) {
		names = []string{"PGHOST", "PGUSER", "PGDATABASE", "PGSSLMODE"} // the driver reads them
	}
	names = append(names, s.Survey.names(o.Output, func(name string) bool { return valueFor(name, a, st) != "" })...)
	plan.Variables = slices.DeleteFunc(slices.Clone(plan.Variables), func(v service.Variable) bool {
		if v.Host == d.Host {
			names = append(names, v.Name) // the output no longer has it
		}
		return v.Host == d.Host
	})
	for _, name := range names {
		plan = withVariable(plan, service.Variable{Name: name, Value: valueFor(name, a, st), Host: d.Host})
	}
	return plan
}

// withRequested returns a plan with the variables that the program's last output names, for a
// database that it has already reached.
func withRequested(o *Observation, d service.Server, st style) observer.Plan {
	plan := o.Plan
	for _, name := range variableName.FindAllString(strings.Join(o.LastOutput(3), "\n"), -1) {
		plan = withVariable(plan, service.Variable{Name: name, Value: valueFor(name, d.Main(), st), Host: d.Host})
	}
	return plan
}

// withPrinted is like withVariables for the variables in the program's output that hold some address.
// Their names say nothing of a database, as in "STORE_URL is not set".
func withPrinted(o *Observation, d service.Server, st style) (plans []observer.Plan) {
	for _, name := range variableName.FindAllString(strings.Join(o.LastOutput(3), "\n"), 3) {
		if part, ok := vagueAddress(name); ok {
			v := service.Variable{Name: name, Value: st.value(d.Usual(), part), Host: d.Host}
			plans = append(plans, withVariable(withServer(o.Plan, d), v))
		}
	}
	return plans
}

// vagueAddress returns the form of address that a variable may hold although its name says nothing of
// a database.
func vagueAddress(name string) (part customary.Part, ok bool) {
	_, part = customary.Variable("DB_" + name)
	if part == customary.Database { // as in APP_DB
		part = customary.DSN
	}
	return part, locatesServer(part) && !isAddress(name)
}

// withVariable adds a variable to a plan, unless it is set or has no value.
func withVariable(plan observer.Plan, v service.Variable) observer.Plan {
	if v.Value != "" && !slices.ContainsFunc(plan.Variables, func(w service.Variable) bool { return w.Name == v.Name }) && !plan.Sets(v.Name) {
		plan.Variables = append(slices.Clip(plan.Variables), v)
	}
	return plan
}

// minimize removes the variables that make no difference, and then the databases that the service
// does not need. It bisects, since most variables are guesses that the program never reads.
func (s *Search) minimize(o *Observation) *Observation {
	want := o.behavior()
	var remove func(vars []service.Variable)
	remove = func(vars []service.Variable) {
		if len(vars) == 0 {
			return
		}
		plan := o.Plan
		plan.Variables = slices.DeleteFunc(slices.Clone(plan.Variables), func(v service.Variable) bool { return slices.Contains(vars, v) })
		if next := s.observe(plan); next.behavior() == want {
			o = next
		} else if half := len(vars) / 2; half > 0 {
			remove(vars[:half])
			remove(vars[half:])
		}
	}
	plan := o.Plan
	if plan.Example = (service.Example{}); o.Plan.Example.File != "" {
		if next := s.observe(plan); next.behavior() == want {
			o = next
		}
	}
	remove(o.Plan.Variables)
	plan = o.Plan
	plan.Servers = slices.DeleteFunc(slices.Clone(plan.Servers), func(d service.Server) bool {
		return !o.Reached(d) && !slices.Contains(s.given, d.Host) && !slices.ContainsFunc(plan.Variables, func(v service.Variable) bool { return v.Host == d.Host })
	})
	for i, d := range plan.Servers {
		plan.Servers[i] = located(d)
	}
	if key(plan) != key(o.Plan) {
		return s.observe(plan)
	}
	return o
}

// guess sets variables for a service that fails without dialing anything that is missing.
func (s *Search) guess(o *Observation) *Observation {
	if o.Serves() && !o.ServerErrors || o.Failure != "" {
		return nil
	}
	var further *Observation // the program stops for another reason, such as its next variable
	for _, server := range s.Survey.likelyServers(o.Output) {
		used := slices.IndexFunc(o.Plan.Servers, func(d service.Server) bool { return o.Reached(d) && d.Kind.SQL() == server.SQL() })
		d := spareServer(o, server)
		for _, st := range styles {
			var plans []observer.Plan
			if used >= 0 {
				plans = append(plans, withRequested(o, o.Plan.Servers[used], st))
			} else {
				plans = append(append(plans, s.withVariables(o, d, st)), withPrinted(o, d, st)...)
			}
			for n, plan := range plans {
				if slices.Equal(plan.Variables, o.Plan.Variables) || !s.isNew(o, plan) {
					continue
				}
				switch next := s.observe(plan); {
				case next.reachedCount() > o.reachedCount(), next.Serves() && !o.Serves():
					return next
				case further == nil && n == 0 && !o.Serves() && len(plan.Variables) > len(o.Plan.Variables) &&
					next.reachedCount() == o.reachedCount() && next.reason() != o.reason():
					further = next
				}
			}
		}
	}
	return further
}
