package oracle

import (
	"maps"
	"slices"

	"github.com/dstkit/dst/internal/witness"
)

// A Feed is the model of a versioned key-value store with a change feed, such as etcd. Each write
// changes one key and gets a revision. The model has these guarantees, and a violation names the one
// that it breaks:
//
//   - monotonic revisions: a write gets a higher revision than any that a client has seen before the
//     call, and a read gets at least that revision.
//   - unique revisions: a revision has one change.
//   - integrity: each change comes from a write, and a write takes place at most once.
//   - watch order: a watch delivers increasing revisions, and none before its start.
//   - watch completeness: a watch skips no change. If it cannot go on, as after a compaction, it
//     has to end.
//   - snapshot reads: a read returns the result of the changes up to its revision.
//
// Revisions are positive and may have gaps. The store starts without the keys that the test writes,
// and other keys are ignored. Give each write a value of its own.
type Feed struct {
	r      *recorder
	client string
}

// A Change is an event of a watch. An empty Value means that the key was deleted. An empty Key means
// progress: the watch has delivered all changes up to and including Revision.
type Change struct {
	Revision   int64
	Key, Value string
}

// These are the values of a feed's operations.
type (
	// An assignment is what a write asks for. It is the key of its operation, whose value is the revision.
	assignment struct{ key, value string }

	snapshot struct {
		revision int64
		values   map[string]string
		past     bool // the client chose the revision
	}

	delivery struct {
		Change
		watch *watch
	}
)

// A watch is identified by its address.
type watch struct{ from int64 }

// NewFeed returns the record of an empty store.
func NewFeed() *Feed {
	f := &Feed{r: new(recorder)}
	register(witness.Oracle{Conclude: f.conclude})
	return f
}

// As returns the store as the client of that name uses it.
func (f *Feed) As(client string) *Feed { return &Feed{f.r, client} }

// Write records that a client sets a key, or deletes it if value is empty. Do returns the revision of
// the change, or 0 if there was no key to delete. See [NotDone] for what its error means.
func (f *Feed) Write(key, value string, do func() (int64, error)) (revision int64, err error) {
	err = f.r.do(op{client: f.client, kind: write, key: assignment{key, value}}, func() (any, error) {
		revision, err = do()
		return revision, err
	})
	return revision, err
}

// Read records that a client reads all keys. Do returns their values and the store's current revision.
func (f *Feed) Read(do func() (map[string]string, int64, error)) error {
	return f.r.do(op{client: f.client, kind: readAll}, func() (any, error) {
		values, revision, err := do()
		return snapshot{revision: revision, values: maps.Clone(values)}, err
	})
}

// ReadAt records that a client reads all keys as of an earlier revision.
func (f *Feed) ReadAt(revision int64, do func() (map[string]string, error)) error {
	return f.r.do(op{client: f.client, kind: readAll}, func() (any, error) {
		values, err := do()
		return snapshot{revision: revision, values: maps.Clone(values), past: true}, err
	})
}

// Watch records that a client watches all keys, starting with the change at revision from. Call the
// result with each event, in the order of delivery. To resume after a reconnect, call Watch again with
// the revision after the last event.
func (f *Feed) Watch(from int64) (receive func(Change)) {
	w := &watch{from}
	return func(c Change) {
		_ = f.r.do(op{client: f.client, kind: read}, func() (any, error) { return delivery{c, w}, nil }) // it returns nil
	}
}

// Check returns nil if all guarantees hold so far. Otherwise the error is a [*Violation].
func (f *Feed) Check() error {
	f.r.enter()
	ops := slices.Clone(f.r.ops)
	f.r.leave(true)

	err := checkFeed(ops)

	f.r.enter()
	f.r.asked = true
	f.r.verdict = err
	f.r.leave(true)
	return err
}

func (f *Feed) conclude() witness.Conclusion {
	c := witness.Conclusion{Checked: f.r.asked, Compared: len(f.r.ops), Informed: slices.ContainsFunc(f.r.ops, op.informs), Returned: f.r.verdict}
	if c.Checked && f.r.verdict == nil {
		c.Violation = f.Check()
	}
	return c
}
