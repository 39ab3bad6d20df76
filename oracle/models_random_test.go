package oracle_test

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"github.com/dstkit/dst/oracle"
)

// A table is the state of a sequential specification.
type table = map[string]string

// A sample is a history, both as calls of a model and as steps of its specification.
type sample struct {
	calls []timedCall
	steps []porcupine.Operation
	check func() error
}

// add adds a call. Step applies it to a table, and reports whether its results fit.
func (s *sample) add(t timing, call func(wait func() error), step func(table) bool) {
	s.calls = append(s.calls, timedCall{t, call})
	o := porcupine.Operation{Input: step, Call: int64(2 * t.begins), Return: int64(2*t.returns + 1)}
	if t.fate != answered {
		o.Return = math.MaxInt32
	}
	if t.fate != turnedDown {
		s.steps = append(s.steps, o)
	}
}

func (s *sample) isLinearizable() bool {
	return porcupine.CheckOperations(porcupine.Model{
		Init:  func() any { return table{} },
		Equal: func(a, b any) bool { return maps.Equal(a.(table), b.(table)) },
		Step: func(state, input, _ any) (bool, any) {
			next := maps.Clone(state.(table))
			return input.(func(table) bool)(next), next
		},
	}, s.steps)
}

// A sampler draws n calls of a service, which makes a mistake whenever errs returns true.
type sampler func(r *rand.Rand, n int, errs func() bool) *sample

func (draw sampler) prepare(r *rand.Rand, n int) func() error {
	s := draw(r, n, func() bool { return false })
	perform(s.calls)
	return s.check
}

func sampleCounters(r *rand.Rand, n int, errs func() bool) *sample {
	model := oracle.NewCounters()
	s := &sample{check: model.Check}
	values := map[string]int{}
	for at := range n {
		t := drawTiming(r, at, 3, growthRarity)
		key := fmt.Sprint(at / 20)
		value := values[key]
		if r.IntN(2) == 0 {
			call := func(wait func() error) { _ = model.Read("c", key, func() (int, error) { return value, wait() }) }
			s.add(t, call, func(state table) bool { return t.fate != answered || len(state[key]) == value })
			continue
		}
		delta := 1 + r.IntN(3)
		if t.fate.takesPlace() != errs() {
			values[key] += delta
		}
		s.add(t, func(wait func() error) { _ = model.Add("c", key, delta, wait) }, func(state table) bool {
			state[key] += strings.Repeat("1", delta)
			return true
		})
	}
	return s
}

func sampleLease(r *rand.Rand, n int, errs func() bool) *sample {
	model := oracle.NewLease(0)
	s := &sample{check: model.Check}
	at := 0
	for i := range n / 2 {
		owner := fmt.Sprint(i)
		token := int64(10 + 2*i)
		if errs() {
			token -= 2 + r.Int64N(2)
		}
		grant := drawTiming(r, at, 3, 0)
		acquire := func(wait func() error) { _ = model.Acquire(owner, func() (int64, error) { return token, wait() }) }
		s.add(grant, acquire, func(state table) bool {
			fits := state["owner"] == "" && state["token"] < fmt.Sprint(token+100)
			state["owner"] = owner
			state["token"] = fmt.Sprint(token + 100)
			return fits
		})
		release := timing{begins: grant.returns + 1, returns: grant.returns + 3, fate: fate(r.IntN(2))}
		s.add(release, func(wait func() error) { _ = model.Release(owner, wait) }, func(state table) bool {
			state["owner"] = ""
			return true
		})
		if !errs() {
			at = release.begins
		}
	}
	return s
}

// sampleTransactions has a database that reads old snapshots by mistake, or by design under snapshot isolation.
func sampleTransactions(level oracle.Isolation) sampler {
	return func(r *rand.Rand, n int, errs func() bool) *sample {
		model := oracle.NewTransactions(level)
		s := &sample{check: model.Check}
		snapshots := []table{{}}
		for at := range n {
			t := drawTiming(r, at, 3, growthRarity)
			if level == oracle.Serializable { // for porcupine, they all overlap
				t = timing{begins: at, returns: n + at, fate: t.fate}
			}
			latest := snapshots[at]
			snapshot := latest
			if errs() || level == oracle.SnapshotIsolation {
				snapshot = snapshots[max(at-r.IntN(4), 0)]
			}
			steps := drawSteps(r, at, maps.Clone(snapshot))
			conflicts := func(s oracle.Step) bool { return s.Append != "" && snapshot[s.Key] != latest[s.Key] }
			if level == oracle.SnapshotIsolation && slices.ContainsFunc(steps, conflicts) {
				t.fate = turnedDown
			}
			next := maps.Clone(latest)
			delete(next, fmt.Sprint(at/15-2))
			if t.fate.takesPlace() {
				applySteps(next, steps)
			}
			snapshots = append(snapshots, next)
			call := func(wait func() error) { _ = model.Do("c", steps, wait) }
			s.add(t, call, func(state table) bool { return applySteps(state, steps) || t.fate != answered })
		}
		return s
	}
}

func drawSteps(r *rand.Rand, at int, state table) []oracle.Step {
	steps := make([]oracle.Step, 1+r.IntN(4))
	for i := range steps {
		key := fmt.Sprint(at/15 + r.IntN(3))
		steps[i] = oracle.Step{Key: key, List: strings.Fields(state[key])}
		if r.IntN(2) == 0 {
			steps[i] = oracle.Step{Key: key, Append: fmt.Sprint(at, ".", i)}
		}
		applySteps(state, steps[i:i+1])
	}
	return steps
}

func applySteps(state table, steps []oracle.Step) (readsFit bool) {
	readsFit = true
	for _, step := range steps {
		if step.Append != "" {
			state[step.Key] += " " + step.Append
		} else if !slices.Equal(step.List, strings.Fields(state[step.Key])) {
			readsFit = false
		}
	}
	return readsFit
}

func TestModelsAgreeWithPorcupine(t *testing.T) {
	for _, c := range []struct {
		name  string
		draw  sampler
		calls int
	}{
		{"counters", sampleCounters, 12},
		{"lease", sampleLease, 8},
		{"strict serializable", sampleTransactions(oracle.StrictSerializable), 10},
		{"serializable", sampleTransactions(oracle.Serializable), 6},
	} {
		t.Run(c.name, func(t *testing.T) {
			const seeds = 1000
			count := map[bool]int{}
			for seed := range uint64(seeds) {
				r := rand.New(rand.NewPCG(seed, 0))
				s := c.draw(r, c.calls, func() bool { return r.IntN(4) == 0 })
				perform(s.calls)
				want := s.isLinearizable()
				count[want]++
				if err := s.check(); (err == nil) != want {
					t.Fatalf("seed %d: linearizable is %t, but Check returns %v", seed, want, err)
				}
			}
			if min(count[true], count[false]) < seeds/20 {
				t.Errorf("%d right and %d wrong histories test too little", count[true], count[false])
			}
		})
	}
}

func prepareStore(r *rand.Rand, n int) func() error {
	model := oracle.NewStore(0)
	values := table{}
	for at := range n {
		key := fmt.Sprint(at/8 + r.IntN(2))
		model.Observe("a", key, values[key])
		_ = model.Put("a", key, fmt.Sprint(at), func() (string, error) { return values[key], nil })
		values[key] = fmt.Sprint(at)
	}
	return func() error { return cmp.Or(model.Check(), model.Compare(values)) }
}

func prepareDeliveries(r *rand.Rand, n int) func() error {
	model := oracle.NewDeliveries(oracle.AtLeastOnce | oracle.InOrder)
	for at := range n {
		_ = model.Send("p", fmt.Sprint(at), fate(r.IntN(2)).err)
		model.Receive("c")(fmt.Sprint(at), fate(r.IntN(2)).err)
	}
	return func() error { return cmp.Or(model.Check(), model.Drained()) }
}

func prepareTrims(_ *rand.Rand, n int) func() error {
	model := oracle.NewEffects[int](oracle.ExactlyOnce | oracle.InOrder)
	var log []int
	for id := 1; id <= n; id++ {
		_ = model.Request(id, answered.err)
		log = append(log, id)
		if id%20 == 0 {
			_ = model.Trim(id/2, answered.err)
		}
	}
	return func() error { return model.CompareReplica("a", log[n/2-1:]) }
}
