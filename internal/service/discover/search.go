// Package discover finds out what a service needs. A [Survey] of its source suggests arguments,
// variables, files, requests and schemas, and a [Search] tries them in the simulator.
package discover

import (
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"slices"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/gocmd/programs"
	"github.com/dstkit/dst/internal/requests/wire"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/observer"
)

const maxSteps = 40 // of an attempt; a database takes about four, and a required variable one

// A Simulation is a test binary with the service and package observer.
type Simulation interface {
	// Run observes the service once.
	Run(plan observer.Plan, seed int) (*Observation, error)

	// Link reports whether later plans can run a package as their Migration. It may build it.
	Link(programs.Location) bool
}

// A Search gives a service the arguments, variables, files and databases that it needs. Each step
// changes the plan, and observes the service again.
type Search struct {
	Simulation Simulation
	Survey     *Survey
	Roots      []string       // real directories from which missing files are copied; the first one wins
	Requests   []wire.Request // of the user, or nil

	// PreferPlainText avoids TLS to a database if possible, since no statement can be made to fail in it.
	PreferPlainText bool

	// Requests that have ended the service are left out of later runs with the same description.
	ended    []*Observation
	endedKey string

	ownArgs  bool            // the user has given arguments
	forks    []*Observation  // the starts of the attempts with the current example
	tried    map[string]bool // the keys of plans
	revealed map[string][]Dial
	examined []Dial
	given    []string // the hosts of servers that the user has named, which stay even if the service does not connect
	err      error    // the first one; after it, observations are empty
}

// Run starts with the user's description, and observes the service until nothing new turns up. The
// plan of the result has the complete description.
//
// The user's requests are edited often and seldom reveal a need. So Run first searches without
// them, in runs that a Simulation can cache, and then checks the result with them.
func (s *Search) Run(d service.Description) (*Observation, error) {
	for _, server := range d.Servers {
		if server.Program != "" {
			s.given = append(s.given, server.Host)
		}
	}
	o := s.complete(d, nil)
	connectsOnDemand := o.Serves() && len(o.Plan.Servers) == 0
	if connectsOnDemand && s.Requests != nil { // most edits leave the first request as it is
		o = s.complete(d, s.Requests[:1])
	}
	if s.Requests != nil && len(o.Ports) > 0 && !s.suitsRequests(o) {
		o = s.complete(d, s.Requests)
	}
	return o, s.err
}

// suitsRequests reports whether the user's requests need nothing beyond what o has shown.
func (s *Search) suitsRequests(o *Observation) bool {
	if !o.Serves() || o.MissingServers() != nil {
		return false
	}
	plan := o.Plan
	plan.Requests = s.Requests
	plan.Paths = nil
	next := s.observe(plan)
	failed := !next.Serves() || next.ServerErrors || len(next.Plan.Skip) > len(plan.Skip)
	lacksTable := slices.ContainsFunc(plan.Servers, func(d service.Server) bool { return next.NoTable[d.Host] })
	if failed || lacksTable {
		return false
	}
	return subset(next.Missing, o.Missing) && subset(next.Contacts, o.Contacts) &&
		subset(slices.DeleteFunc(s.destinations(next), Dial.noDatabase), o.Dials)
}

func subset[T comparable](part, whole []T) bool {
	return !slices.ContainsFunc(part, func(v T) bool { return !slices.Contains(whole, v) })
}

// complete is one search, in which each run sends the given requests.
func (s *Search) complete(d service.Description, requests []wire.Request) *Observation {
	plan := observer.Plan{Description: d, Requests: requests}
	s.ownArgs = len(d.Args) > 0
	plan.Paths, plan.Posts = s.Survey.paths()
	for _, server := range customary.Servers {
		plan.Sockets = append(plan.Sockets, server.Sockets()...)
	}
	var o *Observation
	for start := range s.starts(s.observe(plan)) {
		if next := s.attempt(start); o == nil || next.Serves() || next.reachedCount() > o.reachedCount() {
			o = next
		}
		if o.Serves() || o.MissingServers() != nil {
			break
		}
	}
	if o.Booted { // otherwise a server has failed, and the report is about that
		o = s.minimize(o)
	}
	o.Dials = s.destinations(o)
	return o
}

// starts yields the first observation of each attempt, given that of the user's description. An
// example may turn on what the service cannot have here, so the last attempts have none.
func (s *Search) starts(plain *Observation) iter.Seq[*Observation] {
	const maxForks = 2 // for each example
	return func(yield func(*Observation) bool) {
		examples := s.Survey.examples.variables
		if plain.Serves() {
			examples = nil
		}
		for _, example := range append(slices.Clip(examples), service.Example{}) {
			s.forks = []*Observation{plain}
			if plan := plain.Plan; example.File != "" {
				plan.Description = s.Survey.withExample(plan.Description, example)
				s.forks[0] = s.observe(plan)
			}
			for i := 0; i < len(s.forks) && i <= maxForks; i++ {
				if !yield(s.forks[i]) {
					return
				}
			}
		}
	}
}

// attempt takes steps from a first observation until nothing new turns up.
func (s *Search) attempt(o *Observation) *Observation {
	s.tried, s.revealed, s.examined = map[string]bool{}, map[string][]Dial{}, nil
	steps := []func(*Observation) *Observation{
		s.admit, s.follow, s.createSchema, s.substitute, s.chooseArguments, s.guess, s.migrateFirst, s.giveHome, s.makeUp, s.expect,
	}
	o = s.provision(o)
	var served *Observation // the latest in which the service worked with real servers
	for range maxSteps {
		if o.Serves() && !slices.ContainsFunc(o.Plan.Servers, func(d service.Server) bool { return d.Program == "" }) {
			served = o
		}
		var next *Observation
		for _, step := range steps {
			if next = step(o); next != nil {
				break
			}
		}
		if next == nil || s.err != nil {
			break
		}
		o = s.provision(next)
	}
	if served != nil && !o.Serves() && o.MissingServers() == nil { // it does better without a server
		return served
	}
	return o
}

// Observe runs the service, again and without the request if one of the observer's ends it.
func (s *Search) Observe(plan observer.Plan, seed int) (*Observation, error) {
	const maxSkipped = 16
	if k := key(plan); k != s.endedKey {
		s.ended, s.endedKey = nil, k
	}
	for {
		plan.Skip = nil
		for _, e := range s.ended {
			plan.Skip = append(plan.Skip, *e.Pending)
		}
		o, err := s.Simulation.Run(plan, seed)
		if err != nil {
			return nil, err
		}
		if o.Pending == nil || len(s.ended) == maxSkipped {
			for _, e := range s.ended {
				o.addNeeds(e)
				o.Fatal = e
			}
			return o, nil
		}
		s.ended = append(s.ended, o)
	}
}

func (s *Search) observe(plan observer.Plan) (o *Observation) {
	if s.err == nil {
		o, s.err = s.Observe(plan, 1)
	}
	return cmp.Or(o, &Observation{Plan: plan})
}

// isNew reports whether a plan differs from the current one, and is proposed for the first time.
func (s *Search) isNew(o *Observation, plan observer.Plan) bool {
	k := key(plan)
	isNew := !s.tried[k] && k != key(o.Plan)
	s.tried[k] = true
	return isNew
}

// key identifies what a plan gives the service.
func key(plan observer.Plan) string {
	data, _ := json.Marshal(plan.Description) // these types have no errors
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
	_ = d.Locate() // MissingServers reports the error
	return d
}

// MissingServers returns a sentence for each server of the plan that is not installed.
func (o *Observation) MissingServers() (list []string) {
	for _, d := range o.Plan.Servers {
		if err := d.Locate(); err != nil {
			list = appendNew(list, fmt.Sprintf("%s is not installed: %v", d.Kind.Title(), err))
		}
	}
	return list
}

// admit replaces a stand-in that the service has reached by the real server, and gives a server the
// accounts and databases that the service wants.
func (s *Search) admit(o *Observation) *Observation {
	for _, d := range o.Plan.Servers {
		if !o.Reached(d) {
			continue
		}
		logins := o.logins(d)
		if len(logins) == 0 && d.Program == "" && d.Settings["ssl"] == "" && d.Kind.SQL() { // it may have hung up for lack of TLS
			if next := s.agreeOnTLS(o, d); next != nil {
				return next
			}
		}
		for _, c := range logins {
			d = d.WithLogin(c.User, c.Password, c.Database)
		}
		if plan := withServer(o.Plan, located(d)); s.isNew(o, plan) {
			return s.observe(plan)
		}
	}
	return nil
}

// agreeOnTLS returns an observation in which the service logs in to d, or nil. It gives the server
// TLS, unless plain text is preferred and the driver only uses TLS by default, as lib/pq does.
func (s *Search) agreeOnTLS(o *Observation, d service.Server) *Observation {
	var plans []observer.Plan
	if s.PreferPlainText && d.Kind == customary.Postgres {
		plans = append(plans, withVariable(o.Plan, service.Variable{Name: "PGSSLMODE", Value: "disable", Host: d.Host}))
	}
	for _, plan := range append(plans, withServer(o.Plan, d.WithSetting("ssl", "on"))) {
		if !s.isNew(o, plan) {
			continue
		}
		if next := s.observe(plan); len(next.logins(d)) > 0 {
			return next
		}
	}
	return nil
}
