package oracle

import (
	"fmt"
	"slices"
	"sort"
	"strings"
)

// A dependency is a reason why one transaction precedes another.
type dependency uint8

const (
	writeWrite dependency = iota
	writeRead
	readWrite
	readThenWrite // a readWrite that implies a writeWrite
	realTime
)

// A graph has two vertices for each transaction, and then those of moments in real time.
//
// Snapshot isolation allows exactly the cycles with two read-write dependencies in a row (A. Cerone and
// A. Gotsman, "Analysing snapshot isolation"). There, such a dependency leads to a transaction's second
// vertex, from which no other one leaves. So each cycle of the graph is a violation.
type graph struct {
	level       Isolation
	edges       [][]edge // by vertex
	firstMoment int
}

type edge struct {
	from, to int
	kind     dependency
	key      string
}

func (g *graph) connect(e edge) { g.edges[e.from] = append(g.edges[e.from], e) }

func (g *graph) depend(first, second *transaction, kind dependency, key string) {
	if first == second {
		return
	}
	e := edge{2 * first.id, 2 * second.id, kind, key}
	switch {
	case g.level != SnapshotIsolation:
	case kind == readWrite:
		e.to++
	default:
		g.connect(edge{e.from + 1, e.to, kind, key})
	}
	g.connect(e)
}

// dependencies returns the graph of the committed transactions.
func (v *versions) dependencies(level Isolation) *graph {
	g := &graph{level: level, edges: make([][]edge, 2*len(v.all)), firstMoment: 2 * len(v.all)}
	unseen := map[string][]*transaction{} // they follow all that reads show, in an unknown order
	for i, t := range v.all {
		for _, step := range t.data {
			if v.committed[i] && step.Append != "" && !v.appends[assignment{step.Key, step.Append}].seen {
				unseen[step.Key] = append(unseen[step.Key], &v.all[i])
			}
		}
	}
	writersAt := func(key string, index int) []*transaction {
		if a := v.element(key, index); a != nil {
			return []*transaction{a.by}
		}
		return unseen[key]
	}

	for _, key := range v.keys {
		for i := range v.longest[key].list {
			for _, next := range writersAt(key, i+1) {
				g.depend(v.element(key, i).by, next, writeWrite, key)
			}
		}
	}
	for _, r := range v.reads {
		if last := v.element(r.key, len(r.list)-1); last != nil {
			g.depend(last.by, r.by, writeRead, r.key)
		}
		writers := writersAt(r.key, len(r.list))
		kind := readWrite
		if slices.Contains(writers, r.by) { // no level lets another write between its read and its append
			kind = readThenWrite
		}
		for _, next := range writers {
			g.depend(r.by, next, kind, r.key)
		}
	}
	if level == StrictSerializable {
		g.addRealTime(v.all)
	}
	return g
}

// addRealTime leads from each commit to the transactions that began later. A chain of moments does that
// with a linear number of edges.
func (g *graph) addRealTime(all []transaction) {
	commits := byReturn(all, func(steps) bool { return true })
	g.edges = append(g.edges, make([][]edge, len(commits))...)
	for i, t := range commits {
		moment := g.firstMoment + i
		g.connect(edge{from: 2 * t.id, to: moment, kind: realTime})
		if i > 0 {
			g.connect(edge{from: moment - 1, to: moment, kind: realTime})
		}
	}
	for _, t := range all {
		earlier := sort.Search(len(commits), func(i int) bool { return commits[i].ret > t.call })
		if earlier > 0 {
			g.connect(edge{from: g.firstMoment + earlier - 1, to: 2 * t.id, kind: realTime})
		}
	}
}

// components labels the vertices by their strongly connected components, with Tarjan's algorithm.
func (g *graph) components() []int {
	labels := make([]int, len(g.edges))
	numbers := make([]int, len(g.edges)) // from 1, in the order of the visits
	visits := 0
	var open []int
	var visit func(vertex int) (lowest int)
	visit = func(vertex int) int {
		visits++
		numbers[vertex] = visits
		lowest := visits
		depth := len(open)
		open = append(open, vertex)
		for _, e := range g.edges[vertex] {
			if numbers[e.to] == 0 {
				lowest = min(lowest, visit(e.to))
			} else if labels[e.to] == 0 {
				lowest = min(lowest, numbers[e.to])
			}
		}
		if lowest == numbers[vertex] {
			for _, member := range open[depth:] {
				labels[member] = lowest
			}
			open = open[:depth]
		}
		return lowest
	}
	for vertex := range slices.Backward(g.edges) { // most edges lead forward, so this keeps the stack low
		if numbers[vertex] == 0 {
			visit(vertex)
		}
	}
	return labels
}

// cycleThrough returns a shortest cycle through a transaction's vertex, or nil. Moments add no length.
func (g *graph) cycleThrough(start int, component []int) (cycle []edge) {
	reachedBy := map[int]edge{}
	queue := []int{start}
	var expand func(origin, vertex int)
	expand = func(origin, vertex int) {
		for _, e := range g.edges[vertex] {
			if _, reached := reachedBy[e.to]; reached || component[e.to] != component[start] {
				continue
			}
			e.from = origin
			reachedBy[e.to] = e
			if e.to >= g.firstMoment {
				expand(origin, e.to)
			} else {
				queue = append(queue, e.to)
			}
		}
	}
	for i := 0; i < len(queue); i++ {
		expand(queue[i], queue[i])
		last, closed := reachedBy[start]
		if !closed {
			continue
		}
		for cycle = []edge{last}; cycle[0].from != start; {
			cycle = slices.Insert(cycle, 0, reachedBy[cycle[0].from])
		}
		break
	}
	return cycle
}

// checkCycles returns a violation with the shortest cycle, or nil.
func (v *versions) checkCycles(level Isolation) error {
	const shortestPossible = 2
	g := v.dependencies(level)
	component := g.components()
	var shortest []edge
	for vertex := 0; vertex < g.firstMoment && len(shortest) != shortestPossible; vertex++ {
		cycle := g.cycleThrough(vertex, component)
		if cycle != nil && (shortest == nil || len(cycle) < len(shortest)) {
			shortest = cycle
		}
	}
	if shortest == nil {
		return nil
	}

	lines := []string{fmt.Sprintf("%s, in a cycle of %d transactions", anomalyOf(shortest), len(shortest))}
	var involved []*transaction
	for i, e := range shortest {
		t := v.all[e.from/2]
		t.client = fmt.Sprintf("T%d, %s", i+1, t.client)
		involved = append(involved, &t)
		lines = append(lines, fmt.Sprintf("    T%d precedes T%d, %s", i+1, (i+1)%len(shortest)+1, e.reason()))
	}
	return contradiction(v.guarantee, strings.Join(lines, "\n"), involved...)
}

func (e edge) reason() string {
	switch e.kind {
	case writeWrite:
		return "which appends to " + show(e.key) + " after it"
	case writeRead:
		return "which reads its append to " + show(e.key)
	case realTime:
		return "which begins after its commit"
	}
	return "whose append to " + show(e.key) + " it does not see"
}

// anomalyOf returns the usual name of a cycle, with that in A. Adya's "Weak consistency".
func anomalyOf(cycle []edge) string {
	count := map[dependency]int{}
	for _, e := range cycle {
		count[e.kind]++
	}
	missed := count[readWrite] + count[readThenWrite]
	hasOneKey := !slices.ContainsFunc(cycle, func(e edge) bool { return e.key != cycle[0].key })
	switch {
	case count[realTime] > 0:
		return "a stale read or a reordered write"
	case missed > 0 && hasOneKey && count[writeRead] == 0:
		return "a lost update"
	case missed == len(cycle):
		return "write skew (G2)"
	case missed > 1:
		return "reads that miss each other's writes (G2)"
	case missed == 1:
		return "read skew (G-single)"
	case count[writeRead] > 0:
		return "circular information flow (G1c)"
	}
	return "conflicting write orders (G0)"
}
