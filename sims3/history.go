package sims3

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/s3op"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/server/s3store"
)

// maxNotes limits each kind of note in a report.
const maxNotes = 2

// A history remembers what has become of keys, for the report of a failure. It is used in kernel context.
type history struct {
	deletions map[string]access // of the keys that are still gone, as "bucket/key"
	misses    []miss            // the latest ones, of different keys
}

// An access is a request that the store has performed.
type access struct {
	request s3op.Request
	host    string
	at      time.Duration
}

// A miss is a request for a key that had been deleted.
type miss struct {
	access
	key      string
	deletion access
}

func (h *history) add(a access, r s3store.Response) {
	if h.deletions == nil {
		h.deletions = map[string]access{}
	}
	if a.request.Op.Stores() && r.Code == "" {
		delete(h.deletions, a.request.Object())
	}
	for _, key := range r.Deleted {
		h.deletions[key] = a
	}
	if deletion, ok := h.deletions[r.Missing]; ok {
		h.misses = slices.DeleteFunc(h.misses, func(m miss) bool { return m.key == r.Missing })
		h.misses = append(h.misses, miss{a, r.Missing, deletion})
		h.misses = h.misses[max(0, len(h.misses)-maxNotes):]
	}
}

// explain says who deleted the keys that requests have missed, or that a failure names.
func (h *history) explain(failure string) (notes []string) {
	for _, m := range h.misses {
		const format = "at %s, %s's %q got NoSuchKey: %s had deleted the key at %s"
		notes = append(notes, fmt.Sprintf(format, text.Seconds(m.at), m.host, m.request, m.deletion.host, text.Seconds(m.deletion.at)))
	}
	words := strings.FieldsFunc(failure, func(r rune) bool { return strings.ContainsRune(" \n/\"',:;()[]", r) })
	for _, key := range slices.Sorted(maps.Keys(h.deletions)) {
		missed := slices.ContainsFunc(h.misses, func(m miss) bool { return m.key == key })
		if slices.Contains(words, path.Base(key)) && !missed && len(notes) < len(h.misses)+maxNotes {
			deletion := h.deletions[key]
			notes = append(notes, fmt.Sprintf("%s deleted the key %q at %s", deletion.host, key, text.Seconds(deletion.at)))
		}
	}
	return notes
}
