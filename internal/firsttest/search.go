package firsttest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/firsttest/observer"
	"github.com/dstkit/dst/internal/kernel/installed"
)

const maxSteps = 24 // of a search; a database takes about four

// A search gives a service the databases that it needs. Each step changes the plan, and observes
// the service again.
type search struct {
	test   *Test
	sim    *simulation
	survey *survey
	roots  []string // for provision

	tried    map[string]bool // the keys of plans
	revealed map[string][]Dial
	examined []Dial
	err      error // the first one; after it, observations are empty
}

// run observes the service until nothing new turns up.
func (s *search) run(plan observer.Plan) (*observation, error) {
	s.tried, s.revealed = map[string]bool{}, map[string][]Dial{}
	plan.Paths, plan.Posts = s.survey.paths()
	for _, server := range customary.Servers {
		plan.Sockets = append(plan.Sockets, server.Sockets()...)
	}
	o := s.provision(s.observe(plan))
	var served *observation // the latest in which the service worked with real servers
	for range maxSteps {
		if o.serves() && !slices.ContainsFunc(o.plan.Databases, func(d observer.Database) bool { return !d.Real }) {
			served = o
		}
		var next *observation
		for _, step := range []func(*observation) *observation{s.admit, s.follow, s.createSchema, s.guess, s.expect} {
			if next = step(o); next != nil {
				break
			}
		}
		if next == nil || s.err != nil {
			break
		}
		o = s.provision(next)
	}
	if served != nil && !o.serves() && missingServers(o.plan) == nil { // it does better without a server
		o = served
	}
	if o.Booted { // otherwise a server has failed, and the report is about that
		o = s.minimize(o)
	}
	o.dials = s.destinations(o)
	return o, s.err
}

func (s *search) observe(plan observer.Plan) (o *observation) {
	if s.err == nil {
		o, s.err = s.sim.observe(plan, 1)
	}
	return cmp.Or(o, &observation{plan: plan})
}

func (s *search) provision(o *observation) *observation {
	return provision(o, s.roots, s.observe)
}

// isNew reports whether a plan differs from the current one, and is proposed for the first time.
func (s *search) isNew(o *observation, plan observer.Plan) bool {
	k := key(plan)
	isNew := !s.tried[k] && k != key(o.plan)
	s.tried[k] = true
	return isNew
}

// key identifies the databases of a plan, and the service's way to them.
func key(plan observer.Plan) string {
	data, _ := json.Marshal(observer.Plan{Databases: plan.Databases, Variables: plan.Variables, Migration: plan.Migration}) // these types have no errors
	return string(data)
}

// withDatabase returns a plan in which d is the database of its host.
func withDatabase(plan observer.Plan, d observer.Database) observer.Plan {
	plan.Databases = slices.Clone(plan.Databases)
	if i := slices.IndexFunc(plan.Databases, func(e observer.Database) bool { return e.Host == d.Host }); i >= 0 {
		plan.Databases[i] = d
	} else {
		plan.Databases = append(plan.Databases, d)
	}
	return plan
}

func serverOf(d observer.Database) customary.Server { return customary.Server(d.Kind) }

// missingServer returns an error that says how to install the server of d, or nil if it is there.
func missingServer(d observer.Database) error {
	_, err := installed.Find(serverOf(d).Programs()...)
	return err
}

// missingServers returns a sentence for each server of a plan that is not installed.
func missingServers(plan observer.Plan) (list []string) {
	for _, d := range plan.Databases {
		if err := missingServer(d); err != nil {
			list = appendNew(list, fmt.Sprintf("%s is not installed: %v", serverOf(d).Title(), err))
		}
	}
	return list
}

// admit replaces a stand-in that the service has reached by the real server, and gives a server the
// accounts and databases that the service wants.
func (s *search) admit(o *observation) *observation {
	for _, d := range o.plan.Databases {
		if !o.reached(d) {
			continue
		}
		logins := o.logins(d)
		if len(logins) == 0 && !d.Real && !d.TLS && serverOf(d).SQL() { // it may have hung up for lack of TLS
			secure := withSetting(d, "ssl", "on")
			if secure.TLS = true; s.isNew(o, withDatabase(o.plan, secure)) {
				if next := s.observe(withDatabase(o.plan, secure)); len(next.logins(d)) > 0 {
					return next
				}
			}
		}
		for _, c := range logins {
			d = withLogin(d, c)
		}
		if d.Real = missingServer(d) == nil; s.isNew(o, withDatabase(o.plan, d)) {
			return s.observe(withDatabase(o.plan, d))
		}
	}
	return nil
}

func withSetting(d observer.Database, name, value string) observer.Database {
	d.Settings = with(d.Settings, name, value)
	return d
}

// with returns a copy of m with one more entry, unless m has the key. Plans share their maps.
func with(m map[string]string, key, value string) map[string]string {
	copied := map[string]string{key: value}
	maps.Copy(copied, m)
	return copied
}

// withLogin returns a database that accepts a login. The first one gets the main account.
// PostgreSQL gets no password, and then accepts any.
func withLogin(d observer.Database, c observer.Contact) observer.Database {
	switch {
	case d.Kind == observer.Redis && c.User != "" && c.User != "default":
		return withSetting(d, "user", customary.RedisWord(c.User)+" on "+customary.RedisWord(">"+c.Password)+" ~* &* +@all")
	case d.Kind == observer.Redis:
		return withSetting(d, "requirepass", customary.RedisWord(c.Password))
	case d.User == "":
		d.User, d.Password, d.Name = c.User, c.Password, cmp.Or(c.Database, usualAddress(d).Database)
	}
	owner := ""
	if c.User != d.User {
		// Only a stand-in learns a password. Accounts of a development server tend to share one.
		owner, d.Roles = c.User, with(d.Roles, c.User, cmp.Or(c.Password, d.Password))
	}
	if c.Database != "" && c.Database != d.Name && !slices.Contains(builtInDatabases[d.Kind], c.Database) {
		d.Databases = with(d.Databases, c.Database, owner)
	}
	return d
}

var builtInDatabases = map[observer.Kind][]string{
	observer.Postgres: {"postgres", "template0", "template1"},
	observer.MySQL:    {"mysql", "information_schema", "performance_schema", "sys"},
}
