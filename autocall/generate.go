package autocall

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
)

// The functions of this file choose calls. They are used in kernel context, and have no other effect, so
// a run with a script of those calls is the same run.

// A subset says how one seed uses the methods.
type subset struct {
	weights  map[*method]int
	reckless *method // has findings, and still gets any arguments; or nil
	stops    bool    // one call may stop its node
}

// drawSubset concentrates a seed on some methods, so that their calls meet more often.
func (r *run) drawSubset() subset {
	random := r.random("subset", 0)
	s := subset{weights: map[*method]int{}, stops: random.IntN(4) == 0}
	share := pick(random, 0.2, 0.4, 0.7, 1)
	var crashing, left []*method
	for _, m := range r.surface.all {
		isChosen := r.random(m.Name, 0).Float64() < share
		switch {
		case m.Skip:
		case len(m.Findings) > 0:
			crashing = append(crashing, m)
			if isChosen && len(m.Works) > 0 && m.takesData() && random.IntN(2) == 0 {
				s.weights[m] = r.weight(m)
			}
		case isChosen || m.opens && random.IntN(4) > 0:
			s.weights[m] = r.weight(m)
		default:
			left = append(left, m)
		}
	}
	const least = 3
	hasFew := func() bool {
		return len(slices.DeleteFunc(slices.Clone(r.surface.methods[r.surface.client]), func(m *method) bool { return s.weights[m] == 0 })) < least
	}
	for _, i := range random.Perm(len(left)) {
		if hasFew() {
			s.weights[left[i]] = r.weight(left[i])
		}
	}
	if len(crashing) > 0 && (random.IntN(6) == 0 || r.Calibrating && random.IntN(2) == 0) {
		s.reckless = pick(random, crashing...)
		if other := pick(random, crashing...); len(other.Works) == 0 { // it gets no calls otherwise
			s.reckless = other
		}
		s.weights[s.reckless] = r.weight(s.reckless)
	}
	return s
}

// takesData reports whether the choice of arguments might avoid a method's crash.
func (m *method) takesData() bool {
	return slices.ContainsFunc(slices.Collect(m.signature.Ins()), func(t reflect.Type) bool { return t != contextType })
}

// weight favors the methods that work. Calibration favors those that have yet to.
func (r *run) weight(m *method) int {
	const hopeless = 500 // calls
	switch {
	case r.Calibrating && len(m.Works) == 0 && m.Calls < hopeless && !m.Blocks:
		return 16
	case len(m.Works) == 0 || m.Stops:
		return 1
	case m.opens:
		return 8
	case m.Blocks:
		return 2
	}
	return 4
}

// generate returns the next call of a program, or false if it has found none.
func (p *program) generate() (calls.Call, bool) {
	if last := p.reading; last != nil {
		p.reading = nil
		c := last.statement
		c.Results = p.resultsOf(last.method)
		return c, true
	}
	const attempts = 4
	objects := p.usable()
	for range attempts {
		receiver := pick(p.rand, objects...)
		if newest := p.objects[len(p.objects)-1]; slices.Contains(objects, newest) && p.rand.IntN(10) < 6 {
			receiver = newest
		}
		m := p.chooseMethod(receiver)
		if m == nil {
			continue
		}
		if c, ok := p.arguments(p.inventor(objects[1:]), m); ok {
			c.Receiver = receiver.variable
			c.Results = p.resultsOf(m)
			return c, true
		}
	}
	return calls.Call{}, false
}

func (p *program) chooseMethod(receiver *object) *method {
	var weighted []*method
	for _, m := range p.surface.methods[receiver.value.Type()] {
		if !m.Stops || p.subset.stops && p.stopper == 0 && p.mayStop() {
			weighted = append(weighted, slices.Repeat([]*method{m}, p.subset.weights[m])...)
		}
	}
	if len(weighted) == 0 {
		return nil
	}
	return pick(p.rand, weighted...)
}

func (p *program) inventor(objects []*object) *inventor {
	return &inventor{
		surface: p.surface, pools: p.pools, objects: objects, rand: p.rand,
		fill:     pick(p.rand, 0.3, 0.6, 1),
		mutation: pick(p.rand, 0, 0.1, 0.3),
	}
}

// arguments returns a call whose arguments mostly resemble some that have worked.
func (p *program) arguments(in *inventor, m *method) (calls.Call, bool) {
	var example calls.Call
	in.isCareful = len(m.Findings) > 0 && m != p.subset.reckless
	switch {
	case in.isCareful, len(m.Works) > 0 && in.chance(0.75):
		example = pick(p.rand, m.Works...)
	case len(m.Refused) > 0 && in.chance(0.6):
		example = pick(p.rand, m.Refused...)
		in.mutation = 0.3
	}
	examples := spread(m.signature, example)

	c := calls.Call{Operation: p.id, Method: m.goName}
	for i, t := range slices.Collect(m.signature.Ins()) {
		c.Variadic = m.signature.IsVariadic() && i == m.signature.NumIn()-1
		var v calls.Value
		ok := true
		switch {
		case t == contextType:
			v = p.chooseContext()
		case example.Method != "":
			v, ok = in.vary(slot{typ: t}, examples[i])
		case c.Variadic && in.chance(0.4):
			v = calls.Value{Kind: calls.Composite, Text: typeName(t)}
		default:
			v, ok = in.parameter(t)
		}
		if !ok {
			p.noteUnfit(m, t)
			return c, false
		}
		c.Args = append(c.Args, v)
	}
	return c, true
}

// parameter is like invent, and also supplies callbacks and channels. As fields those are optional.
func (in *inventor) parameter(t reflect.Type) (calls.Value, bool) {
	if v, ok := in.invent(slot{typ: t}); ok {
		return v, true
	}
	switch t.Kind() {
	case reflect.Chan:
		return function(calls.Drained, number(pick[int64](in.rand, 0, 1, 64))), t.ChanDir()&reflect.SendDir != 0
	case reflect.Func:
		returnsNil := func(out reflect.Type) bool {
			return out != errorType && (out.Kind() == reflect.Pointer || out.Kind() == reflect.Interface)
		}
		return function(calls.Stub), !slices.ContainsFunc(slices.Collect(t.Outs()), returnsNil)
	}
	return calls.Value{}, false
}

func (p *program) noteUnfit(m *method, t reflect.Type) {
	if p.Log.Unfit == nil {
		p.Log.Unfit = map[string]string{}
	}
	p.Log.Unfit[m.Name] = "there is no value of type " + typeName(t)
}

func (p *program) chooseContext() calls.Value {
	switch n := p.rand.IntN(8); {
	case p.Calibrating || p.id == calls.Recovery || n > 1:
		return calls.Value{Kind: calls.Reference, Text: calls.Context}
	case n == 0:
		return function(calls.Background)
	}
	delay := pick(p.rand, 0, 100*time.Microsecond, time.Millisecond, 10*time.Millisecond, 100*time.Millisecond)
	return function(calls.CancelAfter, number(int64(delay)))
}

// resultsOf returns the variables for the results of a call.
func (p *program) resultsOf(m *method) []string {
	first := fmt.Sprintf("v%d_%d", p.id, p.position)
	var variables []string
	for i, out := range slices.Collect(m.signature.Outs()) {
		switch {
		case out == errorType:
			variables = append(variables, calls.Blank)
		case i == 0:
			variables = append(variables, first)
		default:
			variables = append(variables, fmt.Sprint(first, "_", i))
		}
	}
	return variables
}

const mostProbes = 4

// probes returns the calls with which a seed checks that a node has recovered. Without faults, their methods
// neither crash nor block on an idle node, and their arguments need no earlier call.
func (r *run) probes() []calls.Call {
	random := r.random("probes", 0)
	methods := r.surface.methods[r.surface.client]
	var list []calls.Call
	for _, i := range random.Perm(len(methods)) {
		m := methods[i]
		isPlain := r.subset.weights[m] > 0 && (!m.Blocks || m.Succeeds) && !m.Stops && len(m.Findings) == 0
		examples := m.Standalone()
		if !isPlain || len(examples) == 0 || len(list) == mostProbes {
			continue
		}
		c := pick(random, examples...)
		c.Operation = calls.Recovery
		c.Receiver = calls.Client
		c.Method = m.goName
		list = append(list, c)
	}
	return list
}
