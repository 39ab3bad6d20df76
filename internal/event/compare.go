package event

import (
	"cmp"
	"slices"
)

// A Difference is the first event in which two runs differ. One side is nil if the host did nothing
// more in that run.
type Difference struct{ Here, There *Event }

// Compare returns the first difference between a run and another, or nil. It compares each host's
// history with the same host's in the other run, and ignores times, which nearly always differ.
// If the other run comes from an older event file, only what that format recorded is compared.
func Compare(here, there *Run) (first *Difference) {
	old := there.older
	// Older versions recorded MySQL's messages as plain TCP. Their packets are compared in any case.
	named := here.namesMySQL() == there.namesMySQL()
	a, b := here.histories(old, named), there.histories(old, named)
	for _, host := range slices.Concat([]string{""}, here.Hosts, there.Hosts) {
		x, y := append(a[host], nil), append(b[host], nil)
		for x[0] != nil && y[0] != nil && x[0].content(old) == y[0].content(old) {
			x, y = x[1:], y[1:]
		}
		if e := cmp.Or(x[0], y[0]); e != nil && (first == nil || e.At < cmp.Or(first.Here, first.There).At) {
			first = &Difference{x[0], y[0]}
		}
	}
	return first
}

func (r *Run) namesMySQL() bool {
	return slices.ContainsFunc(r.Events, func(e *Event) bool { return e.Proto == "mysql" })
}

func (r *Run) histories(old, named bool) map[string][]*Event {
	hosts := map[string][]*Event{}
	for _, e := range r.Events {
		if !named && e.Kind == Message && slices.Contains([]string{"mysql", "tcp", "tls"}, e.Proto) {
			continue
		}
		stable := slices.Contains([]Kind{Packet, Write, Name, Boot, Exit, Log}, e.Kind)
		if stable || !old && !slices.Contains([]Kind{Cut, Check, Wait, Switch, Call, Operation}, e.Kind) {
			hosts[e.Host] = append(hosts[e.Host], e)
		}
	}
	return hosts
}

// content is the part of an event that is compared.
type content struct {
	kind                  Kind
	op                    Op
	fate                  Fate
	to, text, file, flags string
	size, fd              int
	copy                  bool
}

func (e *Event) content(old bool) content {
	// The conversions replace invalid UTF-8 as an event file does.
	c := content{e.Kind, e.Op, e.Fate, e.To, string([]rune(e.Text)), string([]rune(e.File)), e.Flags, e.Size, e.FD, e.Copy}
	if e.Kind == Write && e.Fate != Failed { // its fate is decided by later events
		c.fate = ""
	}
	// Only payloads that are shown verbatim, up to a line ending, read the same in all versions.
	if verbatim := e.Size-len("\r\n") <= len(e.Text) && len(e.Text) <= e.Size; old && e.Kind != Log && !verbatim {
		c.text = ""
	}
	if old && e.Kind == Exit {
		c.fate = ""
	}
	return c
}
