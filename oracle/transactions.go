package oracle

import (
	"fmt"
	"slices"
	"strings"
)

// An Isolation is what a database promises about concurrent transactions.
type Isolation uint8

const (
	// Serializable transactions seem to run one after another.
	Serializable Isolation = iota

	// StrictSerializable transactions also come after those that committed before they began.
	StrictSerializable

	// SnapshotIsolation lets each transaction read one snapshot, and commit only if no other has
	// written its keys since. It allows write skew.
	SnapshotIsolation
)

var isolationNames = [...]string{"serializability", "strict serializability", "snapshot isolation"}

// A Step of a transaction appends an element to the list of a key, or reads that list.
type Step struct {
	Key    string
	Append string   // the element, or "" for a read
	List   []string // the result of a read, which is empty for a missing key
}

// Transactions is the model of a database in which transactions read lists and append to them. A list
// shows the order of its writers, so the dependencies between transactions are known without a search
// (K. Kingsbury and P. Alvaro, "Elle: Inferring isolation anomalies from experimental observations").
// A violation shows the shortest cycle of dependencies that the isolation level forbids.
//
// Append each element once, and move on to new keys over time. Only [StrictSerializable] forbids stale
// reads, so at other levels also wait until each committed element is visible.
type Transactions struct{ h *history[steps] }

type (
	steps       []Step
	transaction = event[steps]
)

func (s steps) String() string {
	const shown = 6 // elements at the end of a list
	var texts []string
	for _, step := range s {
		if step.Append != "" {
			texts = append(texts, "append "+show(step.Append)+" to "+show(step.Key))
			continue
		}
		var elements []string
		if len(step.List) > shown {
			elements = []string{"…"}
		}
		for _, element := range step.List[max(len(step.List)-shown, 0):] {
			elements = append(elements, show(element))
		}
		texts = append(texts, fmt.Sprintf("read %s %v", show(step.Key), elements))
	}
	return strings.Join(texts, ", ")
}

// NewTransactions returns the record of an empty database. It panics if level is not one of the constants.
func NewTransactions(level Isolation) *Transactions {
	if int(level) >= len(isolationNames) {
		panic(fmt.Sprintf("oracle: NewTransactions: expected an isolation level such as Serializable, found %d", level))
	}
	return &Transactions{newHistory(func(all []transaction) error {
		v := versions{all: all, guarantee: isolationNames[level]}
		if err := v.infer(); err != nil {
			return err
		}
		return v.checkCycles(level)
	})}
}

// Do records a client's transaction. Do carries out the steps, and sets the List of each read in place.
// It returns nil if the transaction has committed, and an error of [NotDone] if it was aborted.
func (t *Transactions) Do(client string, transaction []Step, do func() error) error {
	request := slices.Clone(transaction)
	return t.h.record(client, request, func() (steps, error) {
		if err := do(); err != nil {
			return nil, err
		}
		result := slices.Clone(request)
		for i := range result {
			result[i].List = slices.Clone(transaction[i].List)
		}
		return result, nil
	})
}

// Check returns nil if the isolation level holds so far. Otherwise the error is a [*Violation].
func (t *Transactions) Check() error { return t.h.check() }

// versions is what the reads reveal about each key's history.
type versions struct {
	all       []transaction
	guarantee string

	appends   map[assignment]*appended
	reads     []listRead          // without the elements of their own transactions
	keys      []string            // that were read
	longest   map[string]listRead // of the whole reads
	committed []bool              // by the id of a transaction: it was acknowledged, or a read shows it
}

// An appended is an element, with those that its transaction appends to the same key before and after it.
type appended struct {
	by             *transaction
	previous, next string
	seen           bool
}

type listRead struct {
	by   *transaction
	key  string
	list []string
}

// infer fills in v, and returns the anomalies that need no cycle.
func (v *versions) infer() error {
	v.indexAppends()
	v.longest = map[string]listRead{}
	v.committed = make([]bool, len(v.all))
	for i := range v.all {
		if v.all[i].outcome != done {
			continue
		}
		v.committed[i] = true
		if err := v.addReads(&v.all[i]); err != nil {
			return err
		}
	}
	for _, key := range v.keys {
		if err := v.checkElements(v.longest[key]); err != nil {
			return err
		}
	}
	for _, r := range v.reads {
		if last := v.element(r.key, len(r.list)-1); last != nil && last.next != "" {
			return v.anomaly("a read shows only some of a transaction's appends (G1b)", r.key, last.by, r.by)
		}
	}
	return nil
}

func (v *versions) indexAppends() {
	v.appends = map[assignment]*appended{}
	for i, t := range v.all {
		previous := map[string]string{}
		for _, step := range t.data {
			if step.Append == "" {
				continue
			}
			element := assignment{step.Key, step.Append}
			if first := v.appends[element]; first != nil && first.by.outcome != failed {
				panic(fmt.Sprintf("oracle: Transactions: expected a new element for each append, found %q twice", step.Append))
			}
			v.appends[element] = &appended{by: &v.all[i], previous: previous[step.Key]}
			if before := v.appends[assignment{step.Key, previous[step.Key]}]; before != nil {
				before.next = step.Append
			}
			previous[step.Key] = step.Append
		}
	}
}

// addReads adds those of a committed transaction. Of any two lists of a key, one has to begin with the other.
func (v *versions) addReads(t *transaction) error {
	own := map[string][]string{}
	for _, step := range t.data {
		key := step.Key
		if step.Append != "" {
			own[key] = append(own[key], step.Append)
			continue
		}
		isOwn := func(element string) bool {
			a := v.appends[assignment{key, element}]
			return a != nil && a.by == t
		}
		foreign := step.List[:max(len(step.List)-len(own[key]), 0)]
		if !slices.Equal(step.List[len(foreign):], own[key]) || slices.ContainsFunc(foreign, isOwn) {
			return v.anomaly("a read does not end with exactly its transaction's earlier appends", key, t)
		}
		v.reads = append(v.reads, listRead{t, key, foreign})

		longest, known := v.longest[key]
		for i := range min(len(step.List), len(longest.list)) {
			if step.List[i] != longest.list[i] {
				problem := fmt.Sprintf("two reads disagree, with %q and %q at the same position", longest.list[i], step.List[i])
				return v.anomaly(problem, key, longest.by, t)
			}
		}
		if !known {
			v.keys = append(v.keys, key)
		}
		if !known || len(step.List) > len(longest.list) {
			v.longest[key] = listRead{t, key, step.List}
		}
	}
	return nil
}

// checkElements checks that a list consists of whole transactions that may have committed.
func (v *versions) checkElements(r listRead) error {
	for i, element := range r.list {
		a := v.appends[assignment{r.key, element}]
		switch {
		case a == nil:
			return v.anomaly(fmt.Sprintf("a read shows %q, which no transaction has appended", element), r.key, r.by)
		case a.by.outcome == failed:
			return v.anomaly(fmt.Sprintf("a read shows %q, whose transaction was aborted (G1a)", element), r.key, a.by, r.by)
		case a.seen:
			return v.anomaly(fmt.Sprintf("a read shows %q twice", element), r.key, a.by, r.by)
		}
		lacksPrevious := a.previous != "" && (i == 0 || r.list[i-1] != a.previous)
		lacksNext := a.next != "" && i+1 < len(r.list) && r.list[i+1] != a.next
		if lacksPrevious || lacksNext {
			return v.anomaly("a transaction's appends are not next to each other, in their order", r.key, a.by, r.by)
		}
		a.seen = true
		v.committed[a.by.id] = true
	}
	return nil
}

// element returns the one at an index of a key's list, or nil if no read shows any there.
func (v *versions) element(key string, index int) *appended {
	list := v.longest[key].list
	if index < 0 || index >= len(list) {
		return nil
	}
	return v.appends[assignment{key, list[index]}]
}

func (v *versions) anomaly(problem, key string, involved ...*transaction) error {
	return contradiction(v.guarantee, fmt.Sprintf("%s, in key %q", problem, key), involved...)
}
