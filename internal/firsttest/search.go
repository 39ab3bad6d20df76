package firsttest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/firsttest/observer"
	"github.com/dstkit/dst/internal/service"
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
	given    []string // the hosts of servers that the user has named, which stay even if the service does not connect
	err      error    // the first one; after it, observations are empty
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
		if o.serves() && !slices.ContainsFunc(o.plan.Servers, func(d service.Server) bool { return d.Program == "" }) {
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
	data, _ := json.Marshal(service.Description{Servers: plan.Servers, Variables: plan.Variables, Migration: plan.Migration}) // these types have no errors
	return string(data)
}

// withServer returns a plan in which d is the database of its host.
func withServer(plan observer.Plan, d service.Server) observer.Plan {
	plan.Servers = slices.Clone(plan.Servers)
	if i := slices.IndexFunc(plan.Servers, func(e service.Server) bool { return e.Host == d.Host }); i >= 0 {
		plan.Servers[i] = d
	} else {
		plan.Servers = append(plan.Servers, d)
	}
	return plan
}

// located returns a server that is real if it is installed.
func located(d service.Server) service.Server {
	_ = d.Locate() // missingServers reports the error
	return d
}

// missingServers returns a sentence for each server of a plan that is not installed.
func missingServers(plan observer.Plan) (list []string) {
	for _, d := range plan.Servers {
		if err := d.Locate(); err != nil {
			list = appendNew(list, fmt.Sprintf("%s is not installed: %v", d.Kind.Title(), err))
		}
	}
	return list
}

// admit replaces a stand-in that the service has reached by the real server, and gives a server the
// accounts and databases that the service wants.
func (s *search) admit(o *observation) *observation {
	for _, d := range o.plan.Servers {
		if !o.reached(d) {
			continue
		}
		logins := o.logins(d)
		if len(logins) == 0 && d.Program == "" && d.Settings["ssl"] == "" && d.Kind.SQL() { // it may have hung up for lack of TLS
			if secure := withServer(o.plan, d.WithSetting("ssl", "on")); s.isNew(o, secure) {
				if next := s.observe(secure); len(next.logins(d)) > 0 {
					return next
				}
			}
		}
		for _, c := range logins {
			d = d.WithLogin(c.User, c.Password, c.Database)
		}
		if plan := withServer(o.plan, located(d)); s.isNew(o, plan) {
			return s.observe(plan)
		}
	}
	return nil
}
