package oracle

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/witness"
)

// A history is the record of a model that needs no search. T is what a client has requested and seen.
type history[T fmt.Stringer] struct {
	r     recorder
	judge func([]event[T]) error // returns a violation that no later operation can undo
}

// An event is an operation of a history.
type event[T fmt.Stringer] struct {
	op
	data T // with the results, if the operation has succeeded
}

func newHistory[T fmt.Stringer](judge func([]event[T]) error) *history[T] {
	h := &history[T]{judge: judge}
	register(witness.Oracle{Conclude: h.conclude})
	return h
}

// record records a request. Do carries it out, and returns it with its results.
func (h *history[T]) record(client string, request T, do func() (T, error)) error {
	return h.r.do(op{client: client, key: request}, func() (any, error) { return do() })
}

// note records a request without results.
func (h *history[T]) note(client string, request T, do func() error) error {
	return h.record(client, request, func() (T, error) { return request, do() })
}

// mark records an event that takes no time.
func (h *history[T]) mark(client string, data T) {
	_ = h.note(client, data, func() error { return nil }) // it returns that nil
}

// events returns the operations in the order of their calls. The id of each is its index.
func (h *history[T]) events() []event[T] {
	h.r.enter()
	all := make([]event[T], len(h.r.ops))
	for i, o := range h.r.ops {
		data, hasResults := o.value.(T)
		if !hasResults {
			data, _ = o.key.(T) // record has set it
		}
		all[i] = event[T]{o, data}
	}
	h.r.leave(true)
	return all
}

func (h *history[T]) check() error {
	err := h.judge(h.events())
	h.r.enter()
	h.r.asked = true
	h.r.verdict = err
	h.r.leave(true)
	return err
}

func (h *history[T]) conclude() witness.Conclusion {
	c := witness.Conclusion{Checked: h.r.asked, Compared: len(h.r.ops), Informed: slices.ContainsFunc(h.r.ops, op.informs), Returned: cmp.Or(h.r.verdict, h.r.compared)}
	if c.Checked && h.r.verdict == nil {
		c.Violation = h.check()
	}
	return c
}

// contradiction returns the violation of a guarantee by some events. It ignores those that are nil.
func contradiction[T fmt.Stringer](guarantee, problem string, events ...*event[T]) error {
	var ops []op
	texts := map[int]string{}
	for _, e := range events {
		if e == nil || texts[e.id] != "" {
			continue
		}
		ops = append(ops, e.op)
		texts[e.id] = e.data.String()
		if e.outcome == failed {
			texts[e.id] += ": refused"
		}
	}
	v := violation(ops, len(ops), func(o *op) string { return texts[o.id] }, "")
	v.violates(guarantee, problem)
	return v
}

// byReturn returns the matching events that have succeeded, in the order of their returns.
func byReturn[T fmt.Stringer](all []event[T], match func(T) bool) (sorted []*event[T]) {
	for i := range all {
		if all[i].outcome == done && match(all[i].data) {
			sorted = append(sorted, &all[i])
		}
	}
	slices.SortFunc(sorted, func(a, b *event[T]) int { return cmp.Compare(a.ret, b.ret) })
	return sorted
}
