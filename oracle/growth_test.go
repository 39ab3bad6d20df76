package oracle

import (
	"errors"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// A service runs operation number i on a real object and returns its record. With lie, it returns
// a result that is wrong whatever the other clients do, or reports that it cannot at this moment.
type service func(i int, lie bool) (o op, lied bool)

// A workload generates long histories for one model.
type workload struct {
	name  string
	ask   func([]op) iter.Seq[question]
	start func(r *rand.Rand) service
}

// stale is the first value that a workload writes. It is never written again.
const stale = -1

func distinctValues(i int) int { return i + 1 }
func fiveValues(i int) int     { return i % 5 }
func withDeletes(i int) int    { return i * min(i%10, 1) }

var workloads = []workload{
	registerLoad("register", distinctValues),
	registerLoad("register-repeats", fiveValues),
	registerLoad("register-deletes", withDeletes),
	{"counter", NewMap[int, int]().ask, func(r *rand.Rand) service {
		n := 0
		return func(_ int, lie bool) (op, bool) {
			if lie {
				return op{kind: read, value: 1}, true
			}
			if r.IntN(4) == 0 {
				return op{kind: swap, expects: n - 1, value: n, refused: true}, false
			}
			n++
			return op{kind: swap, expects: n - 1, value: n}, false
		}
	}},
	setLoad("set-repeats", func(r *rand.Rand, _ int) (int, bool) { return r.IntN(5), r.IntN(2) == 0 }, 4),
	setLoad("set-churns", func(_ *rand.Rand, i int) (int, bool) { return i / 2, i%2 == 0 }, 4),
	setLoad("set-grows", func(_ *rand.Rand, i int) (int, bool) { return i, true }, 5000),
	queueLoad("queue", distinctValues),
	queueLoad("queue-repeats", fiveValues),
	logLoad("log", distinctValues),
	logLoad("log-repeats", fiveValues),
	{"lock", NewLock().ask, func(*rand.Rand) service {
		return func(i int, lie bool) (op, bool) {
			if lie {
				return op{kind: acquire, client: "thief"}, true
			}
			return op{kind: acquire + kind(i%2), client: fmt.Sprint(i / 2 % 7)}, false
		}
	}},
	{"bank", NewBank(bankHolds()).AllowDebt().ask, func(r *rand.Rand) service {
		bank := bankObject()
		return func(_ int, lie bool) (op, bool) {
			o := op{kind: readAll}
			switch {
			case lie:
				o.value = map[string]int{"a": 5 + 1e6, "b": 3 - 1e6, "c": 0}
			case r.IntN(2) == 0:
				o.value, _ = bank(&o)
			default:
				o = op{kind: transfer, value: order{r.IntN(3), r.IntN(3), 1 + r.IntN(9)}}
				bank(&o)
			}
			return o, lie
		}
	}},
}

func registerLoad(name string, value func(int) int) workload {
	return workload{name, NewMap[int, int]().ask, func(r *rand.Rand) service {
		holds := stale
		return func(i int, lie bool) (op, bool) {
			switch {
			case lie:
				return op{kind: read, value: stale}, true
			case i == 0:
			case r.IntN(2) == 0:
				return op{kind: read, value: holds}, false
			default:
				holds = value(i)
			}
			return op{kind: write, value: holds}, false
		}
	}}
}

func setLoad(name string, change func(r *rand.Rand, i int) (int, bool), readEvery int) workload {
	return workload{name, NewSet[int]().ask, func(r *rand.Rand) service {
		holds, changes := map[int]bool{stale: true}, 0
		return func(i int, lie bool) (op, bool) {
			if i == 0 {
				return op{kind: write, key: stale, value: true}, false
			}
			if lie || i%readEvery == 0 {
				return op{kind: readAll, value: slices.Sorted(maps.Keys(holds))[truth(lie):]}, lie
			}
			e, there := change(r, changes)
			changes++
			if delete(holds, e); there {
				holds[e] = true
			}
			return op{kind: write, key: e, value: there}, false
		}
	}}
}

func queueLoad(name string, value func(int) int) workload {
	return workload{name, NewQueue[int]().ask, func(r *rand.Rand) service {
		queue, lies := queueObject(), 0
		return func(i int, lie bool) (op, bool) {
			if lies += truth(lie); lie && lies == 50 {
				return op{kind: take, value: empty{}}, true
			}
			o := op{kind: take}
			if lie || r.IntN(5) < 2 {
				o = op{kind: add, value: value(i)}
				queue(&o)
			} else {
				o.value, _ = queue(&o)
			}
			return o, false
		}
	}}
}

func logLoad(name string, value func(int) int) workload {
	return workload{name, NewLog[int]().ask, func(*rand.Rand) service {
		var holds []int
		return func(i int, lie bool) (op, bool) {
			if lie || i%5000 == 100 {
				return op{kind: readAll, value: holds[:len(holds)>>truth(lie)]}, lie
			}
			holds = append(holds, value(i))
			return op{kind: add, value: value(i)}, false
		}
	}}
}

// A shape describes a history.
type shape struct {
	clients  int  // about as many operations overlap
	timeouts bool // one in fifty loses its response, or is preceded by a request that was lost
	wrong    bool // one result near the end is wrong
}

func (s shape) String() string {
	return fmt.Sprintf("clients=%d/timeouts=%t/wrong=%t", s.clients, s.timeouts, s.wrong)
}

// history returns about n operations, in the order of their calls.
func (w workload) history(n int, s shape, seed uint64) []op {
	r := rand.New(rand.NewPCG(seed, 0))
	run, lie := w.start(r), s.wrong
	var ops []op
	for i := range n {
		o, lied := run(i, lie && i > n-100)
		lie = lie && !lied
		// The low bits keep all times distinct.
		at := func(slot, tie int) int64 { return int64(slot+s.clients)<<32 + int64(4*i+tie) }
		o.outcome, o.call, o.ret = done, at(i-r.IntN(s.clients), 1), at(i+r.IntN(s.clients), 2)
		if s.timeouts && i > 0 && !lied && r.IntN(50) == 0 {
			lost := o
			lost.outcome, lost.call, lost.ret, lost.refused = unknown, o.call-1, never, false
			ops = append(ops, lost)
			if r.IntN(2) == 0 {
				continue
			}
		}
		ops = append(ops, o)
	}
	slices.SortFunc(ops, func(a, b op) int { return int(a.call - b.call) })
	for i := range ops {
		ops[i].id = i
	}
	return told(ops)
}

// cases yields each workload in each shape that a check has to decide.
func cases(yield func(workload, shape) bool) {
	for _, w := range workloads {
		for i := range 8 {
			s := shape{clients: 1 + i&4, timeouts: i&2 != 0, wrong: i&1 != 0}
			// Timeouts that may each have taken an element, released the lock or moved money leave too
			// many explanations, and so does a long queue of equal elements.
			queue := strings.HasPrefix(w.name, "queue")
			hard := s.timeouts && s.wrong && (queue || w.name == "lock" || w.name == "bank") ||
				queue && s.clients > 1 && (s.timeouts || w.name == "queue-repeats")
			if !hard && !yield(w, s) {
				return
			}
		}
	}
}

// work is what a check costs.
type work struct {
	steps int // of searches, plus one for each operation that is judged or filtered
	bytes int // allocated
}

func (w workload) check(ops []op) (cost work, err error) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for q := range w.ask(slices.Clone(ops)) {
		counted := q
		counted.judge = func(ops []op, effort *budget) (verdict, []op) {
			defer func(had int) { cost.steps += len(ops) + had - effort.steps }(effort.steps)
			return q.judge(ops, effort)
		}
		counted.without = func(ops []op, gone func(*op) bool) []op {
			return q.without(ops, func(o *op) bool { cost.steps++; return gone(o) })
		}
		if err = counted.answer(); err != nil {
			break
		}
	}
	runtime.ReadMemStats(&after)
	cost.bytes = int(after.TotalAlloc - before.TotalAlloc)
	return cost, err
}

// The work for each operation of a long history stays far below the number of operations.
func TestGrowth(t *testing.T) {
	n := 30000
	if testing.Short() {
		n = 6000
	}
	for w, s := range cases {
		limit, sequential := work{steps: 100, bytes: 8 << 10}, s.clients == 1 && !s.timeouts
		if !sequential {
			if testing.Short() {
				continue
			}
			limit = work{steps: 1000, bytes: 32 << 10}
		}
		t.Run(fmt.Sprintf("%s/%v", w.name, s), func(t *testing.T) {
			cost, err := w.check(w.history(n, s, 1))
			if !verdictIs(err, s.wrong) {
				t.Fatalf("got %v", err)
			}
			if cost.steps > n*limit.steps || cost.bytes > n*limit.bytes {
				t.Errorf("%d steps and %d bytes per operation, want at most %+v", cost.steps/n, cost.bytes/n, limit)
			}
			if v, ok := errors.AsType[*Violation](err); ok && (sequential && len(v.Ops) > 3 || strings.Count(v.Error(), "\n") > readable+2) {
				t.Errorf("the report is too long: %d operations", len(v.Ops))
			}
		})
	}
}

// A hard history is undecided after a bounded number of steps, the same each time.
func TestHardHistory(t *testing.T) {
	if testing.Short() {
		t.Skip("-short: spends the whole budget twice")
	}
	w := queueLoad("queue", fiveValues)
	ops := w.history(30000, shape{clients: 40, timeouts: true}, 1)
	first, err := w.check(ops)
	if !errors.As(err, new(*Undecided)) || first.steps > 4*searchEffort || first.bytes > 512<<20 {
		t.Errorf("got %v after %+v", err, first)
	}
	if again, _ := w.check(ops); again.steps != first.steps {
		t.Errorf("%d steps, and then %d", first.steps, again.steps)
	}
}

func BenchmarkGrowth(b *testing.B) {
	for w, s := range cases {
		for _, n := range []int{3000, 30000} {
			b.Run(fmt.Sprintf("%s/%v/n=%d", w.name, s, n), func(b *testing.B) {
				ops := w.history(n, s, 1)
				b.ReportAllocs()
				for b.Loop() {
					err := (&recorder{ops: ops, clock: 1}).check(w.ask)
					if !verdictIs(err, s.wrong) {
						b.Fatalf("got %v", err)
					}
				}
			})
		}
	}
}
