package oracle

import (
	"fmt"
	"iter"
	"slices"
)

// Counters holds a linearizable counter for each key, which starts at zero. Move on to new keys over
// time, since each addition with an unknown outcome makes more values possible.
type Counters struct{ r *recorder }

// NewCounters returns an empty record.
func NewCounters() *Counters { return &Counters{newRecorder(askCounters)} }

// Add records that a client adds to a counter, which do carries out.
func (c *Counters) Add(client, key string, delta int, do func() error) error {
	return c.r.do(op{client: client, kind: add, key: key, value: delta}, func() (any, error) { return nil, do() })
}

// Read records that a client reads a counter, whose value do returns.
func (c *Counters) Read(client, key string, do func() (int, error)) error {
	return c.r.do(op{client: client, kind: read, key: key}, func() (any, error) { return do() })
}

// Check returns nil if each read has the sum of the additions before it. Otherwise the error is a
// [*Violation], or [*Undecided].
func (c *Counters) Check() error { return c.r.check(askCounters) }

func askCounters(ops []op) iter.Seq[question] {
	return func(yield func(question) bool) {
		for i := range ops {
			ops[i].n, _ = ops[i].value.(int) // Add or Read has set it
		}
		for _, part := range partition(ops) {
			if !yield(question{ops: part, judge: judgeCounter, without: withoutAdditions, text: counterText}) {
				return
			}
		}
	}
}

func counterText(o *op) string {
	if o.kind == read {
		return fmt.Sprintf("read %s: %d", show(o.key), o.n)
	}
	return fmt.Sprintf("add %d to %s", o.n, show(o.key))
}

func judgeCounter(ops []op, effort *budget) (verdict, []op) {
	return search(ops, effort, model{1, func(s *state, o *op) bool {
		if o.kind == read {
			return s.get(0) == o.n
		}
		s.add(0, o.n)
		return true
	}}), nil
}

// withoutAdditions leaves out operations. An addition stays if a remaining read may include it.
func withoutAdditions(ops []op, gone func(*op) bool) []op {
	var lastRead int64
	for i := range ops {
		if o := &ops[i]; o.kind == read && !gone(o) {
			lastRead = max(lastRead, o.ret)
		}
	}
	return slices.DeleteFunc(slices.Clone(ops), func(o op) bool {
		return gone(&o) && (o.kind == read || o.call > lastRead)
	})
}
