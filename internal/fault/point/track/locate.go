package track

import (
	"runtime"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
)

// A stack holds the innermost calls of a goroutine, and then zeros.
type stack [64]uintptr

// locate adds the calling goroutine's source line and function to a site, as far as they are wanted.
func (t *Tracker) locate(s *Site) {
	add := func(list *[]string, name string) {
		if name != "" && !slices.Contains(*list, name) {
			*list = append(*list, name)
		}
	}
	if add(&s.Functions, t.function(s)); !t.Locate {
		return
	}
	var pcs stack
	line, via := event.Lines(pcs[:runtime.Callers(1, pcs[:])])
	if via != "" {
		line += " via " + via
	}
	add(&s.Lines, line)
}

// function returns the function that is sending or reading at a site. It returns "" if the name of the
// site already identifies the message.
func (t *Tracker) function(s *Site) string {
	if !s.Fixed || !protocol.IsSizeClass(s.Subject) {
		return ""
	}
	var pcs stack
	n := runtime.Callers(1, pcs[:])
	name, known := t.functions[pcs]
	if !known {
		if t.functions == nil {
			t.functions = map[stack]string{}
		}
		name = event.Messenger(slices.Clone(pcs[:n]))
		t.functions[pcs] = name
	}
	return name
}
