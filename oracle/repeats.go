package oracle

import "fmt"

// An occurrence is the nth time, from 1, that the value with a number was added to a queue or a
// log. If nth is 0, it stands for all of them.
type occurrence struct{ value, nth int }

// byOccurrence renumbers the operations on a queue or a log so that each occurrence of a repeated
// value counts as a value of its own, where their order is known. That keeps the verdict, spares a
// search, and lets a report name one occurrence rather than thousands.
func (q question) byOccurrence() question {
	ordered := orderedRepeats(q.ops)
	if len(ordered) == 0 {
		return q
	}
	all := []occurrence{nothing: {}} // by their new number
	known := map[occurrence]int{}
	next := func(counts map[int]int, value int) int {
		counts[value] += truth(ordered[value])
		c := occurrence{value, counts[value]}
		if known[c] == 0 {
			known[c] = len(all)
			all = append(all, c)
		}
		return known[c]
	}
	added, taken := map[int]int{}, map[int]int{}
	for i := range q.ops {
		switch o := &q.ops[i]; {
		case o.kind == add:
			o.n = next(added, o.n)
		case o.kind == readAll:
			read := map[int]int{}
			for j, n := range o.items {
				o.items[j] = next(read, n)
			}
		case o.n != nothing:
			o.n = next(taken, o.n)
		}
	}
	text := q.text
	q.text = func(o *op) string {
		if nth := all[o.n].nth; nth > 0 {
			return fmt.Sprintf("%s (occurrence %d)", text(o), nth)
		}
		plain := *o
		plain.items = nil
		for _, n := range o.items {
			plain.items = append(plain.items, all[n].value)
		}
		return text(&plain)
	}
	return q
}

// orderedRepeats returns the values that were added several times, and whose additions and takes
// each completed one after another.
func orderedRepeats(ops []op) map[int]bool {
	ordered, open := map[int]bool{}, map[int]bool{}
	returned := map[kind]map[int]int64{add: {}, take: {}}
	for i := range ops {
		o := &ops[i]
		previous := returned[o.kind][o.n]
		switch {
		case o.kind == readAll:
			continue
		case o.kind == take && o.outcome != done:
			return nil // it may have taken any value
		case o.outcome != done || o.call < previous:
			open[o.n] = true
			delete(ordered, o.n)
		case o.kind == add && previous > 0 && !open[o.n]:
			ordered[o.n] = true
		}
		returned[o.kind][o.n] = o.ret
	}
	return ordered
}
