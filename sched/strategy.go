package sched

import (
	"fmt"
	"slices"
	"strings"
)

// A strategy is a way to choose who runs next. Each seed draws one, unless
// [World.SetStrategy] says which.
type strategy struct {
	name  string
	share int // of a hundred seeds
	draw  func(s *rtSchedule, r *Stream)
}

// Rules by which package runtime chooses; its dstRule*.
const (
	ruleUniform = iota // any that can run
	ruleCalm           // whoever runs goes on
	ruleRanks          // who has the highest rank
	ruleSpeeds         // any, with a chance in proportion to its speed
)

// strategies holds those that find bugs which the others miss. docs/schedules.md describes
// them, and has the figures from which their shares follow.
var strategies = []strategy{
	{"uniform", 10, func(s *rtSchedule, r *Stream) {}},
	{"walk", 10, func(s *rtSchedule, r *Stream) { s.points = 1 }},
	{"speeds", 10, func(s *rtSchedule, r *Stream) { s.rule, s.points = ruleSpeeds, 1 }},
	{"pos", 50, func(s *rtSchedule, r *Stream) { s.rule, s.points, s.races, s.epoch = ruleRanks, 1, 1, 12 }},
	{"pct", 20, func(s *rtSchedule, r *Stream) {
		s.rule, s.points, s.races, s.epoch, s.change = ruleRanks, 1, 1, 12, 1<<(1+r.N(10))-1
	}},
}

// Strategies returns the names that [World.SetStrategy] knows.
func Strategies() []string {
	names := make([]string, len(strategies))
	for i := range strategies {
		names[i] = strategies[i].name
	}
	return names
}

// drawStrategy chooses one for the seed, from a stream of its own: SetStrategy changes
// nothing else of the run.
func (w *World) drawStrategy() {
	r := NewStream(w.seed, "strategy")
	n := r.N(100)
	for i := range strategies {
		if n -= strategies[i].share; n < 0 {
			w.use(&strategies[i])
			return
		}
	}
}

func (w *World) use(s *strategy) {
	w.strategy = s.name
	w.rt.schedule = rtSchedule{key: NewStream(w.seed, "schedule").state, turnAt: never64}
	s.draw(&w.rt.schedule, NewStream(w.seed, "strategy", s.name))
	w.rt.schedule.unlocks = w.rt.schedule.key%4 == 0
	w.rt.schedule.given = w.rt.schedule.rule
}

// SetStrategy has the world choose who runs next in the way of that name, one of
// [Strategies], rather than in one that follows from the seed. It is called before Run.
func (w *World) SetStrategy(name string) error {
	s, err := find(name)
	if err == nil {
		w.use(s)
	}
	return err
}

// CheckStrategy returns the error that SetStrategy returns for a name.
func CheckStrategy(name string) error {
	_, err := find(name)
	return err
}

func find(name string) (*strategy, error) {
	i := slices.IndexFunc(strategies, func(s strategy) bool { return s.name == name })
	if i < 0 {
		return nil, fmt.Errorf("%q is not a schedule; expected one of %s", name, strings.Join(Strategies(), ", "))
	}
	return &strategies[i], nil
}

// Strategy returns the name of the way in which the world chooses who runs next.
func (w *World) Strategy() string { return w.strategy }

const never64 = 1<<64 - 1 // a step that never comes

// Calm makes the schedule calm for the steps numbered from ≤ n < to; the first step of a run
// has number 0. In a calm schedule a goroutine runs until it waits; next is the one that has
// been runnable for longest; and every step takes the same time. If a failure still happens with
// most steps calm, the others show which order of goroutines it needs. Steps before from stay as
// they were. Calm may be called several times, before Run.
func (w *World) Calm(from, to uint64) {
	if from < to {
		w.calm = append(w.calm, [2]uint64{from, to})
	}
}

// setCalm gives package runtime the steps at which calm begins and ends, in turn. Ranges that
// overlap or touch become one, since each entry switches from one to the other.
func (w *World) setCalm() {
	slices.SortFunc(w.calm, func(a, b [2]uint64) int {
		if a[0] < b[0] {
			return -1
		}
		return 1
	})
	var turns []uint64
	for _, c := range w.calm {
		if n := len(turns); n > 0 && c[0] <= turns[n-1] {
			turns[n-1] = max(turns[n-1], c[1])
		} else {
			turns = append(turns, c[0], c[1])
		}
	}
	if len(turns) > 0 {
		w.rt.schedule.turnAt, w.rt.schedule.turns = turns[0], turns[1:]
	}
}
