package oracle

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// A Store is the model of an eventually consistent key-value store, in which any node accepts writes.
// An acknowledged write replaces the value that its node showed just before, and the earlier writes
// through that node. Other writes may win in any order. The guarantees are:
//
//   - integrity: a value comes from a write to its key that was not refused.
//   - durability: a key that was put, and not deleted, has a value in the end.
//   - deletion: a value that a delete has replaced is gone in the end.
//   - write order: so is a value that a put has replaced.
//
// The empty value stands for a missing key. Give each put a value of its own.
type Store struct {
	h    *history[access]
	skew time.Duration
}

// An access is an operation on a [Store].
type access struct {
	assignment
	kind     accessKind
	replaced string
}

type accessKind uint8

const (
	storeGet accessKind = iota
	storePut
	storeLoss
)

func (a access) String() string {
	text := "put " + show(a.key) + " = " + show(a.value)
	switch {
	case a.kind == storeGet:
		return "get " + show(a.key) + ": " + show(a.value)
	case a.value == "":
		text = "delete " + show(a.key)
	}
	if a.replaced != "" {
		text += ", after reading " + show(a.replaced)
	}
	return text
}

// NewStore returns the record of an empty store. Writes that are less than skew apart may win in any
// order, as when wall clocks decide.
func NewStore(skew time.Duration) *Store { return &Store{newHistory(judgeAccesses), skew} }

// Put records a write through a node. Do returns the value that it has read there just before the
// write, or "" if it knows none.
func (s *Store) Put(node, key, value string, do func() (replaced string, err error)) error {
	put := access{assignment: assignment{key, value}, kind: storePut}
	return s.h.record(node, put, func() (_ access, err error) {
		put.replaced, err = do()
		return put, err
	})
}

// Observe records that a node has returned a value for a key.
func (s *Store) Observe(node, key, value string) {
	s.h.mark(node, access{assignment: assignment{key, value}, kind: storeGet})
}

// Forget excuses the loss of all writes that have begun so far, as when a node without a disk crashes.
func (s *Store) Forget() { s.h.mark("", access{kind: storeLoss}) }

// Check returns a [*Violation] of integrity, or nil.
func (s *Store) Check() error { return s.h.check() }

func judgeAccesses(all []event[access]) error {
	puts := map[assignment]*event[access]{}
	for i, e := range all {
		if e.data.kind == storePut && (e.outcome != failed || puts[e.data.assignment] == nil) {
			puts[e.data.assignment] = &all[i]
		}
		if e.data.kind != storeGet || e.data.value == "" {
			continue
		}
		if put := puts[e.data.assignment]; put == nil || put.outcome == failed {
			return contradiction("integrity", "a node returns a value that no accepted write has put there", put, &all[i])
		}
	}
	return nil
}

// Compare returns nil if the replicas may converge on these values, or else a [*Violation]. It ignores
// the keys that values lacks. Poll it, since replicas also agree while all are stale.
func (s *Store) Compare(values map[string]string) error {
	all := s.h.events()
	var lostUntil int64
	writes := map[string][]*event[access]{}
	for i, e := range all {
		key := e.data.key
		_, wanted := values[key]
		switch {
		case e.data.kind == storeLoss:
			lostUntil = e.call
		case e.data.kind == storePut && e.outcome != failed && wanted:
			writes[key] = append(writes[key], &all[i])
		}
	}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if err := s.compareKey(assignment{key, values[key]}, writes[key], lostUntil); err != nil {
			return s.h.r.noteComparison(err)
		}
	}
	return s.h.r.noteComparison(nil)
}

// compareKey looks for a write of the final value that no other has replaced.
func (s *Store) compareKey(final assignment, writes []*event[access], lostUntil int64) error {
	isFirm := func(w *event[access]) bool { return w.outcome == done && w.call > lostUntil }
	var lastPut *event[access]
	lastThrough := map[string]*event[access]{}
	lastReader := map[string]*event[access]{}
	for _, w := range writes {
		if !isFirm(w) {
			continue
		}
		lastThrough[w.client] = w
		if w.data.replaced != "" {
			lastReader[w.data.replaced] = w
		}
		if w.data.value != "" {
			lastPut = w
		}
	}
	successor := func(w *event[access]) *event[access] {
		if next := lastReader[w.data.value]; next != nil && s.areApart(w, next) {
			return next
		}
		if next := lastThrough[w.client]; isFirm(w) && w.ret < next.call && s.areApart(w, next) {
			return next
		}
		return nil
	}

	var source, next *event[access]
	for _, w := range writes {
		if w.data.value != final.value {
			continue
		}
		source = w
		next = successor(w)
		if next == nil {
			return nil
		}
	}
	state := fmt.Sprintf("%q is %q", final.key, final.value)
	switch {
	case final.value == "" && lastPut == nil:
		return nil
	case final.value == "":
		return contradiction("durability", fmt.Sprintf("%q is missing, although it was put", final.key), source, next, lastPut)
	case source == nil:
		return contradiction("integrity", state+", which no accepted write has put there", source)
	case next.data.value == "":
		return contradiction("deletion", state+", although that was deleted", source, next)
	}
	return contradiction("write order", state+", although that was overwritten", source, next)
}

// areApart reports whether the skew of clocks cannot reverse two writes.
func (s *Store) areApart(first, second *event[access]) bool {
	return s.skew == 0 || first.outcome == done && second.at-first.end >= s.skew
}
