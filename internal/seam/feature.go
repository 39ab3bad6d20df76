package seam

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
)

// A feature is a group of optional patches, which serve only speed or diagnosis. If one of them does
// not fit, builds go on without the whole group. No other patch may depend on it.
type feature struct {
	loss  string   // what a user notices without it, as a clause
	files []string // the added files that only its patches use
}

// of marks patches as those of the feature.
func (f feature) of(patches ...Patch) []Patch {
	for i := range patches {
		patches[i].optional = &f
	}
	return patches
}

// without returns a copy of the set that lacks a feature.
func (s *set) without(f *feature) *set {
	rest := &set{patches: slices.Clone(s.patches), added: maps.Clone(s.added)}
	rest.patches = slices.DeleteFunc(rest.patches, func(p Patch) bool { return p.optional == f })
	for _, file := range f.files {
		delete(rest.added, file)
	}
	return rest
}

// notified holds the notices that this process has printed.
var notified sync.Map

// notify prints a notice, unless it is a repetition. It does not use a command's writer for progress,
// whose lines may be erased or dropped.
func notify(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	if _, repeated := notified.LoadOrStore(line, true); !repeated {
		fmt.Fprintln(os.Stderr, "dst:", line)
	}
}
