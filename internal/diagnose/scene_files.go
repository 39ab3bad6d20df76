package diagnose

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/report"
)

// fileFacts returns one file that was read after a fault had touched it: one that the failure names, one over
// which a process has ended, or else the latest. An installed server expects its losses.
func (s *scene) fileFacts(exits []*event.Event) []report.Fact {
	const most = 20 // files, since each takes a pass over the events
	inputs := s.fileInputs()
	linked := filter(inputs, func(e *event.Event) bool { return names(s.failure.Message, e) })
	for _, exit := range exits {
		linked = append(linked, s.fatalInputs(exit)...)
	}
	readers := slices.Concat(linked, filter(inputs, func(e *event.Event) bool { return !slices.Contains(s.run.Installed, e.Host) }))
	var found []report.Fact
	for i, reader := range readers[:min(len(readers), most)] {
		if f, ok := s.mishapOf(reader); ok {
			f.Linked = i < len(linked)
			found = append(found, f)
		}
	}
	// Any kill of a busy process follows a write.
	rank := func(f report.Fact) int { return 2*unless(f.Linked) + unless(!isKill(f.Events[0])) }
	slices.SortStableFunc(found, func(a, b report.Fact) int { return rank(a) - rank(b) })
	return found[:min(len(found), 1)]
}

// fileInputs returns the last input from each file, the latest first.
func (s *scene) fileInputs() (list []*event.Event) {
	seen := map[[2]string]bool{}
	for _, e := range slices.Backward(s.past) {
		if file := [2]string{e.Host, e.File}; isFileInput(e) && e.Op != event.List && !seen[file] {
			seen[file] = true
			list = append(list, e)
		}
	}
	return list
}

// fatalInputs returns the inputs over which a process may have ended: from a file that its last words name,
// and its very last one, unless that came from the network.
func (s *scene) fatalInputs(exit *event.Event) []*event.Event {
	events := life(s.run, exit)
	own := filter(events, func(e *event.Event) bool { return e.Host == exit.Host })
	words := exit.Text + " " + errlog.Reason(outputOf(own))
	named := last(filter(own, func(e *event.Event) bool { return isFileInput(e) && names(words, e) }), 1)
	isData := s.dataOf(exit.Host)
	inputs := filter(events, func(e *event.Event) bool {
		if e.To == exit.Host {
			return e.Kind == event.Packet && e.Fate == event.Delivered && e.End <= exit.At
		}
		return e.Go == exit.Go && isFileInput(e) && isData(e) && exit.At-e.At < longWait
	})
	return append(named, filter(last(inputs, 1), isFileInput)...)
}

// dataOf returns a test for the operations in the directories that a host has changed. Others are mostly those of
// the standard library, as when a logger looks for the time zone.
func (s *scene) dataOf(host string) func(*event.Event) bool {
	changed := map[string]bool{}
	for _, e := range s.past {
		if e.Host == host && e.Mutates() {
			changed[path.Dir(e.File)] = true
		}
	}
	return func(e *event.Event) bool { return e.File != "" && (changed[e.File] || changed[path.Dir(e.File)]) }
}

// isFileInput reports whether a process has learned something from a file operation.
func isFileInput(e *event.Event) bool {
	return e.Kind == event.File && (e.Op == event.Read || e.Op == event.List || e.Fate == event.Failed || e.Op == event.Open && !e.WriteOnly)
}

// mishapOf returns the latest thing that went wrong with a file before it was read.
func (s *scene) mishapOf(reader *event.Event) (report.Fact, bool) {
	before := s.run.Events[:slices.Index(s.run.Events, reader)]
	var kill *event.Event // if the host has changed no file between the current event and it
	for i, e := range slices.Backward(before) {
		if e.Host != reader.Host {
			continue
		}
		isSame := e.File == reader.File || e.NewFile == reader.File || e.Inode == reader.Inode && e.Inode != 0
		inListing := reader.Op == event.List && path.Dir(e.File) == reader.File
		switch {
		case e.Kind == event.Exit && isKill(e):
			kill = e
		case !isSame && !inListing:
		case e.Kind == event.Loss || e.Kind == event.Name:
			l := loss{change: e, origin: findOrigin(e, before[:i])}
			return fileFact(reader, e, l.origin, "earlier, a power loss "+l.String()), true
		case e.Kind == event.Damage:
			return fileFact(reader, e, nil, "earlier, the disk corrupted it"), true
		case isDiskError(e):
			return fileFact(reader, e, e, "earlier, "+withOutcome(doing(e), e)), true
		case e.Mutates() && e.Kind != event.Sync && kill != nil && kill.At-e.At < prompt:
			return fileFact(reader, kill, e, fmt.Sprintf("an earlier process %s right after %s", kill.Text, doing(e))), true
		case e.Op == event.Create || e.Op == event.Rename: // the file has no earlier history
			return report.Fact{}, false
		}
		if e.Mutates() {
			kill = nil
		}
	}
	return report.Fact{}, false
}

// fileFact describes an input, the fault before it, and the operation that the fault has hit, which may be nil.
func fileFact(reader, fault, origin *event.Event, mishap string) report.Fact {
	input := gerunds[reader.Op] + " " + reader.Files()
	if reader.Error != "" {
		input += " (" + reader.Error + ")"
	}
	f := report.Fact{Subject: report.FileState, Events: []*event.Event{fault, reader}}
	f.Text = fmt.Sprintf("At %s, %s was %s; %s.", text.Seconds(reader.At), reader.Host, input, mishap)
	if origin != nil && len(origin.Stack) > 0 {
		f.Details = append(f.Details, "changed in "+report.CallChain(origin.Stack, frames))
		f.Events = append(f.Events, origin)
	}
	if len(reader.Stack) > 0 {
		f.Details = append(f.Details, "read in "+report.CallChain(reader.Stack, frames))
	}
	f.Stacks = addStacks(nil, f.Events)
	return f
}

// names reports whether a message names the file of an event. A name without a digit or an extension may be an
// ordinary word.
func names(message string, e *event.Event) bool {
	name := path.Base(e.File)
	if !strings.ContainsAny(name, ".0123456789") {
		return strings.Contains(message, e.File)
	}
	return strings.Contains(message, name) && slices.Contains(event.Words(message), name)
}
