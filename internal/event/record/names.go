package record

import (
	"iter"
	"path"

	"github.com/dstkit/dst/internal/event"
)

// distinguishFiles sets the Suffix of the events whose host has used several files with one name.
func distinguishFiles(events []*event.Event) {
	type name struct{ host, path string }
	seen, files := map[name]bool{}, map[name]int{}
	for _, e := range events {
		if file := (name{e.Host, e.File}); !seen[file] {
			seen[file] = true
			for suffix := range suffixes(e.File) {
				files[name{e.Host, suffix}]++
			}
		}
	}
	for _, e := range events {
		if files[name{e.Host, path.Base(e.File)}] < 2 {
			continue
		}
		e.Suffix = e.File
		for suffix := range suffixes(e.File) {
			if files[name{e.Host, suffix}] == 1 {
				e.Suffix = suffix
				break
			}
		}
	}
}

// suffixes yields what follows each slash of a path, the shortest first.
func suffixes(file string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for i := len(file) - 1; i >= 0; i-- {
			if file[i] == '/' && !yield(file[i+1:]) {
				return
			}
		}
	}
}
