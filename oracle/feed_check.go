package oracle

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// A fact is a change that certainly took place, with the operation that shows it.
type fact struct {
	Change
	witness op
}

// A span is the revisions above after, up to and including last.
type span struct{ after, last int64 }

// A feedAudit judges the operations of a [Feed]. Revisions order the changes, so it needs no search.
type feedAudit struct {
	ops    []op
	writes map[assignment][]op // that may have taken place
	keys   map[string][]fact   // the known changes of each written key, by revision

	facts   []fact                // of all keys, by revision
	results map[assignment][]fact // the same
	watched []span                // disjoint and sorted; all their changes are among the facts
}

// checkFeed returns the first violation. Each check relies on those before it.
func checkFeed(ops []op) error {
	a := &feedAudit{writes: map[assignment][]op{}, keys: map[string][]fact{}, results: map[assignment][]fact{}}
	for _, o := range ops {
		asked, isWrite := o.key.(assignment)
		if !isWrite {
			continue
		}
		a.keys[asked.key] = nil
		if o.outcome != failed && !deletedNothing(o) {
			a.writes[asked] = append(a.writes[asked], o)
		}
	}
	a.ops = told(ops)
	for _, check := range []func() error{a.collect, a.monotonic, a.integrity, a.watches, a.reads, a.deletes} {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

// changeOf returns the change of a written key that an operation shows, if there is one.
func (a *feedAudit) changeOf(o op) (Change, bool) {
	switch result := o.value.(type) {
	case int64:
		asked, _ := o.key.(assignment) // only writes have this result
		return Change{result, asked.key, asked.value}, !deletedNothing(o)
	case delivery:
		_, written := a.keys[result.Key]
		return result.Change, written
	}
	return Change{}, false
}

func deletedNothing(o op) bool {
	asked, isWrite := o.key.(assignment)
	return isWrite && asked.value == "" && o.outcome == done && revisionOf(o) == 0
}

// collect finds the facts.
func (a *feedAudit) collect() error {
	byRevision := map[int64]fact{}
	for _, o := range a.ops {
		change, ok := a.changeOf(o)
		if !ok {
			continue
		}
		first, known := byRevision[change.Revision]
		if !known {
			byRevision[change.Revision] = fact{change, o}
		} else if first.Change != change {
			return a.violation("unique revisions", []op{first.witness, o}, "revision %d has two different changes", change.Revision)
		}
	}
	for _, revision := range slices.Sorted(maps.Keys(byRevision)) {
		f := byRevision[revision]
		result := assignment{f.Key, f.Value}
		a.facts = append(a.facts, f)
		a.keys[f.Key] = append(a.keys[f.Key], f)
		a.results[result] = append(a.results[result], f)
	}
	return nil
}

// revisionOf returns the revision that a finished operation has shown to its client, or 0.
func revisionOf(o op) int64 {
	switch result := o.value.(type) {
	case int64:
		return result
	case snapshot:
		return result.revision
	case delivery:
		return result.Revision
	}
	return 0
}

// located returns the change of a write with an unknown outcome, if a watch has delivered it and no
// other write can be its source.
func (a *feedAudit) located(o op) (fact, bool) {
	asked, _ := o.key.(assignment)
	if o.outcome != unknown || len(a.writes[asked]) != 1 || len(a.results[asked]) == 0 {
		return fact{}, false
	}
	return a.results[asked][0], true
}

// withNewest yields each operation, and the one with the highest revision that has returned before it.
func (a *feedAudit) withNewest(yield func(o, newest op) bool) {
	returns := slices.DeleteFunc(slices.Clone(a.ops), func(o op) bool { return o.outcome != done })
	slices.SortFunc(returns, func(x, y op) int { return cmp.Compare(x.ret, y.ret) })
	var newest op
	for _, o := range a.ops {
		for ; len(returns) > 0 && returns[0].ret < o.call; returns = returns[1:] {
			if revisionOf(returns[0]) > revisionOf(newest) {
				newest = returns[0]
			}
		}
		if !yield(o, newest) {
			return
		}
	}
}

func (a *feedAudit) monotonic() error {
	for o, newest := range a.withNewest {
		seen := revisionOf(newest)
		if seen == 0 {
			continue
		}
		const guarantee, format = "monotonic revisions", "a %s got revision %d, after a client had seen revision %d"
		if s, ok := o.value.(snapshot); ok && !s.past && s.revision < seen {
			return a.violation(guarantee, []op{newest, o}, format, "read", s.revision, seen)
		}
		if change, ok := a.changeOf(o); ok && o.kind == write && change.Revision <= seen {
			return a.violation(guarantee, []op{newest, o}, format, "write", change.Revision, seen)
		}
		if f, ok := a.located(o); ok && f.Revision <= seen {
			return a.violation(guarantee, []op{newest, o, f.witness}, format, "write", f.Revision, seen)
		}
	}
	return nil
}

func (a *feedAudit) integrity() error {
	count := map[assignment]int{}
	for _, f := range a.facts {
		result := assignment{f.Key, f.Value}
		count[result]++
		switch sources := len(a.writes[result]); {
		case sources == 0:
			return a.violation("integrity", []op{f.witness}, "the change at revision %d was never requested, or was refused", f.Revision)
		case count[result] > sources:
			first := a.results[result][0]
			return a.violation("integrity", []op{first.witness, f.witness}, "a write took place twice, the second time at revision %d", f.Revision)
		}
	}
	return nil
}

// firstAfter returns the position of the first fact with a higher revision.
func firstAfter(facts []fact, revision int64) int {
	i, _ := slices.BinarySearchFunc(facts, revision+1, func(f fact, r int64) int { return cmp.Compare(f.Revision, r) })
	return i
}

// watches checks the order and the completeness of each watch, and notes what they have covered.
func (a *feedAudit) watches() error {
	var steps []span
	previous := map[*watch]op{}
	for _, o := range a.ops {
		d, ok := o.value.(delivery)
		if !ok {
			continue
		}
		step := span{after: d.watch.from - 1, last: d.Revision}
		evidence := []op{o}
		if before, ok := previous[d.watch]; ok {
			step.after = revisionOf(before)
			evidence = append(evidence, before)
		}
		if err := a.checkStep(o, step, evidence); err != nil {
			return err
		}
		previous[d.watch] = o
		steps = append(steps, step)
	}
	a.watched = merge(steps)
	return nil
}

// checkStep judges one event of a watch. The change of another key counts as progress.
func (a *feedAudit) checkStep(event op, step span, evidence []op) error {
	_, isChange := a.changeOf(event)
	if step.last < step.after || isChange && step.last == step.after {
		return a.violation("watch order", evidence, "a watch delivered revision %d when it was already past revision %d", step.last, step.after)
	}
	next := firstAfter(a.facts, step.after)
	if next == len(a.facts) {
		return nil
	}
	due := a.facts[next]
	if due.Revision < step.last || !isChange && due.Revision == step.last {
		return a.violation("watch completeness", append(evidence, due.witness), "a watch skipped the change at revision %d", due.Revision)
	}
	return nil
}

// merge returns the union of the spans.
func merge(spans []span) (union []span) {
	slices.SortFunc(spans, func(x, y span) int { return cmp.Compare(x.after, y.after) })
	for _, s := range spans {
		if end := len(union) - 1; end >= 0 && s.after <= union[end].last {
			union[end].last = max(union[end].last, s.last)
		} else {
			union = append(union, s)
		}
	}
	return union
}

func (a *feedAudit) violation(guarantee string, evidence []op, format string, args ...any) error {
	sortByCall(evidence)
	evidence = slices.CompactFunc(evidence, func(x, y op) bool { return x.id == y.id })
	v := violation(evidence, len(a.ops), feedText, "")
	v.violates(guarantee, fmt.Sprintf(format, args...))
	return v
}

func feedText(o *op) string {
	switch result := o.value.(type) {
	case snapshot:
		return fmt.Sprintf("read: revision %d", result.revision)
	case delivery:
		event := "progress"
		if result.Key != "" {
			event = assignment{result.Key, result.Value}.String()
		}
		return fmt.Sprintf("watch from %d: %s at revision %d", result.watch.from, event, result.Revision)
	case int64:
		return fmt.Sprintf("%v: revision %d", o.key, result)
	}
	return fmt.Sprint(o.key)
}

func (a assignment) String() string {
	if a.value == "" {
		return "delete " + show(a.key)
	}
	return "put " + show(a.key) + " = " + show(a.value)
}
