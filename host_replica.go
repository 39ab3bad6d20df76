package dst

import (
	"cmp"
	"reflect"
	"runtime"
	"slices"
	"strings"
)

// firstReplica returns the name of the first host with the same main as the named one, if that is
// another host.
func (w *World) firstReplica(name string) string {
	h := w.lookup(name)
	if h == nil || h.main == nil {
		return ""
	}
	for _, other := range w.hosts[:slices.Index(w.hosts, h)] {
		if other.main != nil && other.mainID() == h.mainID() {
			return other.name
		}
	}
	return ""
}

// A mainID is the same for hosts that run the same code.
type mainID struct {
	name string // of a program, a method or a source file
	line int
}

// mainID identifies a function literal by its line, since inlining makes copies of its code.
func (h *Host) mainID() mainID {
	if m := mainPackageOf(h.main); m != nil {
		return mainID{name: m.name}
	}
	entry := cmp.Or(h.opener, reflect.ValueOf(h.main).Pointer())
	function := runtime.FuncForPC(entry)
	file, line := function.FileLine(entry)
	if !strings.HasSuffix(file, ".go") { // the wrapper of a method value
		return mainID{name: function.Name()}
	}
	return mainID{file, line}
}
